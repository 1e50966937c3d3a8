//go:build integration

package sim

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"flag"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

// small lists requests that touch no keys. A newly started server gives the same replies byte for byte,
// apart from connection IDs.
var small = [][]string{
	{"CLUSTER", "SLOTS"}, {"CLUSTER", "SHARDS"}, {"CLUSTER", "INFO"}, {"CLUSTER", "NODES"}, {"CLUSTER", "MYID"}, {"CLUSTER", "KEYSLOT", "a"}, {"CLUSTER", "NOSUCH"}, {"CLUSTER"},
	{"CLUSTER", "HELP"}, {"READONLY"}, {"READWRITE"}, {"ASKING"}, {"ROLE"}, {"SELECT", "15"}, {"SELECT", "16"}, {"SELECT", "-1"}, {"SELECT", "x"}, {"SELECT", "99999999999"},
	{"WAIT", "0", "0"}, {"WAIT", "x", "0"}, {"WAIT", "0", "-1"}, {"ECHO", "a"}, {"PING"}, {"PING", "a"}, {"PING", "a", "b"},
	{"CLIENT", "ID"}, {"CLIENT", "GETNAME"}, {"CLIENT", "SETNAME", "a b"}, {"CLIENT", "SETNAME", "é"}, {"CLIENT", "SETNAME", "me"}, {"CLIENT", "GETNAME"}, {"CLIENT", "SETNAME", ""},
	{"CLIENT", "GETNAME"}, {"CLIENT", "SETINFO", "LIB-NAME", "x"}, {"CLIENT", "NO-EVICT", "on"}, {"CLIENT", "NO-EVICT", "x"}, {"CLIENT", "NO-EVICT"},
	{"CLIENT", "GETREDIR"}, {"CLIENT", "TRACKINGINFO"}, {"CLIENT", "TRACKING", "ON", "OPTIN", "NOLOOP"}, {"CLIENT", "CACHING", "YES"}, {"CLIENT", "TRACKINGINFO"}, {"CLIENT", "GETREDIR"},
	{"CLIENT", "TRACKING", "OFF"}, {"CLIENT", "UNBLOCK", "999"}, {"CLIENT", "UNBLOCK", "x"}, {"CLIENT", "UNBLOCK", "1", "NOW"}, {"CLIENT", "MAINT_NOTIFICATIONS", "ON"}, {"CLIENT"},
	{"AUTH", "x"}, {"AUTH", "default", "x"}, {"AUTH", "nobody", "x"}, {"AUTH", "a", "b", "c"},
	{"CONFIG", "GET", "databases"}, {"CONFIG", "GET", "maxmemory-policy"}, {"CONFIG", "GET", "notify-*"}, {"CONFIG", "GET", "nosuch"}, {"CONFIG", "GET"}, {"CONFIG", "SET", "x"},
	{"CONFIG", "RESETSTAT"}, {"CONFIG", "REWRITE"}, {"CONFIG", "NOSUCH", "x"}, {"COMMAND", "NOSUCH"}, {"SCRIPT", "KILL"}, {"SCRIPT", "LOAD", ""}, {"EVALSHA", sha(""), "0"}, {"SCRIPT", "NOSUCH"}, {"PUBSUB", "NOSUCH"},
	{"DEBUG", "SLEEP", "0"}, {"MODULE", "LOAD", "x"}, {"ACL", "WHOAMI"}, {"INFO", "nosuch"},
	{"HELLO"}, {"HELLO", "x"}, {"HELLO", "4"}, {"HELLO", "3", "AUTH", "default", "x", "SETNAME", "me"}, {"HELLO", "3", "AUTH", "nobody", "x"}, {"HELLO", "2", "SETNAME"}, {"HELLO", "2", "SETNAME", "a b"},
	{"HELLO", "2", "SETNAME", "other", "AUTH", "nobody", "x"}, {"CLIENT", "GETNAME"}, {"CLIENT", "NO-TOUCH", "ON"},
	{"CLIENT", "SETINFO", "lib-ver", "a b"}, {"CLIENT", "SETINFO", "1", "x"}, {"NOSUCH"},
	{"EVAL", "return {redis.REDIS_VERSION, redis.REDIS_VERSION_NUM}", "0"},
	{"CONFIG", "SET", noticeSetting, "Kg$lshzxetd"}, {"CONFIG", "GET", noticeSetting},
	{"CONFIG", "SET", noticeSetting, "Kag$lshzxetd"}, {"CONFIG", "GET", noticeSetting},
	{"CONFIG", "SET", noticeSetting, "?"},
	{"MULTI"}, {"RESET"}, {"CLIENT", "GETNAME"}, {"EXEC"}, {"PING"},
}

