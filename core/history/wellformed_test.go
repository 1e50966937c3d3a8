package history

import (
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/golden"
)

// kept is an arrival at the resource that was applied.
func kept(t int64, f string, before, version int64) Event {
	return Event{T: t, Resource: &Resource{Client: "c1", F: f, Acq: 1, Before: before, Version: version, Applied: true}}
}

func TestValidate(t *testing.T) {
	nemesis := func(t int64, id int, phase string) Event {
		return Event{T: t, Nemesis: &Nemesis{ID: id, Fault: "pause", Phase: phase}}
	}
	note := func(t int64, process int, client, f string, acq int) Event {
		return op(t, process, client, f, Note, acq)
	}
	final := Event{T: 9, Op: &Op{Process: -1, F: Phase, Type: Note, Error: "final"}}
	granted := []Event{op(1, 1, "c1", Acquire, Invoke, 1), op(2, 1, "c1", Acquire, OK, 1)}
	after := func(es ...Event) []Event { return append(granted[:2:2], es...) }

	tests := []struct {
		name   string
		events []Event
		index  int // of the one problem; -2 for none
	}{
		{name: "a whole critical section", events: after(op(3, 1, "c1", Read, Invoke, 1), op(4, 1, "c1", Read, OK, 1),
			note(5, 1, "c1", Worked, 1), note(5, 1, "c1", Check, 1), op(6, 1, "c1", Write, Invoke, 1), op(7, 1, "c1", Write, Fail, 1),
			op(8, 1, "c1", Release, Invoke, 1), op(8, 1, "c1", Release, OK, 1), final), index: -2},
		{name: "an invoke without completion", events: granted[:1], index: -2},
		{name: "release by a fresh process after an info", events: after(op(3, 1, "c1", Write, Invoke, 1), op(4, 1, "c1", Write, Info, 1),
			op(5, 2, "c1", Release, Invoke, 1)), index: -2},
		{name: "loss notice in the middle of a call and after the process", events: after(op(3, 1, "c1", Write, Invoke, 1),
			note(4, 1, "c1", Lost, 1), op(4, 1, "c1", Write, Info, 1), note(5, 1, "c1", Lost, 1)), index: -2},
		{name: "fault without stop", events: []Event{nemesis(1, 1, Start)}, index: -2},
		{name: "restart after a crash", events: after(note(3, 1, "c1", Crash, 0), op(4, 2, "c1", Acquire, Invoke, 2)), index: -2},

		{name: "time goes back for real", events: after(op(1, 1, "c1", Release, Invoke, 1)), index: 2},
		{name: "time beyond all bounds", events: []Event{op(1<<62, 1, "c1", Acquire, Invoke, 1)}, index: 0},
		{name: "negative time", events: []Event{op(-1, 1, "c1", Acquire, Invoke, 1)}, index: 0},
		{name: "no part", events: []Event{{T: 1}}, index: 0},
		{name: "two invokes", events: []Event{granted[0], op(2, 1, "c1", Acquire, Invoke, 2)}, index: 1},
		{name: "completion without invoke", events: after(op(3, 1, "c1", Acquire, OK, 1)), index: 2},
		{name: "completion of another op", events: after(op(3, 1, "c1", Release, Invoke, 1), op(4, 1, "c1", Write, OK, 1)), index: 3},
		{name: "completion under another acquisition", events: []Event{granted[0], op(2, 1, "c1", Acquire, OK, 7)}, index: 1},
		{name: "op after info", events: []Event{granted[0], op(2, 1, "c1", Acquire, Info, 1), op(3, 1, "c1", Acquire, Invoke, 2)}, index: 2},
		{name: "op after crash", events: after(note(3, 1, "c1", Crash, 0), op(4, 1, "c1", Release, Invoke, 1)), index: 3},
		{name: "unknown type", events: []Event{op(1, 1, "c1", Acquire, "maybe", 1)}, index: 0},
		{name: "unknown op", events: []Event{op(1, 1, "c1", "grab", Invoke, 1)}, index: 0},
		{name: "unknown note", events: []Event{note(1, 1, "c1", "sigh", 0)}, index: 0},
		{name: "acquire without id", events: []Event{op(1, 1, "c1", Acquire, Invoke, 0)}, index: 0},
		{name: "acquisition id used twice", events: after(op(3, 1, "c1", Acquire, Invoke, 1)), index: 2},
		{name: "write under nothing", events: []Event{op(1, 1, "c1", Write, Invoke, 3)}, index: 0},
		{name: "release of another client's", events: after(op(3, 2, "c2", Release, Invoke, 1)), index: 2},
		{name: "process of two clients", events: after(op(3, 1, "c2", Acquire, Invoke, 2)), index: 2},
		{name: "note under nothing", events: []Event{note(1, 1, "c1", Lost, 4)}, index: 0},
		{name: "stop without start", events: []Event{nemesis(1, 1, Stop)}, index: 0},
		{name: "second stop", events: []Event{nemesis(1, 1, Start), nemesis(2, 1, Stop), nemesis(3, 1, Stop)}, index: 2},
		{name: "second start", events: []Event{nemesis(1, 1, Start), nemesis(2, 1, Start)}, index: 1},
		{name: "a fault that took less than no time", events: []Event{{T: 1, Nemesis: &Nemesis{ID: 1, Fault: "kill", Phase: Start, Took: -5}}}, index: 0},
		{name: "unknown nemesis phase", events: []Event{nemesis(1, 1, "pause")}, index: 0},
		{name: "server without key", events: []Event{{T: 1, Server: &Server{Node: "n1", Cmd: "SET"}}}, index: 0},
		{name: "resource under nothing", events: []Event{{T: 1, Resource: &Resource{Client: "c1", F: Write, Acq: 1}}}, index: 0},
		{name: "resource applied and refused", events: after(Event{T: 3, Resource: &Resource{Client: "c1", F: Write, Acq: 1, Version: 1, Applied: true, Refused: "old"}}), index: 2},
		{name: "a store that forgets", events: after(kept(3, Write, 0, 1), kept(4, Read, 0, 0)), index: 3},
		{name: "a store that somebody else writes to", events: after(kept(3, Write, 0, 1), kept(4, Write, 2, 3)), index: 3},
		{name: "a write that makes nothing newer", events: after(kept(3, Write, 1, 1)), index: 2},
		{name: "a write that has read the future", index: 2, events: after(Event{T: 3, Resource: &Resource{
			Client: "c1", F: Write, Acq: 1, Seen: 1, Version: 1, Applied: true,
		}})},
		{name: "a read that writes", events: after(kept(3, Read, 0, 1)), index: 2},
		{name: "a resource that is not new", events: after(kept(3, Read, 5, 5), kept(4, Write, 5, 6)), index: -2},
		{name: "a stall", events: []Event{{T: 1, Stall: &Stall{On: "n1", For: 3, Lost: 2, Longest: 2}}}, index: -2},
		{name: "a stall of nobody", events: []Event{{T: 1, Stall: &Stall{For: 1, Lost: 1, Longest: 1}}}, index: 0},
		{name: "a stall that lost more than there was", events: []Event{{T: 1, Stall: &Stall{On: "n1", For: 3, Lost: 4, Longest: 2}}}, index: 0},
		{name: "a stall that lost nothing", events: []Event{{T: 1, Stall: &Stall{On: "n1", For: 3}}}, index: 0},
		{name: "two final phases", events: []Event{final, final}, index: 1},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got := Validate(&History{Header: header(), Events: tt.events})
			if tt.index == -2 {
				if len(got) > 0 {
					t.Fatalf("problems %v, want none", got)
				}
				return
			}
			if len(got) != 1 || got[0].Index != tt.index {
				t.Fatalf("problems %v, want one at event %d", got, tt.index)
			}
			golden.Wording(t, got[0].Text)
		})
	}
}

