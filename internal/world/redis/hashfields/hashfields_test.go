package hashfields

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func commandsOf(script string) (commands [][]string) {
	for command := range strings.SplitSeq(script, ";") {
		commands = append(commands, strings.Fields(command))
	}
	return commands
}

func describe(parts []Part) string {
	var all []string
	for _, p := range parts {
		all = append(all, fmt.Sprint(p.Name, " ", p.PTTL(0), " ", p.Expiring))
	}
	return strings.Join(all, "; ")
}

func TestWhereAFieldAppears(t *testing.T) {
	const token = "token-1"
	for _, c := range []struct {
		name, script string
		values       map[string]string
		want         string
	}{
		{"a lease", "HSETEX h PX 5 FIELDS 1 a t", map[string]string{"a": token}, "h (field a) 5 [a]"},
		{"in a script", "HSET h a t; HPEXPIRE h 5 FIELDS 1 a", map[string]string{"a": token}, "h (field a) 5 [a]"},
		{"a later TTL", "HPEXPIRE h 5 FIELDS 1 a", map[string]string{"a": token}, "h 5 [a]"},
		{"a holder", "HSETEX h PX 5 FIELDS 1 c-1 1", map[string]string{"c-1": "1"}, "h 5 [c-1]"},
		{"a claim", "HSETEX h FNX PX 5 FIELDS 1 c-1 1", map[string]string{"c-1": "1"}, "h (field c-1) 5 [c-1]"},
		{"a counted holder", "HLEN h; HSETEX h PX 5 FIELDS 1 a t", map[string]string{"a": token}, "h 5 [a]"},
		{"a record", "HSETEX h PX 5 FIELDS 2 a t b 1", map[string]string{"a": token, "b": "1"}, "h 5 [a b]"},
		{
			"two leases", "HSETEX h PX 5 FIELDS 2 a t b t", map[string]string{"a": token, "b": token},
			"h (field a) 5 [a]; h (field b) 5 [b]",
		},
	} {
		h := Hash{Key: "h", Values: c.values, Deadlines: map[string]int64{}}
		for field := range c.values {
			h.Deadlines[field] = 5
		}
		var tracker Tracker
		if parts, _ := tracker.Parts(h, commandsOf(c.script)); describe(parts) != c.want {
			t.Errorf("%s: %s, want %s", c.name, describe(parts), c.want)
		}
	}
}

func TestAFieldKeepsItsPlace(t *testing.T) {
	var tracker Tracker
	both, data := map[string]string{"a": "token-1", "n": "7"}, map[string]string{"n": "7"}
	leased := map[string]int64{"a": 5}
	for _, step := range []struct {
		script string
		hash   Hash
		want   string
	}{
		{"HSET h n 7", Hash{Values: data}, ""},
		{"HSETEX h PX 5 FIELDS 1 a t", Hash{Values: both, Deadlines: leased}, "h (field a) 5 [a]"},
		{"HGET h n", Hash{Values: both, Deadlines: leased}, "h -1 []"},
		{"PEXPIRE h 3", Hash{Values: both, Deadlines: leased, Deadline: 3}, "h (field a) 3 []; h 3 []"},
		{"PERSIST h; HSET h a t", Hash{Values: both}, "h (field a) -1 []; h -1 []"},
		{"DEL h", Hash{}, "h (field a) -2 []; h -2 []"},
	} {
		step.hash.Key = "h"
		if parts, _ := tracker.Parts(step.hash, commandsOf(step.script)); describe(parts) != step.want {
			t.Errorf("%s: %s, want %s", step.script, describe(parts), step.want)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add("HSETEX h FNX PX 5 FIELDS 2 a 1 b 2 KEEPTTL")
	f.Add("HPEXPIRE h 5 FIELDS 9 a")
	f.Add("HSET h a 1 \"\xff")
	f.Fuzz(func(t *testing.T, command string) {
		args := strings.Split(command, " ")
		c := Parse(args[0], args)
		if len(c.Fields)+len(c.Values)+len(c.Options) > len(args) {
			t.Errorf("%q has %+v", args, c)
		}
		if got := Split(Join(c.Fields)); !slices.Equal(got, c.Fields) {
			t.Errorf("%q became %q", c.Fields, got)
		}
	})
}
