package sim

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"net"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

// crowd is a pair with several connections to each side: what one does may tell
// others something, or end their wait.
type crowd struct {
	*pair
	real  []*net.TCPConn
	sim   []*nodeSession
	heard []*bytes.Buffer // what the sim node has sent to each
}

// members is how many connections a crowd has.
const members = 3

// gather opens fresh connections, with a protocol each, on empty servers.
func (p *pair) gather(protocol string) *crowd {
	c := &crowd{pair: p}
	for _, args := range [][]string{{"FLUSHALL"}, {"CONFIG", "SET", "notify-keyspace-events", ""}} {
		if d := p.do(args...); d != "" {
			p.t.Fatal(d)
		}
	}
	for range members {
		conn, err := net.Dial("tcp", p.real.addr)
		if err != nil {
			p.t.Fatal(err)
		}
		s, out := p.node.newSession("c1"), &bytes.Buffer{}
		s.send = func(x outputChunk) { out.Write(x.b) }
		c.real, c.sim, c.heard = append(c.real, conn.(*net.TCPConn)), append(c.sim, s), append(c.heard, out)
	}
	for i := range members {
		if d := c.do(i, "HELLO", protocol); d != "" {
			p.t.Fatal(d)
		}
	}
	return c
}

// scatter closes the connections.
func (c *crowd) scatter() {
	for i := range members {
		_ = c.real[i].Close()
		c.sim[i].hangUp()
	}
	c.settle()
}

// settle waits until the real server has read and written all that there is: what
// it had to read before a PING is answered with the PING at the latest, and is
// written before the next one is read.
func (c *crowd) settle() {
	for range 2 {
		if _, err := c.conn.ask(encode([]string{"PING"})); err != nil {
			c.t.Fatal(err)
		}
	}
}

// do sends a command on a connection to both sides and says what differs, on any
// connection.
func (c *crowd) do(on int, args ...string) string {
	c.compared++
	request := encode(args)
	if _, err := c.real[on].Write(request); err != nil {
		c.t.Fatal(err)
	}
	f := c.sim[on].feed(string(request))
	c.heard[on].Write(f.reply)
	c.node.deliver(nil, f.otherOutput)
	c.settle()
	return c.differ(fmt.Sprintf("%d: %.80q", on, args), func(s string) string {
		replies, pushes := sift(s)
		return normalise(args, []byte(inOrder(replies))) + inOrder(pushes)
	})
}

// move moves both clocks. The order in which keys expire is not promised.
func (c *crowd) move(by time.Duration) string {
	c.setClock(c.wall.Add(by))
	for _, args := range [][]string{{"SELECT", "1"}, append([]string{"EXISTS"}, crowdKeys...), {"SELECT", "0"}, append([]string{"EXISTS"}, crowdKeys...)} {
		if _, err := c.conn.ask(encode(args)); err != nil {
			c.t.Fatal(err)
		}
	}
	c.node.expire()
	c.settle()
	return c.differ("clock "+by.String(), func(s string) string {
		all := split(s)
		slices.Sort(all)
		return strings.Join(all, "")
	})
}

func (c *crowd) differ(what string, normal func(string) string) string {
	for i := range members {
		want, got := normal(available(c.real[i])), normal(c.heard[i].String())
		c.heard[i].Reset()
		if want != got {
			return fmt.Sprintf("%s, connection %d:\n  Redis %q\n  sim   %q", what, i, want, got)
		}
	}
	return ""
}

// available reads what has arrived, and waits for nothing.
func available(conn *net.TCPConn) string {
	raw, err := conn.SyscallConn()
	if err != nil {
		return err.Error()
	}
	var out []byte
	err = raw.Read(func(fd uintptr) bool {
		buf := make([]byte, 4096)
		for {
			n, err := syscall.Read(int(fd), buf)
			if n <= 0 || err != nil {
				return true
			}
			out = append(out, buf[:n]...)
		}
	})
	if err != nil {
		return err.Error()
	}
	return string(out)
}

