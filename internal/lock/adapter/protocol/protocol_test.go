package protocol

import (
	"strings"
	"testing"
	"time"
)

func TestParse(t *testing.T) {
	for _, c := range []struct {
		line string
		want Answer
	}{
		{"1 ok protocol=1", Answer{Number: 1, Word: OK, Protocol: 1}},
		{"2 ok", Answer{Number: 2, Word: OK}},
		{"3 ok lease=a fence=18446744073709551615 valid=9990\r", Answer{
			Number: 3, Word: OK, Lease: "a", Fence: 1<<64 - 1, HasFence: true, Valid: 9990 * time.Millisecond, HasValid: true,
		}},
		{"3 ok lease=a valid=-5", Answer{Number: 3, Word: OK, Lease: "a", Valid: -5 * time.Millisecond, HasValid: true}},
		{"4 no", Answer{Number: 4, Word: No}},
		{"4 no  Cannot release a lock ", Answer{Number: 4, Word: No, Text: " Cannot release a lock "}},
		{"5 unknown TimeoutError: 3 ok", Answer{Number: 5, Word: Unknown, Text: "TimeoutError: 3 ok"}},
		{"6 unsupported", Answer{Number: 6, Word: Unsupported}},
		{"0 lost a", Answer{Word: Lost, Lease: "a"}},
	} {
		got, ours, err := Parse(c.line)
		if err != nil || !ours || got != c.want {
			t.Errorf("%q: %+v, %v, %v", c.line, got, ours, err)
		}
	}
}

// A library may write its own log lines to standard output.
func TestLogLines(t *testing.T) {
	for _, line := range []string{"", "ok", "7", "lost connection", "2026-01-02 ready", "[1] ok", " 1 ok", "-1 ok", "1\tok"} {
		if _, ours, err := Parse(line); ours || err != nil {
			t.Errorf("%q is taken for an answer: %v", line, err)
		}
	}
}

func TestWhatIsNoAnswer(t *testing.T) {
	for line, word := range map[string]string{
		"1 yes":                            "ok, no, unknown",
		"1 OK":                             "ok, no, unknown",
		"1 ":                               "ok, no, unknown",
		"01 ok":                            "number",
		"99999999999999999999 ok":          "number",
		"0 ok":                             "number 0",
		"3 lost a":                         "number 0",
		"0 lost":                           "one lease",
		"0 lost a b":                       "one lease",
		"3 ok token=7":                     "not",
		"3 ok lease=":                      "name",
		"3 ok lease=a lease=b":             "twice",
		"3 ok fence=-1":                    "fence",
		"3 ok valid=1.5":                   "whole milliseconds",
		"3 ok lease=a valid=1700000000000": "not a timestamp",
	} {
		_, ours, err := Parse(line)
		if !ours || err == nil || !strings.Contains(err.Error(), word) {
			t.Errorf("%q: %v, want a word of %q", line, err, word)
		}
	}
}

func TestAnswers(t *testing.T) {
	for _, c := range []struct {
		verb Verb
		line string
		ok   bool
	}{
		{Hello, "7 ok protocol=1", true},
		{Hello, "7 ok protocol=2", false},
		{Hello, "7 ok", false},
		{Hello, "7 no", false},
		{Acquire, "7 ok lease=x", true},
		{Acquire, "7 ok", false},
		{Acquire, "7 no", true},
		{Release, "7 ok", true},
		{Release, "6 ok", false},
	} {
		a, _, err := Parse(c.line)
		if err != nil {
			t.Fatal(err)
		}
		if err := (Call{Number: 7, Verb: c.verb}).Answers(a); (err == nil) != c.ok {
			t.Errorf("%s, %q: %v", c.verb, c.line, err)
		}
	}
}

func TestCall(t *testing.T) {
	c := Call{Number: 2, Verb: Open, Args: []string{"orders", Milliseconds(1500 * time.Microsecond), "127.0.0.1:6379"}}
	if got := c.String(); got != "2 open orders 2 127.0.0.1:6379" {
		t.Error(got)
	}
}

// FuzzParse checks that every line is a log line, an answer or an error, and that an answer never
// matches a call with another number.
func FuzzParse(f *testing.F) {
	for _, line := range []string{"1 ok protocol=1", "3 ok lease=a fence=1 valid=9", "4 no x", "0 lost a", "2026-01-02 x", "1 \x00", "3 ok ="} {
		f.Add(line)
	}
	f.Fuzz(func(t *testing.T, line string) {
		a, ours, err := Parse(line)
		if err != nil && !ours {
			t.Errorf("%q is no answer and has an error: %v", line, err)
		}
		if ours && err == nil && !strings.HasPrefix(line, (Call{Number: a.Number, Verb: Verb(a.Word)}).String()) {
			t.Errorf("%q was read as %+v", line, a)
		}
		if (Call{Number: a.Number + 1, Verb: Release}).Answers(a) == nil {
			t.Errorf("%q answers another call", line)
		}
	})
}
