package wire

import (
	"bytes"
	"encoding/binary"

	"github.com/holdfast-io/holdfast/internal/world/framing"
)

// mysqlFramer finds the end of a reply by sending COM_STATISTICS behind the request. That needs
// no knowledge of result sets, whose form depends on a dozen capabilities, and unlike COM_PING
// it leaves ROW_COUNT() alone.
type mysqlFramer struct {
	state               framing.Status
	greeted, sentLogin  bool
	ready               bool // the client is logged in
	sent, received      framing.Scanner
	sending, receiving  bool // the last packet has a continuation
	unmarked            bool // a request has no COM_STATISTICS behind it yet
	inResult, wasColumn bool
	ownStatistics       []bool // for each unanswered COM_STATISTICS, whether it is not the client's
	// hasQueryAttributes is true as long as both sides have that capability.
	hasQueryAttributes bool
	// noteError is nil unless the server is holdfast's own.
	noteError func(message string)
}

const (
	mysqlHeader = 4
	// mysqlFull is the size of a packet that another one continues.
	mysqlFull = mysqlHeader + mysqlFullPacket
)

// The capabilities that are withheld. The last is in the upper half.
const mysqlCompress, mysqlTLS, mysqlZstd = 0x0020, 0x0800, 0x0400

func mysqlSize(header []byte) int {
	return mysqlHeader + int(binary.LittleEndian.Uint32(header)&mysqlFullPacket)
}

var (
	mysqlRequest = framing.Format{Header: mysqlHeader, Size: mysqlSize, Kept: 16}
	mysqlReply   = framing.Format{Header: mysqlHeader, Size: mysqlSize, Kept: mysqlFull}
)

func (f *mysqlFramer) Request(b []byte, out *framing.Output) error {
	out.ToServer = append(out.ToServer, b...)
	for len(b) > 0 {
		var packet []byte
		f.state.Withheld = false
		if packet, b = f.sent.Scan(b, mysqlRequest); packet == nil {
			break
		}
		continues := f.sending
		f.sending = mysqlSize(packet) == mysqlFull
		if continues {
			continue
		}
		if err := f.command(packet[3], packet[mysqlHeader:]); err != nil {
			return err
		}
	}
	return nil
}

// command notes the first packet of a request.
func (f *mysqlFramer) command(sequence byte, payload []byte) error {
	const binlogDump, binlogDumpGTID = 0x12, 0x1e
	login := !f.sentLogin && len(payload) >= 4
	f.sentLogin = true
	if login && binary.LittleEndian.Uint32(payload)&mysqlQueryAttributes == 0 {
		f.hasQueryAttributes = false
	}
	switch {
	case login && binary.LittleEndian.Uint16(payload)&mysqlTLS != 0:
		return framing.ErrTLS
	case login && payload[0]&mysqlCompress != 0:
		return framing.Unsupported("compression")
	case !f.ready || sequence != 0 || len(payload) == 0:
	case payload[0] == mysqlSendLongData, payload[0] == mysqlCloseStatement:
		return nil // they have no answer; that to COM_QUIT is the end of the connection
	case payload[0] == binlogDump, payload[0] == binlogDumpGTID:
		return framing.Unsupported("reading the binary log")
	case payload[0] == mysqlChangeUser:
		f.ready = false
	case payload[0] == mysqlStatistics:
		f.ownStatistics = append(f.ownStatistics, false)
	}
	f.unmarked = true
	return nil
}

func (f *mysqlFramer) Reply(b []byte, out *framing.Output) (rest []byte, err error) {
	packet, rest := f.received.Scan(b, mysqlReply)
	if packet == nil {
		return rest, nil
	}
	if f.ready && f.unmarked {
		out.ToServer = append(out.ToServer, 1, 0, 0, 0, mysqlStatistics)
		f.ownStatistics, f.unmarked = append(f.ownStatistics, true), false
	}
	payload, continues := packet[mysqlHeader:], f.receiving
	f.receiving = len(packet) == mysqlFull
	switch {
	case continues, isMySQLReport(payload):
	case !f.greeted:
		f.greet(payload)
	case len(f.ownStatistics) > 0 && packet[3] == 1 && bytes.HasPrefix(payload, []byte("Uptime: ")):
		own := f.ownStatistics[0]
		f.ownStatistics, f.inResult = f.ownStatistics[1:], false
		if own {
			return rest, nil
		}
	case !f.ready: // "fast authentication succeeded" is followed by OK
		f.ready, f.unmarked = len(payload) > 0 && payload[0] == mysqlOK, bytes.Equal(payload, []byte{1, 3})
	case f.asksForFile(payload):
		return rest, framing.Unsupported("LOAD DATA LOCAL")
	}
	if f.noteError != nil && !continues && !isMySQLReport(payload) && bytes.HasPrefix(payload, []byte{mysqlError}) {
		_, message := mysqlFields(payload[1:]).failure()
		f.noteError(message)
	}
	out.ToClient = append(out.ToClient, packet...)
	return rest, nil
}

// asksForFile reports whether a packet of a reply asks for a file of the client. A row that begins
// with NULL has the same first byte, so it follows where result sets begin and end.
func (f *mysqlFramer) asksForFile(payload []byte) bool {
	const file, eof, eofSize = 0xfb, 0xfe, 5
	if len(payload) == 0 || bytes.HasPrefix(payload, []byte{mysqlError, 0xff, 0xff}) { // MariaDB reports progress
		return false
	}
	afterColumn := f.wasColumn
	f.wasColumn = bytes.HasPrefix(payload, []byte("\x03def"))
	switch first := payload[0]; {
	case first == mysqlError:
		f.inResult = false
	case first == eof && !f.receiving:
		f.inResult = afterColumn && len(payload) == eofSize // the rows follow
	case f.inResult:
	case first == file:
		return true
	default:
		f.inResult = first != mysqlOK
	}
	return false
}

// greet reads the server's greeting, and withdraws its offer of TLS and compression.
func (f *mysqlFramer) greet(payload []byte) {
	f.greeted = true
	const lower, upper = 13, 18 // where the capabilities are, from the connection ID
	_, rest, _ := bytes.Cut(payload, []byte{0})
	if len(rest) < upper+2 || payload[0] == mysqlError {
		return
	}
	offered := binary.LittleEndian.Uint16(rest[lower:])
	f.state.Session, f.state.Withheld = binary.LittleEndian.Uint32(rest), offered&mysqlTLS != 0
	f.hasQueryAttributes = binary.LittleEndian.Uint16(rest[upper:])&(mysqlQueryAttributes>>16) != 0
	binary.LittleEndian.PutUint16(rest[lower:], offered&^(mysqlCompress|mysqlTLS))
	binary.LittleEndian.PutUint16(rest[upper:], binary.LittleEndian.Uint16(rest[upper:])&^mysqlZstd)
}

// Status expects nothing in the middle of a request, where COM_STATISTICS would corrupt it.
func (f *mysqlFramer) Status() framing.Status {
	whole := !f.sent.IsInMessage() && !f.sending
	f.state.Expecting = !f.greeted || whole && (f.unmarked || len(f.ownStatistics) > 0)
	return f.state
}