// split takes replies apart.
func split(s string) (all []string) {
	in := bufio.NewReader(strings.NewReader(s))
	for {
		var one bytes.Buffer
		if copyReply(&one, in) != nil {
			return all
		}
		all = append(all, one.String())
	}
}

// sift takes the pushes of RESP3 out of replies. Redis 7.0 writes a message to the
// one who causes it where it stands just then, before its reply, behind it, or in
// the middle of an EXEC's; the sim node writes it behind. The answer to a
// SUBSCRIBE looks like a message and is a reply.
func sift(s string) (replies, pushes string) {
	in := bufio.NewReader(strings.NewReader(s))
	var rest, aside bytes.Buffer
	for {
		next, err := in.Peek(1)
		switch {
		case err != nil:
			return rest.String(), aside.String()
		case next[0] == '>':
			var push bytes.Buffer
			if copyReply(&push, in) != nil { // the rest has yet to arrive
				return rest.String(), aside.String()
			}
			if kind := strings.SplitN(push.String(), "\r\n", 4)[2]; strings.HasSuffix(kind, "subscribe") {
				rest.Write(push.Bytes())
			} else {
				aside.Write(push.Bytes())
			}
		default:
			line, _ := in.ReadBytes('\n')
			rest.Write(line)
			if size, _ := strconv.Atoi(strings.TrimSpace(string(line[1:]))); line[0] == '$' && size >= 0 {
				_, _ = io.CopyN(&rest, in, int64(size)+2)
			}
		}
	}
}

// inOrder sorts the copies of one message that come for several patterns: Redis sends them
// in the order of a hash table, whose seed is another one in each process.
func inOrder(s string) string {
	all := split(s)
	var one []string // copies of a message that came one after the other
	var message string
	var out strings.Builder
	for _, reply := range append(all, "") {
		lines := strings.SplitN(reply, "\r\n", 6) // count, size and kind, size and pattern, the message
		copied := len(lines) == 6 && lines[2] == "pmessage"
		if !copied || lines[5] != message {
			slices.Sort(one)
			out.WriteString(strings.Join(one, ""))
			one, message = nil, ""
		}
		if copied {
			one, message = append(one, reply), lines[5]
		} else {
			out.WriteString(reply)
		}
	}
	return out.String()
}

func TestInOrder(t *testing.T) {
	copied := func(pattern, message string) string {
		return string(encode([]string{"pmessage", pattern, "a", message}))
	}
	ok := "+OK\r\n"
	if one, other := ok+copied("?", "x")+copied("a*", "x")+ok, ok+copied("a*", "x")+copied("?", "x")+ok; inOrder(one) != inOrder(other) {
		t.Errorf("the patterns of one message have an order: %q", inOrder(one))
	}
	if one, other := copied("?", "x")+copied("?", "y"), copied("?", "y")+copied("?", "x"); inOrder(one) == inOrder(other) {
		t.Errorf("messages have no order: %q", inOrder(one))
	}
	if all := ok + copied("?", "x") + ok; inOrder(all) != all {
		t.Errorf("%q becomes %q", all, inOrder(all))
	}
}

// turn is a step of one connection.
type turn struct {
	On int
	step
}

func (t turn) String() string { return fmt.Sprintf("%d: %v", t.On, t.step) }

var crowdKeys = []string{"list", "queue", "text", "num", "hash", "zset"}

var (
	aList    = one("list", "queue", "list", "queue", "text")
	aText    = one("text", "text", "num", "list")
	anything = one(crowdKeys...)
	seconds1 = one("0", "0.01", "0.1", "1", "5")
	aChannel = one("a", "b", "a1")
)

