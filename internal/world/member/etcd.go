package member

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
)

// A gRPC client would need goroutines and timers, so this file writes the one call by hand. etcd's
// HTTP endpoints are no alternative: /metrics and /debug/vars describe the machine, which differs between runs.

// From RFC 9113.
const (
	preface         = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
	frameHeaderSize = 9

	frameData, frameHeaders, frameSettings = 0, 1, 4
	endStream, endHeaders                  = 1, 4
)

// messagePrefixSize is the size of the flag and the length before a gRPC message.
const messagePrefixSize = 5

func appendFrame(to []byte, kind, flags byte, stream uint32, payload []byte) []byte {
	to = binary.BigEndian.AppendUint32(to, uint32(len(payload))<<8|uint32(kind))
	to = binary.BigEndian.AppendUint32(append(to, flags), stream)
	return append(to, payload...)
}

// statusRequest calls Maintenance.Status, which a member answers without asking the others.
func statusRequest() []byte {
	var headers []byte
	for _, h := range [][2]string{
		{":method", "POST"}, {":scheme", "http"}, {":path", "/etcdserverpb.Maintenance/Status"}, {":authority", "etcd"},
		{"content-type", "application/grpc"}, {"te", "trailers"},
	} {
		headers = append(headers, 0) // a literal name and value, each behind its length
		for _, text := range h {
			headers = append(append(headers, byte(len(text))), text...)
		}
	}
	request := appendFrame([]byte(preface), frameSettings, 0, 0, nil)
	request = appendFrame(request, frameHeaders, endHeaders, 1, headers)
	return appendFrame(request, frameData, endStream, 1, make([]byte, messagePrefixSize))
}

func askEtcd(conn io.ReadWriter) (Status, error) {
	if _, err := conn.Write(statusRequest()); err != nil {
		return Status{}, err
	}
	data, err := readStream(io.LimitReader(conn, maxAnswer))
	if err != nil {
		return Status{}, fmt.Errorf("etcd did not return its status: %w", err)
	}
	if len(data) < messagePrefixSize {
		return Status{}, errors.New("etcd refused to return its status")
	}
	return parseStatus(data[messagePrefixSize:])
}

// readStream returns the data of the only stream of a connection.
func readStream(r io.Reader) (data []byte, err error) {
	for {
		var header [frameHeaderSize]byte
		if _, err := io.ReadFull(r, header[:]); err != nil {
			return nil, err
		}
		payload := make([]byte, min(binary.BigEndian.Uint32(header[:])>>8, maxAnswer))
		if _, err := io.ReadFull(r, payload); err != nil {
			return nil, err
		}
		kind, flags := header[3], header[4]
		if kind == frameData {
			data = append(data, payload...)
		}
		if kind == frameHeaders && flags&endStream != 0 {
			return data, nil
		}
	}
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
}

var errMalformed = errors.New("etcd returned a malformed status")

// parseMessage reads a protocol buffer of integers, strings and messages.
func parseMessage(message []byte) (map[uint64]field, error) {
	const typeInteger, typeBytes = 0, 2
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
			fields[tag>>3], message = field{bytes: message[:number]}, message[number:]
		default:
			return nil, errMalformed
		}
	}
	return fields, nil
}
