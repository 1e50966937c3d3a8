package wire

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// pipeline returns the bytes of Redis commands that are separated by "; ".
func pipeline(commands string) (text string) {
	for words := range strings.SplitSeq(commands, "; ") {
		text += command(strings.Fields(words)...)
	}
	return text
}

func TestVerbsAndObjectsOfRequests(t *testing.T) {
	for _, c := range []struct {
		protocol, request string
		verbs             trace.Verb
		objects           string
	}{
		{Redis, "get k", trace.Read | trace.Get, "k"},
		{Redis, "PTTL k", trace.Read | trace.TTL, "k"},
		{Redis, "SET k v px 5", trace.Set | trace.Idempotent, "k"},
		{Redis, "SET k v NX", trace.Set, "k"},
		{Redis, "SET k v; SET k w", trace.Set, "k"},
		{Redis, "MULTI; INCR a; EXPIRE b 1; EXEC", trace.Increment | trace.Add | trace.Expire, "a b"},
		{Redis, "EVALSHA digest 2 a b argument", trace.Script, "a b"},
		{Redis, "EVAL script 9 a", trace.Script, "a"},
		{Redis, "EVAL script -1 a", trace.Script, ""},
		{Redis, "EVAL", trace.Script, ""},
		{Postgres, "SELECT pg_try_advisory_lock(7)", trace.Select | trace.Lock | trace.LockSession, ""},
		{Postgres, "SELECT pg_advisory_xact_lock(7)", trace.Select | trace.Lock | trace.LockTransaction, ""},
		{Postgres, "SELECT n FROM jobs FOR UPDATE", trace.Select | trace.Lock | trace.LockRows, "JOBS"},
		{Postgres, "BEGIN; INSERT INTO jobs VALUES (1); COMMIT", trace.Add, "JOBS"},
		{Postgres, "COMMIT", trace.Commit, ""},
		{HTTP, "POST /a", trace.Add, ""},
		{HTTP, "PUT /a", trace.Idempotent, ""},
	} {
		var op trace.Op
		switch c.protocol {
		case Redis:
			op = NewDecoder(Redis).Request([]byte(pipeline(c.request))).Op
		case HTTP:
			op = NewDecoder(HTTP).Request([]byte(c.request + " HTTP/1.1\r\n\r\n")).Op
		default:
			op = lastRequest(c.protocol, c.request).Op
		}
		if op.Verb != c.verbs || strings.Join(op.Objects, " ") != c.objects {
			t.Errorf("%s has the verbs %b and the objects %q, want %b and %q",
				c.request, op.Verb, op.Objects, c.verbs, c.objects)
		}
	}
}

func TestEachCommandOfAPipelineHasItsOwnOp(t *testing.T) {
	var got []trace.Op
	for _, part := range NewDecoder(Redis).Request([]byte(pipeline("MULTI; GET a; DEL b"))).Parts {
		got = append(got, part.Op)
	}
	want := []trace.Op{
		{},
		{Verb: trace.Read | trace.Get, Objects: []string{"a"}},
		{Verb: trace.Delete, Objects: []string{"b"}, MayWrite: true},
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestALongPipelineHasItsFirstKeysAndAllVerbs(t *testing.T) {
	var text string
	for i := range 2 * maxKeys {
		text += command("GET", fmt.Sprint("k", i))
	}
	op := NewDecoder(Redis).Request([]byte(text + command("DEL", "last"))).Op
	if len(op.Objects) != maxKeys || slices.Contains(op.Objects, "last") || !op.Does(trace.Delete) {
		t.Errorf("got %+v", op)
	}
}

func TestOutcomesOfReplies(t *testing.T) {
	for reply, want := range map[string]struct {
		outcome trace.Outcome
		code    string
	}{
		"OK": {trace.OK, ""}, "1": {trace.True, ""}, "nil": {trace.False, ""}, "OK 1": {}, "ERRAND": {},
		"NOSCRIPT No matching script": {trace.NoScript, "NOSCRIPT"}, "WRONGTYPE Operation": {0, "WRONGTYPE"},
	} {
		if outcome, code := RedisOutcome(reply); outcome != want.outcome || code != want.code {
			t.Errorf("%s has the outcome %b and the code %q, want %v", reply, outcome, code, want)
		}
	}
	for reply, want := range map[string]trace.Outcome{
		"UPDATE 2": trace.Changed, "INSERT 0 0": trace.Unchanged, "t": 0,
		"ERROR: Duplicate entry":   trace.Failed | trace.Unchanged,
		"ERROR: deadlock detected": trace.Failed, "no rows": trace.Unchanged,
	} {
		if got, _ := sqlOutcome(reply); got != want {
			t.Errorf("%s has the outcome %b, want %b", reply, got, want)
		}
	}
}
