package wire

import (
	"bytes"
	"encoding/binary"
	"testing"

	"github.com/holdfast-io/holdfast/internal/world/framing"
)

// renamingHost leads every name to one database.
type renamingHost struct{}

func (renamingHost) Database(string) string { return "main" }
func (renamingHost) Seed() uint64           { return 1 }
func (renamingHost) NoteError(string)       {}

var (
	managedGreeting = mysqlPacketOf(0,
		[]byte("\x0a8.4.2\x00\x65\x00\x00\x00scramble\x00\xff\xf7\xff\x02\x00\xff\x00\x15"),
		make([]byte, 10), []byte("is so random\x00caching_sha2_password\x00"))
	loginHeader = append(binary.LittleEndian.AppendUint32(nil,
		mysqlProtocol41|mysqlSecureConnection|mysqlWithDatabase|mysqlPluginAuth|mysqlTLS), make([]byte, 28)...)
	managedLogin = mysqlPacketOf(2, loginHeader, []byte("ann\x00\x03abcshop\x00caching_sha2_password\x00"))
	acceptance   = []byte("\x00\x00\x00\x02\x00\x00\x00")
)

// exchangeInPieces gives a framer what the client and the server send in turn, in pieces of a size.
func exchangeInPieces(f framing.Framer, size int, turns ...[]byte) (out framing.Output) {
	for i, b := range turns {
		for len(b) > 0 {
			piece := b[:min(size, len(b))]
			b = b[len(piece):]
			for i%2 == 0 && len(piece) > 0 {
				piece, _ = f.Reply(piece, &out)
			}
			if i%2 == 1 {
				_ = f.Request(piece, &out)
			}
		}
	}
	return out
}

func TestManagedMySQLLogsInForItsClient(t *testing.T) {
	for _, size := range []int{1, 7, 1000} {
		f := newManagedMySQLFramer(renamingHost{})
		out := exchangeInPieces(f, size, managedGreeting, append(mysqlPacketOf(1, loginHeader), managedLogin...),
			mysqlPacketOf(2, acceptance), nil, mysqlPacketOf(1, acceptance))
		wantEnd := append(mysqlPacketOf(3, []byte{1, 3}), mysqlPacketOf(4, acceptance)...)
		if !bytes.HasSuffix(out.ToClient, wantEnd) || bytes.Contains(out.ToClient, []byte("random")) {
			t.Errorf("the client got %q", out.ToClient)
		}
		hasOwnLogin := bytes.Contains(out.ToServer, []byte("holdfast\x00\x00main\x00caching_sha2_password\x00"))
		if !hasOwnLogin || !bytes.Contains(out.ToServer, []byte("\x03SET rand_seed1")) || f.Status().Expecting {
			t.Errorf("the server got %q, and the state is %+v", out.ToServer, f.Status())
		}
	}
}

// FuzzManagedMySQL requires that no bytes make the framer or the decoder of rows panic.
func FuzzManagedMySQL(f *testing.F) {
	query := mysqlPacketOf(0, []byte("\x03TRUNCATE t; DELETE FROM t"))
	report := mysqlPacketOf(0, []byte(MySQLRowMarker+`{"table": "t", "change": "DELETE", "old": {"a": 1}}`))
	f.Add(managedGreeting, managedLogin, query, append(report, mysqlPacketOf(1, acceptance)...))
	f.Add(managedGreeting[:20], mysqlPacketOf(1, []byte{1}), mysqlPacketOf(0, []byte{mysqlChangeUser}), report)
	f.Fuzz(func(_ *testing.T, greeting, login, request, reply []byte) {
		accepted := append(mysqlPacketOf(2, acceptance), mysqlPacketOf(1, acceptance)...)
		offerMySQLTLS(bytes.Clone(greeting))
		exchangeInPieces(newManagedMySQLFramer(renamingHost{}), 1000, greeting, login, accepted, request, reply)
		d := NewRowDecoder(MySQL)
		d.Replies(greeting)
		d.Request(login)
		d.Replies(mysqlPacketOf(2, acceptance))
		d.Request(request)
		d.Replies(reply)
		d.TakeForClient()
	})
}
