package sim

import (
	"strings"
	"testing"
)

func TestClientListAndKill(t *testing.T) {
	inTracedWorld(t, single(1), func(s testWorld) {
		holder, gone, asker := s.rawConn("c1"), s.rawConn("c1"), s.rawConn("c1")
		exchange(holder, "CLIENT SETNAME holder", "SUBSCRIBE lock")
		exchange(gone, "CLIENT SETNAME gone")
		_ = gone.Close()
		for _, c := range []struct{ request, has, hasNot string }{
			{"CLIENT LIST", "id=3 ", "name=gone"},
			{"CLIENT LIST TYPE pubsub", "id=1 addr=127.0.0.1:1 laddr=127.0.0.1:6379 fd=1 name=holder age=3 idle=3 flags=P db=0 sub=1 ", "id=3"},
			{"INFO clients", "connected_clients:2\r", "-"},
			{"CLIENT LIST TYPE other", "-ERR Unknown client type", "id="},
			{"CLIENT KILL ID 3", ":0", "-"},
			{"CLIENT KILL ID 1 TYPE normal", ":0", "-"},
			{"CLIENT KILL ID 1", ":1", "-"},
			{"PUBSUB NUMSUB lock", ":0", "-"},
			{"CLIENT LIST", "id=3 ", "holder"},
			{"CLIENT KILL USER default", "the simulator does not know", ":"},
		} {
			if got := exchange(asker, c.request); !strings.Contains(got, c.has) || strings.Contains(got, c.hasNot) {
				t.Errorf("%s: got %q, want %q and not %q", c.request, got, c.has, c.hasNot)
			}
		}
		if got := exchange(holder, "PING"); got != "" {
			t.Errorf("the killed connection answers %q", got)
		}
	})
}
