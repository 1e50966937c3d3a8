package program

// The directive makes holdfast take this file for a library, so that each request gets the line of its caller.
//line /vendor/program/requests.go:5

import (
	"errors"
	"strings"
	"time"
)

// send makes a request, together with the thread's cargo if it has any.
func (t *thread) send(r Request) (string, error) {
	t.logQuery(r)
	c := t.cargo
	if c == nil {
		return t.Send(r)
	}
	reply, err := t.Send(t.load(r, c))
	if errors.Is(err, ErrNoScript) {
		return "", err
	}
	lines := strings.Split(reply, "\n")
	if c.isRead {
		c.replies = lines[1:]
		return lines[0], err
	}
	c.err, t.cargo = err, nil
	t.report(Wrote)
	return lines[len(lines)-1], err
}

// do sends a statement, a command, or several commands in a transaction.
func (t *thread) do(text string) (string, error) {
	switch {
	case isSQL(text):
		return t.send(Request{Statement: text, Vars: t.vars})
	case strings.Contains(text, ";"):
		text = "MULTI;" + text + ";EXEC"
	}
	return t.send(Request{Commands: text, Vars: t.vars})
}

// bestEffort is [thread.do] for a request whose failure the program ignores. It then returns "".
func (t *thread) bestEffort(text string) string {
	reply, _ := t.do(text)
	return reply
}

// query is [thread.do] for a request that is safe to repeat.
func (t *thread) query(text string) (string, error) {
	return withRetries(t, func() (string, error) { return t.do(text) })
}

// withRetries repeats an operation after an error, as often as the dimension "retry" says.
func withRetries[T any](t *thread, operation func() (T, error)) (T, error) {
	var delays []time.Duration
	switch t.Retry {
	case "once":
		delays = []time.Duration{0}
	case "backoff":
		delays = []time.Duration{t.ttl / 100, t.ttl / 50, t.ttl / 25}
	}
	result, err := operation()
	for i := 0; err != nil && i < len(delays); i++ {
		t.Sleep(delays[i])
		result, err = operation()
	}
	return result, err
}

// separately runs a step as separate requests, and reports whether its test has held.
func (t *thread) separately(s Step) (bool, error) {
	if s.First != "" {
		if _, err := t.do(s.First); err != nil {
			return false, err
		}
	}
	reply, err := t.do(s.Test)
	if err != nil || !s.Accepts(reply, t.vars) {
		return false, err
	}
	if s.Then != "" {
		_, err = t.do(s.Then)
	}
	return err == nil, err
}

// atomically runs a step of the lock, with retries.
func (t *thread) atomically(s Step) (bool, error) {
	return withRetries(t, func() (bool, error) {
		switch {
		case s.Then == "" && (t.cargo == nil || !t.batchesInScript()):
			return t.separately(s)
		case t.lock.watches:
			return t.watching(s)
		}
		return t.script(s)
	})
}

func (t *thread) watching(s Step) (bool, error) {
	if s.First != "" { // a write after WATCH would abort the transaction
		if _, err := t.do(s.First); err != nil {
			return false, err
		}
	}
	test := s
	test.First, test.Then = "WATCH "+strings.Fields(s.Test)[1], ""
	holds, err := t.separately(test)
	if err != nil {
		return false, err
	}
	if !holds {
		t.bestEffort("UNWATCH")
		return false, nil
	}
	reply, err := t.do(s.Then + ";")
	return reply != "", err
}

func (t *thread) script(s Step) (bool, error) {
	reply, err := t.send(Request{Script: s, ByDigest: t.Script == "digest", Vars: t.vars})
	if errors.Is(err, ErrNoScript) {
		reply, err = t.send(Request{Script: s, Vars: t.vars})
	}
	return reply == "1", err
}
