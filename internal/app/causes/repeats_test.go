package causes

import (
	"testing"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

func TestACompensationIsNoResentWrite(t *testing.T) {
	const insert, remove, commit = 1, 2, 3
	statement := func(site trace.Hash, connection int) (e trace.Event) {
		e.Worker, e.Kind, e.Site, e.Content, e.Connection = 1, trace.Postgres, site, site, connection
		e.Write, e.InTransaction = true, site != commit
		if site == commit {
			e.Verb = trace.Commit
		}
		return e
	}
	for second, isResent := range map[trace.Hash]bool{insert: true, remove: false} {
		run := &trace.Trace{Events: []trace.Event{
			statement(insert, 0), statement(commit, 0), statement(second, 2), statement(commit, 2),
		}}
		run.Faults = []trace.Fault{{Effect: trace.LostReply, Worker: 1, Event: 1}}
		f := &facts.Facts{Trace: run, Profile: facts.NewProfile(nil, nil)}
		if got := writeResent(f) != nil; got != isResent {
			t.Errorf("after the statement %d: %v", second, got)
		}
	}
}
