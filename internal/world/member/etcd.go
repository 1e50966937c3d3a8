package member

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
)

// A gRPC client would need goroutines and timers, so this file writes its few calls by hand. etcd's
// HTTP endpoints are no alternative: /metrics and /debug/vars describe the machine, which differs between runs.

// From RFC 9113.
const (
	preface         = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
	frameHeaderSize = 9

	frameData, frameHeaders, frameReset, frameSettings, frameWindowUpdate = 0, 1, 3, 4, 8
	endStream, endHeaders                                                 = 1, 4

	settingWindowSize        = 4
	defaultWindow, maxWindow = 1<<16 - 1, 1<<31 - 1
)

// messagePrefixSize is the size of the flag and the length before a gRPC message.
const messagePrefixSize = 5

func appendFrame(to []byte, kind, flags byte, stream uint32, payload []byte) []byte {
	to = binary.BigEndian.AppendUint32(to, uint32(len(payload))<<8|uint32(kind))
	to = binary.BigEndian.AppendUint32(append(to, flags), stream)
	return append(to, payload...)
}

// request returns the first bytes of a connection that calls a method. It opens the windows of flow control as far as
// possible, so that nothing has to be acknowledged. flags are those of the message's frame.
func request(method string, message []byte, flags byte) []byte {
	var headers []byte
	for _, h := range [][2]string{
		{":method", "POST"}, {":scheme", "http"}, {":path", "/etcdserverpb." + method}, {":authority", "etcd"},
		{"content-type", "application/grpc"}, {"te", "trailers"},
	} {
		headers = append(headers, 0) // a literal name and value, each behind its length
		for _, text := range h {
			headers = append(append(headers, byte(len(text))), text...)
		}
	}
	settings := binary.BigEndian.AppendUint32([]byte{0, settingWindowSize}, maxWindow)
	b := appendFrame([]byte(preface), frameSettings, 0, 0, settings)
	b = appendFrame(b, frameWindowUpdate, 0, 0, binary.BigEndian.AppendUint32(nil, maxWindow-defaultWindow))
	b = appendFrame(b, frameHeaders, endHeaders, 1, headers)
	prefix := binary.BigEndian.AppendUint32([]byte{0}, uint32(len(message)))
	return appendFrame(b, frameData, flags, 1, append(prefix, message...))
}

// call calls a method without arguments on a new connection, and returns its answer.
func call(conn io.ReadWriter, method string) ([]byte, error) {
	if _, err := conn.Write(request(method, nil, endStream)); err != nil {
		return nil, err
	}
	var s stream
	for r, chunk := io.LimitReader(conn, maxAnswer), make([]byte, 1024); !s.hasEnded; {
		n, err := r.Read(chunk)
		s.add(chunk[:n])
		if err != nil && !s.hasEnded {
			return nil, fmt.Errorf("etcd did not answer %s: %w", method, err)
		}
	}
	message, ok := s.next()
	if !ok {
		return nil, fmt.Errorf("etcd refused %s", method)
	}
	return message, nil
}

// stream collects the gRPC messages of the only stream of a connection.
type stream struct {
	frames, data []byte
	hasEnded     bool
}

// add takes the next bytes of the server.
func (s *stream) add(b []byte) {
	s.frames = append(s.frames, b...)
	for len(s.frames) >= frameHeaderSize {
		end := frameHeaderSize + int(binary.BigEndian.Uint32(s.frames)>>8)
		if len(s.frames) < end {
			return
		}
		switch kind, flags := s.frames[3], s.frames[4]; {
		case kind == frameData:
			s.data = append(s.data, s.frames[frameHeaderSize:end]...)
		case kind == frameReset, kind == frameHeaders && flags&endStream != 0:
			s.hasEnded = true
		}
		s.frames = s.frames[end:]
	}
}

// next removes and returns the first message, if it is complete.
func (s *stream) next() (message []byte, ok bool) {
	if len(s.data) < messagePrefixSize {
		return nil, false
	}
	end := messagePrefixSize + int64(binary.BigEndian.Uint32(s.data[1:]))
	if int64(len(s.data)) < end {
		return nil, false
	}
	message, s.data = s.data[messagePrefixSize:end], s.data[end:]
	return message, true
}

// askEtcd calls Maintenance.Status, which a member answers without asking the others.
func askEtcd(conn io.ReadWriter) (Status, error) {
	message, err := call(conn, "Maintenance/Status")
	if err != nil {
		return Status{}, err
	}
	return parseStatus(message)
}

// The numbers of fields in StatusResponse and ResponseHeader. Source: etcdserverpb/rpc.proto.
const (
	fieldHeader, fieldVersion, fieldLeader, fieldTerm = 1, 2, 4, 6
	fieldMemberID                                     = 2
)

func parseStatus(message []byte) (Status, error) {
	status, err := parseMessage(message)
	if err != nil {
		return Status{}, err
	}
	header, err := parseMessage(status[fieldHeader].bytes)
	leader := status[fieldLeader].number
	return Status{
		Version: string(status[fieldVersion].bytes), Term: status[fieldTerm].number,
		HasLeader: leader != 0, Leads: leader != 0 && leader == header[fieldMemberID].number,
	}, err
}

// field is the value of a field of a protocol buffer.
type field struct {
	number uint64
	bytes  []byte
	// all has each value of a repeated string or message.
	all [][]byte
}

var errMalformed = errors.New("etcd returned a malformed message")

// The wire types of protocol buffers.
const typeInteger, typeBytes = 0, 2

func appendInteger(to []byte, name, number uint64) []byte {
	return binary.AppendUvarint(binary.AppendUvarint(to, name<<3|typeInteger), number)
}

func appendBytes(to []byte, name uint64, value []byte) []byte {
	to = binary.AppendUvarint(binary.AppendUvarint(to, name<<3|typeBytes), uint64(len(value)))
	return append(to, value...)
}

// parseMessage reads a protocol buffer of integers, strings and messages.
func parseMessage(message []byte) (map[uint64]field, error) {
	fields := map[uint64]field{}
	for len(message) > 0 {
		tag, tagSize := binary.Uvarint(message)
		if tagSize <= 0 {
			return nil, errMalformed
		}
		number, size := binary.Uvarint(message[tagSize:])
		if size <= 0 {
			return nil, errMalformed
		}
		message = message[tagSize+size:]
		switch kind := tag & 7; {
		case kind == typeInteger:
			fields[tag>>3] = field{number: number}
		case kind == typeBytes && number <= uint64(len(message)):
			value := message[:number]
			fields[tag>>3], message = field{bytes: value, all: append(fields[tag>>3].all, value)}, message[number:]
		default:
			return nil, errMalformed
		}
	}
	return fields, nil
}