func TestValidateHeader(t *testing.T) {
	tests := []struct {
		name   string
		change func(*Header)
	}{
		{"schema", func(h *Header) { h.Schema = "x" }},
		{"TTL", func(h *Header) { h.TTL = 0 }},
		{"huge TTL", func(h *Header) { h.TTL = 1 << 62 }},
		{"huge bound", func(h *Header) { h.LivenessBound = 1 << 62 }},
		{"drift", func(h *Header) { h.Drift = 1 }},
		{"resource", func(h *Header) { h.Resource = "magic" }},
		{"quorum below 0", func(h *Header) { h.Quorum = -1 }},
		{"quorum beyond the nodes", func(h *Header) { h.Quorum = h.Nodes + 1 }},
		{"permits below 0", func(h *Header) { h.Kind, h.Permits = KindSemaphore, -1 }},
		{"no clients", func(h *Header) { h.Clients = 0 }},
		{"clients below 0", func(h *Header) { h.Clients = -1 }},
		{"bound", func(h *Header) { h.LivenessBound = -1 }},
	}
	for _, tt := range tests {
		h := header()
		tt.change(&h)
		got := Validate(&History{Header: h})
		if len(got) != 1 || got[0].Index != -1 {
			t.Fatalf("%s: problems %v", tt.name, got)
		}
		golden.Wording(t, got[0].String(), tt.name)
	}
}

func TestANodeIsGivenOnce(t *testing.T) {
	h := &History{Header: header()}
	h.Header.Given = []Given{{Node: "n1"}, {Node: "n2"}}
	if got := Validate(h); len(got) > 0 {
		t.Errorf("two nodes: %v", got)
	}
	h.Header.Given[1].Node = "n1"
	if got := Validate(h); len(got) != 1 || !strings.Contains(got[0].Text, "node n1 was given to the lock twice") {
		t.Errorf("one node twice: %v", got)
	}
}