// together are the commands by which connections meet.
var together = []command{
	{"WATCH", []part{many(anything)}}, {"WATCH", []part{anything}}, {"UNWATCH", nil}, {"MULTI", nil}, {"MULTI", nil}, {"MULTI", nil},
	{"EXEC", nil}, {"EXEC", nil}, {"EXEC", nil}, {"EXEC", nil}, {"DISCARD", nil},
	{"SET", []part{aText, value}}, {"SET", []part{aText, value, one("NX"), one("PX"), millis}}, {"SET", []part{aText, value, words("KEEPTTL", "GET", "XX")}},
	{"SETNX", []part{aText, value}}, {"GETSET", []part{aText, value}}, {"GETDEL", []part{aText}}, {"GETEX", []part{aText, words("PERSIST")}},
	{"MSET", []part{one("text"), value, one("num"), value}}, {"APPEND", []part{aText, value}}, {"GET", []part{aText}}, {"INCR", []part{one("num")}},
	{"DEL", []part{many(anything)}}, {"UNLINK", []part{anything}}, {"PEXPIRE", []part{anything, millis}}, {"PEXPIRE", []part{anything, one("0", "-1")}},
	{"PERSIST", []part{anything}}, {"RENAME", []part{one("text"), one("num", "other")}}, {"COPY", []part{aText, one("num", "other"), words("REPLACE")}}, {"EXISTS", []part{anything}},
	{"HSET", []part{one("hash"), one("f", "g"), one("1", "2")}}, {"HDEL", []part{one("hash"), one("f", "g")}}, {"HINCRBY", []part{one("hash"), one("f"), one("1")}},
	{"ZADD", []part{one("zset"), one("1", "2", "1.5"), one("m", "n")}}, {"ZREM", []part{one("zset"), one("m", "n")}}, {"ZPOPMIN", []part{one("zset")}},
	{"ZINCRBY", []part{one("zset"), one("0", "1"), one("m", "n")}}, {"ZREMRANGEBYSCORE", []part{one("zset"), one("0"), one("1", "9")}},
	{"LPUSH", []part{aList, many(value)}}, {"RPUSH", []part{aList, value}}, {"LPOP", []part{aList}}, {"RPOP", []part{aList}}, {"LREM", []part{aList, one("0"), value}},
	{"LTRIM", []part{one("list"), one("0", "1"), one("0", "-1")}}, {"RPOPLPUSH", []part{one("list"), one("queue", "list")}}, {"LPUSHX", []part{aList, value}},
	{"LMOVE", []part{one("list"), one("queue"), one("LEFT", "RIGHT"), one("left", "right")}},
	{"BLPOP", []part{many(aList), seconds1}}, {"BRPOP", []part{aList, seconds1}}, {"BLPOP", []part{aList, one("x", "-1", "inf")}},
	{"BLMOVE", []part{one("list"), one("queue", "text"), one("LEFT", "RIGHT", "UP"), one("left", "right"), seconds1}},
	{"BRPOPLPUSH", []part{one("list"), one("queue"), seconds1}},
	{"BZPOPMIN", []part{one("zset"), seconds1}}, {"BZPOPMAX", []part{one("zset", "text"), seconds1}},
	{"SUBSCRIBE", []part{many(aChannel)}}, {"SUBSCRIBE", []part{one("__keyevent@0__:expired", "__keyevent@0__:del", "__keyspace@0__:text")}},
	{"PSUBSCRIBE", []part{one("a*", "?", "[ab]", "__key*", "__keyspace@0__:*")}}, {"UNSUBSCRIBE", []part{aChannel}}, {"PUNSUBSCRIBE", []part{one("a*", "?")}},
	{"PUBLISH", []part{aChannel, value}}, {"PUBLISH", []part{aChannel, value}}, {"SSUBSCRIBE", []part{aChannel}}, {"SPUBLISH", []part{aChannel, value}},
	{"PUBSUB", []part{one("NUMPAT")}}, {"PUBSUB", []part{one("NUMSUB"), many(aChannel)}}, {"PING", []part{words("x")}},
	{"CONFIG", []part{one("SET"), one("notify-keyspace-events"), one("AKE", "Ex", "Kg$", "", "EAlx", "KEgx")}}, {"CONFIG", []part{one("GET"), one("notify-keyspace-events")}},
	{"EVAL", []part{one("redis.call('publish', 'a', 'x') return redis.call('del', KEYS[1])"), one("1"), anything}},
	{"EVAL", []part{one("redis.call('rpush', 'list', 1, 2) redis.call('rpush', 'queue', 3) return 1"), one("0")}},
	{"CLIENT", []part{one("TRACKING"), one("ON"), words("NOLOOP", "OPTIN", "OPTOUT", "WHAT")}}, {"CLIENT", []part{one("TRACKING"), one("ON", "ON", "OFF", "x")}},
	{"CLIENT", []part{one("CACHING"), one("YES", "NO", "x")}}, {"GET", []part{aText}}, {"MGET", []part{many(aText)}}, {"LRANGE", []part{aList, one("0"), one("-1")}},
	{"EVAL", []part{one("redis.call('set', KEYS[1], 1, 'NX') return redis.call('get', KEYS[1])", "return redis.call('exists', 'num')"), one("1"), aText}},
	{"SELECT", []part{one("0", "1", "1", "16", "x", "-1")}}, {"SELECT", []part{one("1")}}, {"MOVE", []part{anything, one("0", "1")}}, {"FLUSHDB", []part{words("ASYNC")}},
	{"COPY", []part{aText, one("num", "text"), one("DB"), one("0", "1"), words("REPLACE")}}, {"PSUBSCRIBE", []part{one("__keyspace@1__:*")}},
	{"EVAL", []part{one("redis.call('select', 1) return redis.call('set', KEYS[1], 1)"), one("1"), aText}},
	{"FLUSHALL", nil}, {"WAIT", []part{one("0"), one("0", "x", "-1")}}, {"NOSUCH", nil}, {"GET", nil}, {"EXEC", []part{one("x")}}, {"WATCH", nil},
}

