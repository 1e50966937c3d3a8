//go:build realtime

package process

import (
	"errors"
	"io"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
)

const strikeDelay = 300 * time.Millisecond

func strike(t *testing.T, w *World, node, command string, nth int, deed cluster.Deed) {
	t.Helper()
	s := cluster.Strike{Client: "c1", Node: node, Command: command, Nth: nth, Deed: deed, By: strikeDelay}
	must(t, w.Strike(t.Context(), s))
}

// exchange sends requests on a new connection, and returns all that arrives until the connection ends.
func exchange(t *testing.T, addr, requests string) string {
	t.Helper()
	c := send(t, addr, requests)
	replies, err := io.ReadAll(c)
	must(t, err)
	return string(replies)
}

func send(t *testing.T, addr, requests string) net.Conn {
	t.Helper()
	c, err := net.Dial("tcp", addr)
	must(t, err)
	t.Cleanup(func() { _ = c.Close() }) // nothing depends on it
	must(t, c.SetDeadline(time.Now().Add(watchdog)))
	_, err = io.WriteString(c, requests)
	must(t, err)
	return c
}

// worldsToStrike returns a world with its own server, and one for which that is an existing server.
func worldsToStrike(t *testing.T) (own, existing *World) {
	t.Helper()
	own = start(t, cluster.Single, 1, 1)
	existing, err := Start(t.Context(), Config{
		Topology: cluster.Single, Nodes: 1, Clients: 1,
		Existing: []Existing{{Addr: own.nodes["n1"].addr}}, KeyMark: "lock",
	})
	must(t, err)
	t.Cleanup(func() { must(t, existing.Close()) })
	return own, existing
}

func TestStrikesOnAPipeline(t *testing.T) {
	own, existing := worldsToStrike(t)
	for _, w := range []*World{own, existing} {
		for deed, want := range map[cluster.Deed]struct{ replies, stored string }{
			cluster.LoseRequest:  {"+OK\r\n:1\r\n", "1"},
			cluster.LoseReply:    {"+OK\r\n:1\r\n", "2"},
			cluster.DelayRequest: {"+OK\r\n:1\r\n:2\r\n:3\r\n+OK\r\n", "3"},
			cluster.DelayReply:   {"+OK\r\n:1\r\n:2\r\n:3\r\n+OK\r\n", "3"},
		} {
			key := "lock:" + string(w.World()) + string(deed)
			strike(t, w, "n1", "", 2, deed)
			begin := time.Now()
			requests := "CLIENT SETNAME c1\r\n" + strings.Repeat("INCR "+key+"\r\n", 3) + "QUIT\r\n"
			replies := exchange(t, w.Endpoints("c1")["n1"], requests)
			if took := time.Since(begin); want.stored == "3" && took < strikeDelay {
				t.Errorf("%s: the replies came after %v", key, took)
			}
			if got := stored(t, own, "n1", key); replies != want.replies || got != want.stored {
				t.Errorf("%s: the client got %q and the node holds %q, want %q", key, replies, got, want)
			}
		}
	}
}

func TestAnExistingServerSeemsToRefuseRequests(t *testing.T) {
	own, existing := worldsToStrike(t)
	must(t, existing.ErrorReply(t.Context(), "n1", "ERR no"))
	replies := exchange(t, existing.Endpoints("c1")["n1"], "MULTI\r\nINCR lock\r\nEXEC\r\nQUIT\r\n")
	if got := stored(t, own, "n1", "lock"); got != "" || !strings.HasPrefix(replies, "+OK\r\n-ERR no\r\n-EXECABORT") {
		t.Errorf("the client got %q, and the node holds %q", replies, got)
	}
}

func TestADelayedRequestOutlivesItsSenderAndACut(t *testing.T) {
	w := start(t, cluster.Replicated, 2, 1)
	strike(t, w, "n1", "set", 1, cluster.DelayRequest)
	begin := time.Now()
	c := send(t, w.Endpoints("c1")[cluster.Primary], "SET lock late\r\n")
	eventually(t, "the strike hits", func() bool { return len(w.PendingStrikes()) == 0 })
	must(t, c.Close())
	must(t, w.Cut(t.Context(), cluster.Link{From: "c1", To: "n1"}, cluster.Drop))
	eventually(t, "the request is executed", func() bool { return stored(t, w, "n1", "lock") == "late" })
	if took := time.Since(begin); took < strikeDelay {
		t.Errorf("it was executed after %v", took)
	}
}

func TestADelayedReplyFollowsItsExecution(t *testing.T) {
	w := start(t, cluster.Single, 1, 1)
	must(t, w.Strike(t.Context(), cluster.Strike{Client: "c1", Node: "n1", Deed: cluster.DelayReply, By: time.Hour}))
	send(t, w.Endpoints("c1")["n1"], "SET lock now\r\n")
	eventually(t, "the request is executed", func() bool { return stored(t, w, "n1", "lock") == "now" })
}

func TestStrikesOnTheResource(t *testing.T) {
	var mu sync.Mutex
	var served []string
	w := start(t, cluster.Single, 1, 1, func(cfg *Config) {
		cfg.ResourceHandler = func(string) func([]byte) []byte {
			return func(line []byte) []byte {
				mu.Lock()
				defer mu.Unlock()
				served = append(served, string(line))
				return line
			}
		}
	})
	for _, deed := range []cluster.Deed{cluster.LoseRequest, cluster.LoseReply} {
		strike(t, w, cluster.Resource, "", 1, deed)
		if replies := exchange(t, w.Endpoints("c1")[cluster.Resource], string(deed)+"\n"); replies != "" {
			t.Errorf("%s: the client got %q", deed, replies)
		}
	}
	mu.Lock()
	defer mu.Unlock()
	if !slices.Equal(served, []string{string(cluster.LoseReply)}) {
		t.Errorf("the resource has served %q", served)
	}
}

func TestStrikesThatDoNotHit(t *testing.T) {
	w := start(t, cluster.Single, 1, 1)
	strike(t, w, "n1", "del", 2, cluster.LoseRequest)
	exchange(t, w.Endpoints("c1")["n1"], "DEL lock\r\nQUIT\r\n")
	must(t, w.Stall(t.Context(), "n1"))
	if err := w.LoseReply(t.Context(), "c1", "n1", "", 1); !errors.Is(err, cluster.ErrImpossible) {
		t.Errorf("a strike on a stalled node gives %v", err)
	}
	for _, s := range []cluster.Strike{
		{Client: "c1", Node: "n9", Deed: cluster.LoseReply},
		{Client: "c1", Node: "n1", Deed: cluster.DelayReply},
		{Client: "c1", Node: "n1"},
	} {
		if err := w.Strike(t.Context(), s); err == nil || errors.Is(err, cluster.ErrImpossible) {
			t.Errorf("%+v gives %v", s, err)
		}
	}
	want := []string{"lose-request of a DEL from c1 to n1, 1 more to come"}
	if got := w.PendingStrikes(); !slices.Equal(got, want) {
		t.Errorf("pending are %q, want %q", got, want)
	}
}
