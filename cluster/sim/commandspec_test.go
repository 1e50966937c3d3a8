package sim

import (
	"bytes"
	"strconv"
	"strings"
	"testing"
)

// tell gives the reply to a request as Go values: strings, ints, nil and slices.
func (c *rawConn) tell(t *testing.T, args ...string) any {
	t.Helper()
	reply, err := c.ask(encode(args))
	if err != nil {
		t.Fatalf("%q: %v", args, err)
	}
	v, _ := decode(reply)
	return v
}

// decode reads one reply of RESP2 or RESP3 off the front of b.
func decode(b []byte) (v any, rest []byte) {
	end := bytes.Index(b, []byte("\r\n"))
	line, rest := string(b[1:end]), b[end+2:]
	size, _ := strconv.Atoi(line)
	switch b[0] {
	case ':':
		return size, rest
	case '$':
		if size < 0 {
			return nil, rest
		}
		return string(rest[:size]), rest[size+2:]
	case '%':
		size *= 2
	case '*', '~', '>':
	default:
		return line, rest
	}
	all := []any{}
	for range size {
		v, rest = decode(rest)
		all = append(all, v)
	}
	return all, rest
}

// TestShapesAreRedis holds the tables of commands against COMMAND of a real server.
func TestShapesAreRedis(t *testing.T) {
	named := map[string]flags{
		"write": write, "readonly": reads, "denyoom": denyoom, "noscript": noscript, "loading": loading, "stale": stale,
		"no_auth": noauth, "allow_busy": busy, "no_multi": nomulti,
	}
	told, toldSub := 0, 0
	compare := func(info []any, table map[string]commandSpec) {
		name := strings.ToUpper(info[0].(string))
		want := commandSpec{arity: info[1].(int), first: info[3].(int), last: info[4].(int), step: info[5].(int)}
		for _, f := range info[2].([]any) {
			want.flags |= named[f.(string)]
		}
		if len(info[9].([]any)) > 0 {
			want.flags |= container
		}
		if got, ok := table[name]; !ok || got != want {
			t.Errorf("%s: %+v in the table, %+v in Redis", name, got, want)
		}
	}
	for _, c := range startRedis(t, epoch).dial(t).tell(t, "COMMAND").([]any) {
		info := c.([]any)
		told++
		compare(info, commandSpecs)
		for _, sub := range info[9].([]any) {
			toldSub++
			compare(sub.([]any), subcommands)
		}
	}
	if told != len(commandSpecs) || toldSub != len(subcommands) || told < 200 {
		t.Errorf("%d commands and %d subcommands in the tables, %d and %d in Redis", len(commandSpecs), len(subcommands), told, toldSub)
	}
}
