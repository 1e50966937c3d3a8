package wire

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/holdfast-io/holdfast/internal/world/framing"
)

// managedMySQLFramer is the framer for holdfast's own MySQL. It accepts any user and password, by logging in for the
// client:
//
//	client                       framer                                  server
//	            <-- greeting --  fixes its scramble                 <--  greeting
//	[request for TLS] ---------> drops it; TLS ends before the framer
//	user, answer, database ----> holdfast's account and database    -->  OK
//	                             seeds RAND()                       -->  OK
//	            <-- OK --------
type managedMySQLFramer struct {
	mysqlFramer
	host framing.Host
	// method is the server's default method of authentication.
	method []byte
	// held has the client's bytes before its login is complete, and replies splits the server's bytes until then.
	held    []byte
	replies framing.Scanner
	// login is nil unless a login is in progress.
	login *mysqlLoginState
}

type mysqlLoginState struct {
	// sequence is the number of the client's next packet.
	sequence byte
	// expectsFastPath is true if the client waits for caching_sha2_password to confirm its answer.
	expectsFastPath bool
	// accepted is the payload of the server's OK, once that has come.
	accepted []byte
}

// Further capabilities and commands.
const (
	mysqlWithDatabase, mysqlProtocol41, mysqlSecureConnection = 1 << 3, 1 << 9, 1 << 15
	mysqlPluginAuth, mysqlConnectAttributes, mysqlLongAnswers = 1 << 19, 1 << 20, 1 << 21
	mysqlInitDatabase, mysqlResetConnection                   = 0x02, 0x1f
)

// mysqlLoginHeader is the size of a login up to the user's name. A request for TLS has only that part.
const mysqlLoginHeader = 32

func newManagedMySQLFramer(host framing.Host) framing.Framer {
	return &managedMySQLFramer{mysqlFramer: mysqlFramer{noteError: host.NoteError}, host: host}
}

func mysqlPacketOf(sequence byte, payload ...[]byte) []byte {
	body := slices.Concat(payload...)
	return append(binary.LittleEndian.AppendUint32(nil, uint32(len(body))|uint32(sequence)<<24), body...)
}

func (f *managedMySQLFramer) Request(b []byte, out *framing.Output) error {
	if !f.sentLogin {
		return f.requestLogin(b, out)
	}
	// A client waits for the reply to these commands, so each is a write of its own.
	sequence, payload, rest, isWhole := cutMySQLPacket(b)
	isOneCommand := !f.sent.IsInMessage() && !f.sending && isWhole && sequence == 0 && len(payload) > 0 && len(rest) == 0
	switch {
	case isOneCommand && payload[0] == mysqlInitDatabase:
		b = mysqlPacketOf(0, payload[:1], []byte(f.host.Database(string(payload[1:]))))
	case isOneCommand && payload[0] == mysqlChangeUser:
		const characterSetSize = 2
		fields := mysqlFields(payload[1:])
		fields.terminated()
		f.beginLogin(1, fields.bytes(fields.fixed(1)), payload)
		credentials := f.credentials(fields.terminated())
		b = mysqlPacketOf(0, payload[:1], credentials, fields.bytes(characterSetSize), f.method)
	}
	return f.mysqlFramer.Request(b, out)
}

func (f *managedMySQLFramer) requestLogin(b []byte, out *framing.Output) error {
	f.held, f.state.Withheld = append(f.held, b...), false
	sequence, payload, rest, isWhole := cutMySQLPacket(f.held)
	if !isWhole {
		return nil
	}
	f.held = nil
	if len(payload) == mysqlLoginHeader {
		return f.requestLogin(rest, out)
	}
	fields := mysqlFields(payload)
	capabilities, settings := fields.fixed(4), fields.bytes(mysqlLoginHeader-4)
	if capabilities&mysqlProtocol41 == 0 {
		return framing.Unsupported("a protocol from before MySQL 4.1")
	}
	fields.terminated()
	f.beginLogin(sequence+1, fields.bytes(fields.length()), payload) // a short answer has the same length in both forms
	database := ""
	if capabilities&mysqlWithDatabase != 0 {
		database = fields.terminated()
	}
	capabilities &^= mysqlTLS | mysqlConnectAttributes | mysqlLongAnswers
	capabilities |= mysqlWithDatabase | mysqlPluginAuth | mysqlSecureConnection
	own := binary.LittleEndian.AppendUint32(nil, uint32(capabilities))
	login := mysqlPacketOf(1, own, settings, f.credentials(database), f.method)
	return f.mysqlFramer.Request(append(login, rest...), out)
}

