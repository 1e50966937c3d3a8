//go:build integration

package sim

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

var (
	leaseFields = []string{"a", "b", ""}
	token       = one("token-1", "token-1", "token-2", "12", "", strings.Repeat("long", 70))
	// lease has the times that both servers accept. Their largest times differ.
	lease = one("1", "2", "10", "100", "100", "1000", "1499", "1500", "10000", "0", "-1", "x", "9223372036854775807")
)

// oneOf draws the arguments of one of several parts.
func oneOf(parts ...part) part {
	return func(t *rapid.T) []string { return parts[rapid.IntRange(0, len(parts)-1).Draw(t, "part")](t) }
}

func sequence(parts ...part) part {
	return func(t *rapid.T) (args []string) {
		for _, p := range parts {
			args = append(args, p(t)...)
		}
		return args
	}
}

var none = sequence()

func maybe(p part) part { return oneOf(none, p) }

// counted draws one or two different names, after their number, and each with its further arguments.
func counted(names []string, further part) part {
	return func(t *rapid.T) []string {
		drawn := rapid.SliceOfNDistinct(rapid.SampledFrom(names), 1, 2, rapid.ID).Draw(t, "names")
		args := []string{strconv.Itoa(len(drawn))}
		for _, name := range drawn {
			args = append(append(args, name), further(t)...)
		}
		return args
	}
}

func expiry(times part) part {
	return oneOf(sequence(one("PX", "px", "EX"), times), sequence(one("PXAT"), instant), sequence(one("EXAT"), seconds))
}

var (
	fields     = sequence(one("FIELDS", "fields"), counted(leaseFields, none))
	fieldPairs = sequence(one("FIELDS"), counted(leaseFields, token))
	aField     = one(leaseFields...)
	when       = maybe(one("NX", "XX", "GT", "LT"))
	aDigest    = one(digestOf("token-1"), strings.ToUpper(digestOf("token-2")), digestOf("12"), "x")
	comparison = oneOf(
		sequence(one("IFEQ", "IFNE", "ifeq"), token),
		sequence(one("IFDEQ", "IFDNE"), aDigest),
	)
)

// commonCommands are the newer commands that Redis and Valkey share, and older ones that interact with them.
var commonCommands = []command{
	{"SET", []part{str, token, maybe(sequence(one("PX"), millis))}}, {"GET", []part{str}}, {"PTTL", []part{anyKey}},
	{"SET", []part{str, token, one("IFEQ"), token, maybe(one("GET")), oneOf(none, one("KEEPTTL"), expiry(lease))}},
	{"MSETEX", []part{counted([]string{"lock", "other", "hash"}, token), maybe(one("NX", "XX")), maybe(expiry(lease))}},
	{"MSETEX", []part{counted([]string{"lock", "other"}, token), one("KEEPTTL", "GET", "WHAT")}},
	{"HSETEX", []part{hash, maybe(one("FNX", "FXX")), oneOf(none, one("KEEPTTL"), expiry(lease)), fieldPairs}},
	{"HSETEX", []part{hash, one("PX"), one("10", "100", "1000"), fieldPairs}},
	{"HEXPIRE", []part{hash, lease, when, fields}}, {"HPEXPIRE", []part{hash, lease, when, fields}},
	{"HEXPIREAT", []part{hash, seconds, when, fields}}, {"HPEXPIREAT", []part{hash, instant, when, fields}},
	{"HPTTL", []part{hash, fields}}, {"HPEXPIRETIME", []part{hash, fields}}, {"HPERSIST", []part{hash, fields}},
	{"HGETEX", []part{hash, oneOf(none, one("PERSIST"), expiry(lease)), fields}}, {"HGETDEL", []part{hash, fields}},
	{"HSET", []part{hash, aField, token}}, {"HSETNX", []part{hash, aField, token}}, {"HDEL", []part{hash, aField}},
	{"HINCRBY", []part{hash, aField, one("1")}}, {"HGETALL", []part{one("other")}}, {"HLEN", []part{hash}},
	{"PEXPIRE", []part{hash, millis}}, {"DEL", []part{anyKey}}, {"EXISTS", []part{hash}},
	{"RENAME", []part{one("hash", "other"), one("hash", "other")}}, {"COPY", []part{hash, one("other"), one("REPLACE")}},
}