var connectionNumber = regexp.MustCompile(`(id\r\n|^):\d+`)

func TestAnswersAboutTheServer(t *testing.T) {
	for _, protocol := range []string{"2", "3"} {
		p := pairWith(t, startRedis(t, epoch))
		if d := p.do("HELLO", protocol); d != "" {
			t.Fatal(d)
		}
		for _, args := range small {
			request := encode(args)
			want, err := p.conn.ask(request)
			if err != nil {
				t.Fatal(err)
			}
			got := string(p.sess.feed(string(request)).reply)
			if args[len(args)-1] == "ID" || args[0] == "HELLO" {
				got, want = connectionNumber.ReplaceAllString(got, "$1:n"), connectionNumber.ReplaceAll(want, []byte("$1:n"))
			}
			if !sameReply(string(want), got) {
				t.Errorf("%q with RESP%s:\n  Redis %q\n  sim   %q", args, protocol, want, got)
			}
		}
		isMadeUp := func(what string) bool { return strings.HasSuffix(what, " NOSUCH") }
		if unknown := slices.DeleteFunc(p.node.world.Unsimulated(), isMadeUp); len(unknown) > 0 {
			t.Errorf("not simulated: %q", unknown)
		}
	}
}

// A node has the same INFO fields as Redis, in the same order. Those that it computes have the same value,
// unless they vary over time.
func TestInfoIsAsInRedis(t *testing.T) {
	p := newPair(t)
	for _, args := range [][]string{{"SET", "a", "v", "PX", "1000"}, {"SET", "b", "v"}, {"EVAL", "return 1", "0"}} {
		if d := p.do(args...); d != "" {
			t.Fatal(d)
		}
	}
	moment := regexp.MustCompile(`^(tcp_port|server_time_usec|uptime_in_seconds|uptime_in_days|` +
		`master_repl_offset|db0:keys=2,expires=1,avg_ttl)[:=]`)
	for _, args := range [][]string{{"INFO"}, {"INFO", "replication"}, {"INFO", "SERVER", "keyspace"}, {"INFO", "default"}} {
		real := strings.Split(p.conn.query(t, args...).(string), "\r\n")
		real = slices.DeleteFunc(real, func(line string) bool { return strings.HasPrefix(line, "db0_distrib_") })
		reported, _ := decode(p.sess.feed(string(encode(args))).reply)
		lines := strings.Split(reported.(string), "\r\n")
		if len(lines) != len(real) {
			t.Fatalf("%q has %d lines, in Redis %d:\n%q\n%q", args, len(lines), len(real), lines, real)
		}
		for i, line := range lines {
			want := cmp.Or(moment.FindString(line), line+"\n")
			if name, _, _ := strings.Cut(line, ":"); strings.Contains(idleInfo, "\n"+name+":") {
				want = name + ":"
			}
			if !strings.HasPrefix(real[i]+"\n", want) {
				t.Errorf("%q has %q where Redis has %q", args, line, real[i])
			}
		}
	}
}

// CLIENT INFO and CLIENT LIST are as in Redis, apart from addresses, the sizes of buffers, and traffic.
func TestClientInfoIsAsInRedis(t *testing.T) {
	varying := regexp.MustCompile(`(^[$=]|\b(?:id|l?addr|fd|qbuf|free|mem|rbs|rbp|in|out|cmds|events|sum|cnt)=)[\d.:]+`)
	for _, protocol := range []string{"2", "3"} {
		c := newPair(t).gather(protocol)
		d := c.pair.do("HELLO", protocol) + c.do(0, "CLIENT", "SETNAME", "worker") + c.do(0, "SELECT", "2") + c.do(0, "BLPOP", "jobs", "0") +
			c.do(1, "CLIENT", "SETINFO", "LIB-NAME", "x") + c.do(1, "WATCH", "a", "b") +
			c.do(1, "CLIENT", "TRACKING", "ON") + c.do(1, "SUBSCRIBE", "news") + c.do(1, "NOSUCH") +
			c.do(2, "WATCH", "k") + c.do(2, "SET", "k", "v") + c.do(2, "MULTI") + c.do(2, "GET", "k")
		if d != "" {
			t.Fatal(d)
		}
		for _, sub := range []string{"INFO", "LIST"} {
			request := encode([]string{"CLIENT", sub})
			want, err := c.conn.ask(request)
			got := c.sess.feed(string(request)).reply
			if varying.ReplaceAllString(string(got), "$1") != varying.ReplaceAllString(string(want), "$1") {
				t.Errorf("CLIENT %s with RESP%s (%v):\n  Redis %s\n  sim   %s", sub, protocol, err, want, got)
			}
		}
		c.scatter()
	}
}