func (f *managedMySQLFramer) beginLogin(sequence byte, answer, request []byte) {
	isCaching := bytes.Contains(request, []byte("caching_sha2_password\x00"))
	f.login = &mysqlLoginState{sequence: sequence, expectsFastPath: isCaching && len(answer) > 1}
}

// credentials returns the user, the empty answer and the database of holdfast's login.
func (f *managedMySQLFramer) credentials(database string) []byte {
	return []byte(framing.ManagedMySQLName + "\x00\x00" + f.host.Database(database) + "\x00")
}

func (f *managedMySQLFramer) Reply(b []byte, out *framing.Output) (rest []byte, err error) {
	if f.greeted && f.login == nil {
		return f.mysqlFramer.Reply(b, out)
	}
	packet, rest := f.replies.Scan(b, mysqlReply)
	if len(packet) <= mysqlHeader {
		return rest, nil
	}
	if !f.greeted {
		f.fixGreeting(packet[mysqlHeader:])
		_, err = f.mysqlFramer.Reply(packet, out)
		f.state.Withheld = true
		return rest, err
	}
	if isMySQLReport(packet[mysqlHeader:]) {
		out.ToClient = append(out.ToClient, packet...)
		return rest, nil
	}
	return rest, f.continueLogin(packet[3], packet[mysqlHeader:], out)
}

// fixGreeting replaces the scramble, so that a login has the same bytes in every run.
func (f *managedMySQLFramer) fixGreeting(payload []byte) {
	const firstAt, firstEnd, secondAt, secondEnd = 4, 12, 31, 43
	if _, data, _ := bytes.Cut(payload, []byte{0}); payload[0] == mysqlGreeting && len(data) > secondEnd {
		copy(data[firstAt:firstEnd], "holdfast")
		copy(data[secondAt:secondEnd], "hasnosecrets")
		f.method = bytes.Clone(data[secondEnd+1:])
	}
}

func (f *managedMySQLFramer) continueLogin(sequence byte, payload []byte, out *framing.Output) error {
	login := f.login
	switch {
	case login.accepted != nil: // this is the reply to holdfast's own statement
		payload = login.accepted
	case payload[0] == mysqlSwitch:
		out.ToServer = append(out.ToServer, mysqlPacketOf(sequence+1)...)
		return nil
	case payload[0] == mysqlOK:
		login.accepted = bytes.Clone(payload)
		out.ToServer = append(out.ToServer, f.seedStatement()...)
		return nil
	case payload[0] != mysqlError:
		return nil
	}
	if payload[0] == mysqlOK && login.expectsFastPath {
		const moreData, isAuthenticated = 1, 3
		out.ToClient = append(out.ToClient, mysqlPacketOf(login.sequence, []byte{moreData, isAuthenticated})...)
		login.sequence++
	}
	f.login = nil
	_, err := f.mysqlFramer.Reply(mysqlPacketOf(login.sequence, payload), out)
	return err
}

// seedStatement returns the packet that gives RAND() the same values in every run.
func (f *managedMySQLFramer) seedStatement() []byte {
	const spread, seedBits = 0x9e3779b97f4a7c15, 29
	mixed := (f.host.Seed()*spread + uint64(f.state.Session)) * spread
	command := []byte{mysqlQuery}
	if f.hasQueryAttributes {
		command = append(command, 0, 1) // no attributes, in one set
	}
	first, second := mixed>>(64-seedBits), mixed%(1<<seedBits)
	return mysqlPacketOf(0, fmt.Appendf(command, "SET rand_seed1 = %d, rand_seed2 = %d", first, second))
}

// isMySQLTLSRequest also reports true before the client has sent anything, because the greeting must offer TLS.
func isMySQLTLSRequest(b []byte) bool { return len(b) == 0 || PlainPrefix(b) == len(b) }

// PlainPrefix returns the size of MySQL's request for TLS if a client's write begins with one, and otherwise 0. The
// client does not wait for a reply before it begins its handshake.
func PlainPrefix(b []byte) int {
	sequence, payload, _, ok := cutMySQLPacket(b)
	if ok && sequence == 1 && len(payload) == mysqlLoginHeader && binary.LittleEndian.Uint16(payload)&mysqlTLS != 0 {
		return mysqlHeader + mysqlLoginHeader
	}
	return 0
}

// offerMySQLTLS adds TLS to the capabilities in a greeting.
func offerMySQLTLS(reply []byte) {
	const capabilitiesAt = 13
	_, payload, _, _ := cutMySQLPacket(reply)
	if _, data, _ := bytes.Cut(payload, []byte{0}); len(data) > capabilitiesAt+1 && payload[0] == mysqlGreeting {
		data[capabilitiesAt+1] |= mysqlTLS >> 8
	}
}
