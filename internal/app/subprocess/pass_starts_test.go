//go:build integration && linux

package subprocess

import (
	"testing"

	"github.com/holdfast-io/holdfast/internal/app/copies"
	"github.com/holdfast-io/holdfast/internal/app/options"
	"github.com/holdfast-io/holdfast/internal/app/runner"
	"github.com/holdfast-io/holdfast/internal/app/search"
	"github.com/holdfast-io/holdfast/internal/pipeline/judge"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/internal/testkit/storetest"
)

// wantPassWithFewStarts runs a whole search with two workers.
func wantPassWithFewStarts(t *testing.T, a *runner.App, s search.Search, c counter, most int) {
	t.Helper()
	report := searchWithTwoWorkers(t, a, s, copies.Config{})
	searchCase{code: judge.ExitExpected}.verify(t, &report)
	n, runs := c.most(t), report.Cases[0].Searched
	t.Logf("%d starts of a worker in %d runs", n, runs)
	if n > most || runs < 3*most {
		t.Errorf("want at most %d starts in many runs", most)
	}
}

func TestAServiceThatOpensAPoolAndThenLoadsItsCodeStartsThreeTimes(t *testing.T) {
	needs.Programs(t, "curl")
	loads, database := newCounter(t), storetest.Postgres(t)
	t.Setenv("DATABASE", database)
	source := withPsycopg + "pool = [psycopg.connect(os.environ['DATABASE'])]\nquery('SELECT 1')\n" + loads.python() +
		handler(take+"n = call('INCR', 'n')\nquery('SELECT 1')\n"+give+answer)
	o := Options{Command: script(source), Requests: []string{post}, Real: []string{database}, Once: `ticket \d+`}
	wantPassWithFewStarts(t, build(t, o), search.Search{Commands: 1}, loads, 3)
}

// The restarts after a fault are a part of their runs, and do not count. They come ten seconds later at the earliest.
func TestReplicasOfSeveralProgramsStartThreeTimes(t *testing.T) {
	loads := newCounter(t)
	count := "if time.time() % 3600 < 9:\n " + loads.python()
	programs := named("web", count+shopServer, "worker", count+checksLate, "clock", count+sweeper)
	o := options.Options{Programs: programs, Requests: []string{post}, Once: `did job \d+`, Quick: true}
	wantPassWithFewStarts(t, build(t, NewOptions(o)), search.Search{Options: o, Commands: 1}, loads, 3)
}