// The servers differ in their conditions, in how they round a field's time to seconds, and in what they reject.
var ownCommands = map[string][]command{
	needs.NewestRedis: {
		{"SET", []part{anyKey, token, comparison, maybe(one("GET", "NX", "XX")), maybe(expiry(lease))}},
		{"SET", []part{str, token, oneOf(one("NX", "XX"), comparison), comparison}},
		{"DELEX", []part{anyKey, oneOf(none, comparison, comparison, one("IFEQ"), sequence(one("WHAT"), token))}},
		{"DIGEST", []part{anyKey}}, {"HTTL", []part{hash, fields}}, {"HEXPIRETIME", []part{hash, fields}},
		{"MSETEX", []part{one("0", "2", "x"), str, token}},
		{"HPEXPIRE", []part{hash, millis, fields, words("NX", "WHAT", "FIELDS 1 a")}},
		{"HSETEX", []part{
			hash, fieldPairs, maybe(one("FNX")), maybe(one("FXX")), words("PX 100", "KEEPTTL", "PERSIST"),
		}},
		{"HGETEX", []part{hash, fields, words("PX 100", "PERSIST", "KEEPTTL", "FNX")}},
		{"HPTTL", []part{hash, one("FIELDS", "WHAT"), one("0", "1", "2", "x"), aField}},
	},
	needs.NewestValkey: {
		{"DELIFEQ", []part{anyKey, token}}, {"DELIFEQ", []part{str, token}},
		{"HSETEX", []part{hash, one("NX", "XX"), maybe(one("FNX", "FXX")), fieldPairs}},
		{"HPEXPIRE", []part{hash, millis, one("XX"), one("GT", "LT"), fields}},
	},
}

// TestSameRepliesAsNewerServers compares the commands of Redis 8 and Valkey 9 with those servers: alone, in a
// script and in a transaction. The node words its errors as Redis does.
func TestSameRepliesAsNewerServers(t *testing.T) {
	needs.FixedSeed(t)
	for version, own := range ownCommands {
		for _, protocol := range []string{"2", "3"} {
			t.Run(version+"/RESP"+protocol, func(t *testing.T) {
				p := pairWith(t, startServer(t, needs.Redis(t, version), epoch, "--hz", "500"))
				p.tolerates = func(args []string, real, simulated string) bool {
					bothFail := strings.Contains("\n"+real, "\n-") && strings.Contains("\n"+simulated, "\n-")
					return version == needs.NewestValkey && (bothFail || args[0] == "HELLO")
				}
				p.do("HELLO", protocol)
				steps := rapid.SliceOfN(newerSteps(slices.Concat(commonCommands, own)), 20, 40)
				rapid.Check(t, func(rt *rapid.T) {
					if d := p.runWithFields(slices.Concat(steps.Draw(rt, "steps")...)); d != "" {
						rt.Fatal(d)
					}
				})
				isRejectedOption := func(what string) bool { return strings.Contains(what, " ") } // by the server too
				if unknown := slices.DeleteFunc(p.node.world.Unsimulated(), isRejectedOption); len(unknown) > 0 {
					t.Errorf("not simulated: %q", unknown)
				}
				t.Logf("%d replies compared", p.compared)
			})
		}
	}
}

// newerSteps draws a move of the clock, or a command in one of its three settings.
func newerSteps(commands []command) *rapid.Generator[[]step] {
	return rapid.Custom(func(t *rapid.T) []step {
		c := rapid.SampledFrom(commands).Draw(t, "command")
		args := append([]string{c.name}, sequence(c.args...)(t)...)
		switch rapid.IntRange(0, 9).Draw(t, "kind") {
		case 0, 1:
			moves := []time.Duration{1, 2, 9, 10, 11, 99, 100, 101, 1000, 5000}
			return []step{{Move: rapid.SampledFrom(moves).Draw(t, "move") * time.Millisecond}}
		case 2:
			return []step{{Args: append([]string{"EVAL", callScript, "0"}, args...)}}
		case 3:
			return []step{{Args: []string{"MULTI"}}, {Args: args}, {Args: []string{"EXEC"}}}
		}
		return []step{{Args: args}}
	})
}

// runWithFields is like [pair.run]. After each step it also compares the fields and their deadlines.
func (p *pair) runWithFields(steps []step) string {
	if d := p.do("FLUSHALL"); d != "" {
		return d
	}
	// These servers add up to a millisecond of their monotonic clock to the time that they have last read.
	p.advance(epoch.Truncate(time.Millisecond).Add(500 * time.Nanosecond))
	for i, s := range steps {
		d := ""
		if s.Args == nil {
			p.advance(p.wall.Add(s.Move))
			p.awaitExpiry()
		} else {
			d = p.do(s.Args...)
		}
		if d == "" && !p.sess.tx.open {
			deadlines := append([]string{"HPEXPIRETIME", "hash", "FIELDS", "3"}, leaseFields...)
			d = p.do("HGETALL", "hash") + p.do(deadlines...)
		}
		if d != "" {
			_ = p.do("DISCARD") // for the next attempt
			return d + "\nafter " + fmt.Sprint(steps[:i+1])
		}
	}
	return ""
}

