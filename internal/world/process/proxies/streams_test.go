package proxies

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/internal/world/redis/resp"
)

// streams are both directions of a connection, without a network.
type streams struct {
	requests requestStream
	replies  replyStream
	reported []string
}

func newStreams(protocol Protocol, strikes ...cluster.Strike) *streams {
	s := new(streams)
	c := &conn{protocol: protocol, handshake: []string{"HELLO"}, onCommand: func(c Command) {
		s.reported = append(s.reported, strings.TrimSpace(c.Name+" "+c.Reply))
	}}
	s.requests, s.replies = requestStream{conn: c, dir: &Direction{Strikes: strikes}}, replyStream{conn: c}
	return s
}

// send returns what the server gets. It feeds byte by byte, because a stream arrives in any pieces.
func (s *streams) send(requests string) (got string) {
	for i := range len(requests) {
		pass, goOn := s.requests.feed([]byte{requests[i]})
		got += string(pass)
		if !goOn {
			return got + "END"
		}
	}
	return got
}

// answer returns what the client gets, with LATE before a delayed reply.
func (s *streams) answer(replies string) (got string) {
	for i := range len(replies) {
		pass, late, goOn := s.replies.feed([]byte{replies[i]})
		if late > 0 {
			got += "LATE"
		}
		got += string(pass)
		if !goOn {
			return got + "END"
		}
	}
	return got
}

// commands encodes requests whose arguments are separated by spaces.
func commands(all ...string) (encoded string) {
	for _, command := range all {
		var args []any
		for word := range strings.FieldsSeq(command) {
			args = append(args, word)
		}
		encoded += string(resp.Command(args...))
	}
	return encoded
}

func strikeOn(command string, nth int, deed cluster.Deed) cluster.Strike {
	return cluster.Strike{Command: command, Nth: nth, Deed: deed, By: time.Second}
}

func TestAStrikeHitsItsCommand(t *testing.T) {
	const (
		message2     = "*3\r\n+message\r\n+a\r\n+x\r\n"
		subscribed2  = "*3\r\n+subscribe\r\n+a\r\n:1\r\n"
		subscribed3  = ">3\r\n+subscribe\r\n+a\r\n:1\r\n>3\r\n+subscribe\r\n+b\r\n:2\r\n"
		invalidation = ">2\r\n+invalidate\r\n*1\r\n+k\r\n"
	)
	for name, c := range map[string]struct {
		strike               cluster.Strike
		sent, serverGets     string
		answered, clientGets string
	}{
		"a lost reply ends a pipeline": {
			strikeOn("INCR", 2, cluster.LoseReply),
			commands("incr a", "GET a", "incr a", "GET a"), commands("incr a", "GET a", "incr a"),
			":1\r\n$1\r\n1\r\n:2\r\n", ":1\r\n$1\r\n1\r\nEND",
		},
		"a lost request follows the earlier replies": {
			strikeOn("", 2, cluster.LoseRequest),
			commands("INCR a", "INCR b", "INCR c"), commands("INCR a", "ECHO"),
			":1\r\n-ERR wrong number\r\n", ":1\r\nEND",
		},
		"a handshake and an empty line do not count": {
			strikeOn("", 2, cluster.DelayReply),
			"HELLO 3\r\n\r\nPING\r\nTIME\r\nPING\r\n", "HELLO 3\r\nPING\r\nTIME\r\nPING\r\n",
			":1\r\n:2\r\n:3\r\n:4\r\n", ":1\r\n:2\r\nLATE:3\r\n:4\r\n",
		},
		"a queued command is struck at EXEC": {
			strikeOn("DEL", 1, cluster.LoseRequest),
			commands("MULTI", "DEL a", "EXEC"), commands("MULTI", "DEL a", "ECHO"),
			"+OK\r\n+QUEUED\r\n-ERR wrong number\r\n", "+OK\r\n+QUEUED\r\nEND",
		},
		"a discarded command does not count": {
			strikeOn("DEL", 1, cluster.LoseReply),
			commands("MULTI", "DEL a", "DISCARD", "DEL a"), commands("MULTI", "DEL a", "DISCARD", "DEL a"),
			"+OK\r\n+QUEUED\r\n+OK\r\n:1\r\n", "+OK\r\n+QUEUED\r\n+OK\r\nEND",
		},
		"a push message is no reply": {
			strikeOn("", 1, cluster.LoseReply), commands("GET k"), commands("GET k"),
			invalidation + "_\r\n", invalidation + "END",
		},
		"nor is a message in RESP2": {
			strikeOn("PING", 1, cluster.LoseReply), commands("SUBSCRIBE a", "PING"), commands("SUBSCRIBE a", "PING"),
			subscribed2 + message2 + "*2\r\n+pong\r\n+\r\n", subscribed2 + message2 + "END",
		},
		"but such an array is one without a subscription": {
			strikeOn("", 1, cluster.LoseReply), commands("LRANGE l 0 -1"), commands("LRANGE l 0 -1"), message2, "END",
		},
		"the first confirmation is the reply to SUBSCRIBE": {
			strikeOn("", 2, cluster.LoseReply),
			commands("SUBSCRIBE a b", "SUBSCRIBE c"), commands("SUBSCRIBE a b", "SUBSCRIBE c"),
			subscribed3 + ">3\r\n+subscribe\r\n+c\r\n:3\r\n", subscribed3 + "END",
		},
	} {
		s := newStreams(Redis, c.strike)
		if got := s.send(c.sent); got != c.serverGets {
			t.Errorf("%s: the server gets %q, want %q", name, got, c.serverGets)
		}
		if got := s.answer(c.answered); got != c.clientGets {
			t.Errorf("%s: the client gets %q, want %q", name, got, c.clientGets)
		}
		if pending := s.requests.dir.Pending(); len(pending) > 0 {
			t.Errorf("%s: %+v is still pending", name, pending)
		}
	}
}