func turns(t *rapid.T) turn {
	on := rapid.IntRange(0, members-1).Draw(t, "connection")
	if rapid.IntRange(0, 9).Draw(t, "kind") == 0 {
		move := rapid.SampledFrom([]time.Duration{0, 1, 10, 100, 1000, 5001}).Draw(t, "move")
		return turn{On: on, step: step{Move: move * time.Millisecond}}
	}
	c := rapid.SampledFrom(together).Draw(t, "command")
	args := []string{c.name}
	for _, p := range c.args {
		args = append(args, p(t)...)
	}
	return turn{On: on, step: step{Args: args}}
}

// play plays turns on fresh connections. What a connection sends while it waits
// comes after its wait, and is left out.
func (c *crowd) play(turns []turn) string {
	for i, t := range turns {
		d := ""
		switch s := c.sim[t.On]; {
		case t.Args != nil && s.tx.open && !s.peer.Resp3 && strings.HasSuffix(t.Args[0], "SUBSCRIBE"):
			// In RESP2 it would find messages in the middle of the reply to its EXEC.
		case t.Args != nil && !s.blocked:
			d = c.do(t.On, t.Args...)
		case t.Move != 0:
			d = c.move(t.Move)
		}
		if d != "" {
			var before strings.Builder
			for _, b := range turns[:i] {
				if b.Args != nil || b.Move != 0 {
					fmt.Fprintf(&before, "  %v\n", b)
				}
			}
			return d + "\nafter\n" + before.String()
		}
	}
	return ""
}

// TestConnectionsMeetAsInRealRedis holds transactions, messages and waits against a
// redis-server: random commands on several connections, which see what the others
// do.
func TestConnectionsMeetAsInRealRedis(t *testing.T) {
	needs.FixedSeed(t)
	for _, protocol := range []string{"2", "3"} {
		t.Run("RESP"+protocol, func(t *testing.T) {
			p := newPair(t)
			rapid.Check(t, func(rt *rapid.T) {
				all := rapid.SliceOfN(rapid.Custom(turns), 30, 60).Draw(rt, "turns")
				p.setClock(epoch)
				c := p.gather(protocol)
				defer c.scatter()
				if d := c.play(all); d != "" {
					rt.Fatal(d)
				}
			})
			t.Logf("%d commands compared", p.compared)
		})
	}
}