// advance sets both clocks, and waits until the server has read its own. It skips the last millisecond of a key or
// a field, in which a newer server's background expiry may or may not remove it.
func (p *pair) advance(wall time.Time) {
	p.node.mu.Lock()
	deadlines := slices.Collect(maps.Values(p.node.db.deadlines))
	for _, fields := range p.node.db.fieldDeadlines {
		deadlines = slices.AppendSeq(deadlines, maps.Values(fields))
	}
	p.node.mu.Unlock()
	for slices.Contains(deadlines, wall.UnixMilli()) {
		wall = wall.Add(time.Millisecond)
	}
	p.setClock(wall)
	for {
		reply, err := p.conn.ask(encode([]string{"TIME"}))
		if err != nil {
			p.t.Fatal(err)
		}
		var whole, micros int64
		now, _ := decode(reply)
		if _, err := fmt.Sscanf(fmt.Sprint(now), "[%d %d]", &whole, &micros); err != nil {
			p.t.Fatal(err)
		}
		if whole*1000+micros/1000 == wall.UnixMilli() {
			return
		}
	}
}

// awaitExpiry waits until the server has removed the expired fields. The node removes them at once. Redis
// overlooks a field whose time HSETEX has shortened, until it is read.
func (p *pair) awaitExpiry() {
	const hasOverdue = `for _, key in ipairs(redis.call('KEYS', '*')) do
		local isHash = redis.call('TYPE', key).ok == 'hash'
		if isHash then redis.call('HMGET', key, unpack(ARGV)) end
		if isHash and redis.call('HLEN', key) > #redis.call('HKEYS', key) then return 1 end
	end return 0`
	request := encode(append([]string{"EVAL", hasOverdue, "0"}, leaseFields...))
	for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); time.Sleep(time.Millisecond) {
		if reply, _ := p.conn.ask(request); string(reply) == ":0\r\n" {
			return
		}
	}
	p.t.Fatal("the server keeps expired fields")
}

func TestDigestsAreRedis(t *testing.T) {
	p := newPair(t)
	text := make([]byte, 2200)
	for i := range text {
		text[i] = byte(i*i*31 + i/7)
	}
	lengths := []int{1023, 1024, 1025, 1088, 1089, 2048, 2049, 2200}
	for n := range 322 {
		lengths = append(lengths, n)
	}
	for _, n := range lengths {
		if d := p.do("SET", "k", string(text[:n])) + p.do("DIGEST", "k"); d != "" {
			t.Fatalf("%d bytes: %s", n, d)
		}
	}
}

// WAITAOF has the replies of Redis where they do not depend on the time of an fsync.
func TestWaitAOFIsAsInRedis(t *testing.T) {
	for _, version := range []string{needs.NewestRedis, needs.NewestValkey} {
		p := pairWith(t, startServer(t, needs.Redis(t, version), epoch, "--appendonly", "yes"))
		for line := range strings.Lines(`WAITAOF 1 0 0
			WAITAOF 0 0 0
			WAITAOF 2 0 0
			WAITAOF x 0 0
			WAITAOF 0 -1 0
			WAITAOF 0 0 -1
			WAITAOF 0 0 x
			WAITAOF 0 0
			SET absent v XX
			WAITAOF 1 0 0
			EVAL return(redis.call('WAITAOF',1,1,0)) 0
			MULTI
			WAITAOF 1 1 0
			EXEC`) {
			if d := p.do(strings.Fields(line)...); d != "" {
				t.Errorf("%s: %s", version, d)
			}
		}
	}
}

// The newer commands send the keyspace notifications of Redis.
func TestNotificationsOfNewerCommands(t *testing.T) {
	c := newPair(t).gather("2")
	d := c.do(0, "CONFIG", "SET", "notify-keyspace-events", "EA") + c.do(1, "PSUBSCRIBE", "*")
	for line := range strings.Lines(`MSETEX 2 a 1 b 2 NX PX 5000
		SET a 3 IFEQ 1 PX 9000
		SET a 3 IFEQ 1
		DELEX a IFEQ 3
		DELEX b
		HSETEX h FNX PX 5000 FIELDS 2 a 1 b 2
		HSETEX h FNX PX 5000 FIELDS 1 a 1
		HSETEX h PX 0 FIELDS 1 c 1
		HPEXPIRE h 9000 FIELDS 1 a
		HPERSIST h FIELDS 1 a
		HGETEX h PX 9000 FIELDS 1 a
		HGETEX h PERSIST FIELDS 1 a
		HGETDEL h FIELDS 1 a
		HPEXPIRE h 0 FIELDS 1 b`) {
		d += c.do(0, strings.Fields(line)...)
	}
	if d != "" {
		t.Error(d)
	}
	c.scatter()
}