func TestOnlyTheFirstStrikeOnACommandApplies(t *testing.T) {
	s := newStreams(Redis, strikeOn("", 1, cluster.DelayReply), strikeOn("PING", 1, cluster.LoseRequest))
	if got := s.send("PING\r\nPING\r\n") + s.answer(":1\r\n:2\r\n"); got != "PING\r\nPING\r\nLATE:1\r\n:2\r\n" {
		t.Errorf("got %q", got)
	}
}

func TestLaterRequestsWaitBehindADelayedOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newStreams(Lines, strikeOn("", 2, cluster.DelayRequest), strikeOn("", 4, cluster.LoseRequest))
		if got := s.send("a\nb\nc\n"); got != "a\n" {
			t.Errorf("before the delay ends, the server gets %q", got)
		}
		time.Sleep(time.Second)
		if got := s.send("d\n"); got != "b\nc\nEND" {
			t.Errorf("afterwards it gets %q", got)
		}
	})
}

func TestARefusedCommandCountsUnderItsOwnName(t *testing.T) {
	s := newStreams(Redis, strikeOn("SET", 1, cluster.DelayReply))
	allButGet := func(name string, _ []string) bool { return name != "GET" }
	s.requests.dir.Refusal = &Refusal{Reply: "BUSY", Applies: allButGet}
	if got, want := s.send(commands("GET", "SET a 1", "EXEC")), commands("GET", "ECHO", "EXEC"); got != want {
		t.Errorf("the server gets %q, want %q", got, want)
	}
	if got := s.answer("-ERR own\r\n-ERR wrong number\r\n"); got != "-ERR own\r\nLATE-BUSY\r\n" {
		t.Errorf("the client gets %q", got)
	}
}

func TestAnsweredCommandsAreReported(t *testing.T) {
	for deed, last := range map[cluster.Deed][]string{cluster.LoseReply: {"INCR 1"}, cluster.LoseRequest: nil} {
		s := newStreams(Redis, strikeOn("INCR", 1, deed))
		s.send(commands("EVALSHA 0 0", "MULTI", "SET a 1", "EXEC", "MULTI", "DEL a", "EXEC", "INCR a"))
		s.answer("-NOSCRIPT\r\n+OK\r\n+QUEUED\r\n*-1\r\n+OK\r\n+QUEUED\r\n*1\r\n:1\r\n:1\r\n")
		want := append([]string{"EVALSHA NOSCRIPT", "MULTI OK", "EXEC array", "MULTI OK", "DEL", "EXEC array"}, last...)
		if !slices.Equal(s.reported, want) {
			t.Errorf("%s: got %q, want %q", deed, s.reported, want)
		}
	}
}
