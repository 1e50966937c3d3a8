package backend

import (
	"bytes"
	"encoding/binary"

	"github.com/holdfast-io/holdfast/internal/app/wire"
)

// mysqlFramer finds the end of a reply by sending COM_STATISTICS behind the request. That needs
// no knowledge of result sets, whose form depends on a dozen capabilities, and unlike COM_PING
// it leaves ROW_COUNT() alone.
type mysqlFramer struct {
	state               status
	greeted, sentLogin  bool
	ready               bool // the client is logged in
	sent, received      scanner
	sending, receiving  bool // the last packet has a continuation
	unmarked            bool // a request has no COM_STATISTICS behind it yet
	inResult, wasColumn bool
	ownStatistics       []bool // for each unanswered COM_STATISTICS, whether it is not the client's
}

const (
	mysqlHeader = 4
	// mysqlFull is the size of a packet that another one continues.
	mysqlFull = mysqlHeader + 0xffffff
)

// The capabilities that are withheld. The last is in the upper half.
const mysqlCompress, mysqlTLS, mysqlZstd = 0x0020, 0x0800, 0x0400

func mysqlSize(header []byte) int {
	return mysqlHeader + int(binary.LittleEndian.Uint32(header)&0xffffff)
}

var (
	mysqlRequest = format{header: mysqlHeader, size: mysqlSize, kept: 16}
	mysqlReply   = format{header: mysqlHeader, size: mysqlSize, kept: mysqlFull}
)

func (f *mysqlFramer) request(b []byte, out *output) error {
	out.toServer = append(out.toServer, b...)
	for len(b) > 0 {
		var packet []byte
		f.state.withheld = false
		if packet, b = f.sent.scan(b, mysqlRequest); packet == nil {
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
	const changeUser, binlogDump, binlogDumpGTID = 0x11, 0x12, 0x1e
	login := !f.sentLogin && len(payload) >= 4
	f.sentLogin = true
	switch {
	case login && binary.LittleEndian.Uint16(payload)&mysqlTLS != 0:
		return errTLS
	case login && payload[0]&mysqlCompress != 0:
		return unsupported("compression")
	case !f.ready || sequence != 0 || len(payload) == 0:
	case payload[0] == wire.MySQLSendLongData, payload[0] == wire.MySQLCloseStatement:
		return nil // they have no answer; that to COM_QUIT is the end of the connection
	case payload[0] == binlogDump, payload[0] == binlogDumpGTID:
		return unsupported("reading the binary log")
	case payload[0] == changeUser:
		f.ready = false
	case payload[0] == wire.MySQLStatistics:
		f.ownStatistics = append(f.ownStatistics, false)
	}
	f.unmarked = true
	return nil
}

func (f *mysqlFramer) reply(b []byte, out *output) (rest []byte, err error) {
	packet, rest := f.received.scan(b, mysqlReply)
	if packet == nil {
		return rest, nil
	}
	if f.ready && f.unmarked {
		out.toServer = append(out.toServer, 1, 0, 0, 0, wire.MySQLStatistics)
		f.ownStatistics, f.unmarked = append(f.ownStatistics, true), false
	}
	payload, continues := packet[mysqlHeader:], f.receiving
	f.receiving = len(packet) == mysqlFull
	switch {
	case continues:
	case !f.greeted:
		f.greet(payload)
	case len(f.ownStatistics) > 0 && packet[3] == 1 && bytes.HasPrefix(payload, []byte("Uptime: ")):
		own := f.ownStatistics[0]
		f.ownStatistics, f.inResult = f.ownStatistics[1:], false
		if own {
			return rest, nil
		}
	case !f.ready: // "fast authentication succeeded" is followed by OK
		f.ready, f.unmarked = len(payload) > 0 && payload[0] == wire.MySQLOK, bytes.Equal(payload, []byte{1, 3})
	case f.asksForFile(payload):
		return rest, unsupported("LOAD DATA LOCAL")
	}
	out.toClient = append(out.toClient, packet...)
	return rest, nil
}

// asksForFile reports whether a packet of a reply asks for a file of the client. A row that begins
// with NULL has the same first byte, so it follows where result sets begin and end.
func (f *mysqlFramer) asksForFile(payload []byte) bool {
	const file, eof, eofSize = 0xfb, 0xfe, 5
	if len(payload) == 0 || bytes.HasPrefix(payload, []byte{wire.MySQLError, 0xff, 0xff}) { // MariaDB reports progress
		return false
	}
	afterColumn := f.wasColumn
	f.wasColumn = bytes.HasPrefix(payload, []byte("\x03def"))
	switch first := payload[0]; {
	case first == wire.MySQLError:
		f.inResult = false
	case first == eof && !f.receiving:
		f.inResult = afterColumn && len(payload) == eofSize // the rows follow
	case f.inResult:
	case first == file:
		return true
	default:
		f.inResult = first != wire.MySQLOK
	}
	return false
}

// greet reads the server's greeting, and withdraws its offer of TLS and compression.
func (f *mysqlFramer) greet(payload []byte) {
	f.greeted = true
	const lower, upper = 13, 18 // where the capabilities are, from the connection ID
	_, rest, _ := bytes.Cut(payload, []byte{0})
	if len(rest) < upper+2 || payload[0] == wire.MySQLError {
		return
	}
	offered := binary.LittleEndian.Uint16(rest[lower:])
	f.state.session, f.state.withheld = binary.LittleEndian.Uint32(rest), offered&mysqlTLS != 0
	binary.LittleEndian.PutUint16(rest[lower:], offered&^(mysqlCompress|mysqlTLS))
	binary.LittleEndian.PutUint16(rest[upper:], binary.LittleEndian.Uint16(rest[upper:])&^mysqlZstd)
}

// status expects nothing in the middle of a request, where COM_STATISTICS would corrupt it.
func (f *mysqlFramer) status() status {
	whole := f.sent.length == 0 && !f.sending
	f.state.expecting = !f.greeted || whole && (f.unmarked || len(f.ownStatistics) > 0)
	return f.state
}