func TestSettingsAreRedis(t *testing.T) {
	p := pairWith(t, startRedis(t, epoch))
	pairs := func(all any) map[string]string {
		out, list := map[string]string{}, all.([]any)
		for i := 0; i < len(list); i += 2 {
			out[fmt.Sprint(list[i])] = fmt.Sprint(list[i+1])
		}
		return out
	}
	reported, _ := decode(p.sess.feed(string(encode([]string{"CONFIG", "GET", "*"}))).reply)
	got, want := pairs(reported), pairs(p.conn.query(t, "CONFIG", "GET", "*"))
	for _, own := range []string{"bind", "dir", "port", "protected-mode", "save"} { // the test sets them
		delete(got, own)
		delete(want, own)
	}
	for name, value := range want {
		if got[name] != value {
			t.Errorf("%s is %q, in Redis %q", name, got[name], value)
		}
	}
	if len(got) != len(want) || len(want) < 150 {
		t.Errorf("%d settings, in Redis %d", len(got), len(want))
	}
}

var updateCommands = flag.Bool("update-commands", false, "record command.resp3.gz from the servers")

// recordCommands writes the descriptions that a node embeds.
func recordCommands(t *testing.T) {
	var descriptions []string
	for version, request := range map[string][]string{
		needs.NewestRedis: {"COMMAND"}, needs.NewestValkey: {"COMMAND", "INFO", valkeyCommand},
	} {
		conn := startServer(t, needs.Redis(t, version), epoch).dial(t)
		conn.query(t, "HELLO", "3")
		reply, err := conn.ask(encode(request))
		if err != nil {
			t.Fatal(err)
		}
		_, elements, _ := strings.Cut(string(reply), "\r\n")
		descriptions = append(descriptions, split(elements)...)
	}
	slices.Sort(descriptions)
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed) // it writes to memory, which cannot fail
	fmt.Fprintf(w, "*%d\r\n%s", len(descriptions), strings.Join(descriptions, ""))
	_ = w.Close()
	if err := os.WriteFile("command.resp3.gz", packed.Bytes(), 0o644); err != nil {
		t.Fatal(err)
	}
}

// COMMAND describes each command as its server does, in unspecified order.
func TestCommandIsAsInRedis(t *testing.T) {
	if *updateCommands {
		recordCommands(t)
		return
	}
	for _, protocol := range []string{"2", "3"} {
		p := newPair(t)
		if d := p.do("HELLO", protocol); d != "" {
			t.Fatal(d)
		}
		valkey := startServer(t, needs.Redis(t, needs.NewestValkey), epoch).dial(t)
		valkey.query(t, "HELLO", protocol)
		ofValkey, err := valkey.ask(encode([]string{"COMMAND", "INFO", valkeyCommand}))
		if err != nil {
			t.Fatal(err)
		}
		for _, args := range [][]string{{"COMMAND", "INFO", "get", "SET", "nosuch", "eval", "client"}, {"COMMAND", "INFO"}, {"COMMAND"}} {
			want, err := p.conn.ask(encode(args))
			if err != nil {
				t.Fatal(err)
			}
			if len(args) <= 2 { // all commands
				want = append(want, bytes.TrimPrefix(ofValkey, []byte("*1\r\n"))...)
			}
			parts := func(reply []byte) []string {
				return slices.Sorted(slices.Values(strings.Split(string(reply), "\r\n")[1:]))
			}
			got := p.sess.feed(string(encode(args))).reply
			if len(got) < 100 || !slices.Equal(parts(got), parts(want)) {
				t.Errorf("%q with RESP%s: %d bytes, in Redis %d; see -update-commands",
					args, protocol, len(got), len(want))
			}
		}
	}
}
