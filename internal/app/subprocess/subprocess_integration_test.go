//go:build integration && linux

package subprocess

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/runner"
	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/internal/testkit/storetest"
)

// wantOneTrace runs a plan twenty times, the first two times without copies.
func wantOneTrace(t *testing.T, a *runner.App, planned string) *trace.Trace {
	t.Helper()
	first := run(t, a, planned, runner.Setting{Seed: 1, Fresh: true})
	for i := 1; i < 20; i++ {
		if again := run(t, a, planned, runner.Setting{Seed: 1, Fresh: i == 1}); again.Digest != first.Digest {
			t.Fatalf("run %d differs:\n%s\n%s", i, events(first), events(again))
		}
	}
	return first
}

func events(recorded *trace.Trace) (text string) {
	for _, e := range recorded.Events {
		text += fmt.Sprintf("%v w%d %s -> %s %v\n", e.At, e.Worker, e.Shown, e.ShownReply, e.Answered)
	}
	return text
}

func TestOneSeedGivesOneTrace(t *testing.T) {
	t.Run("forked workers with SQLite", func(t *testing.T) {
		needs.Programs(t, "sqlite3")
		a := build(t, Options{Command: []string{"python3", "forked.py"}, Setup: `sqlite3 "$HOLDFAST_DIR/db" 'CREATE TABLE numbers (n)'`})
		const planned = "0s,0s/1m/w1/pause-after/4/500ms"
		if wantOneTrace(t, a, planned).Digest == run(t, a, planned, runner.Setting{Seed: 2, Fresh: true}).Digest {
			t.Error("another seed gives the same trace")
		}
	})
	for name, server := range map[string]func(testing.TB) string{"PostgreSQL": storetest.Postgres, "MariaDB": storetest.MariaDB} {
		t.Run(name, func(t *testing.T) {
			url := server(t)
			t.Setenv("DATABASE_URL", url)
			a := build(t, Options{Command: []string{"python3", "rows.py", "locked"}, Setup: "python3 rows.py setup", Real: []string{url}})
			if recorded := wantOneTrace(t, a, "0s,0s,0s,0s/1m/w1/pause-after/2/3s"); !recorded.Blocked || len(recorded.Remarks) > 0 {
				t.Errorf("no query was seen to wait for the row lock: %+v", recorded)
			}
		})
	}
}

// The holder of a row repeats the query that others wait with, and one of those cancels it.
func TestQueuedQueriesBlockNeitherTheHolderNorACancellation(t *testing.T) {
	needs.Programs(t, "cc", "python3")
	url := storetest.Postgres(t)
	t.Setenv("DATABASE_URL", url)
	a := build(t, Options{Command: []string{"python3", "waiters.py"}, Setup: "python3 rows.py setup", Real: []string{url}})
	var got []string
	for _, e := range run(t, a, "0s,0s,0s/1m", runner.Setting{Seed: 1, Fresh: true}).Events {
		if e.Kind == trace.Output {
			got = append(got, fmt.Sprintf("%v w%d %s", e.At.Round(time.Second), e.Worker, e.Shown))
		}
	}
	if want := []string{"1s w3 canceled", "4s w1 done", "8s w2 done"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// The replies to two workers arrive a microsecond apart, which is also the delay of a worker's second connection.
func TestAFurtherConnectionSharesNoInstantWithAnotherWorker(t *testing.T) {
	const source = `
import _socket
def connect():
 s = _socket.socket()
 s.connect(('127.0.0.1', %s))
 return s
def ask(s): s.sendall(b'GET /status/204 HTTP/1.1\r\nHost: a\r\n\r\n')
first = connect()
ask(first); first.recv(999)
ask(first)
second = connect()
ask(second); first.recv(999); second.recv(999)`
	server := webServer(t)
	command := []string{"python3", "-c", fmt.Sprintf(source, server[strings.LastIndex(server, ":")+1:])}
	recorded := run(t, build(t, Options{Command: command, Real: []string{server}}), "0s,0s/1m", runner.Setting{})
	workerAt := map[time.Duration]int{}
	for _, e := range recorded.Events {
		if other, isTaken := workerAt[e.At]; isTaken && other != e.Worker {
			t.Fatalf("two workers race at %v:\n%s", e.At, events(recorded))
		}
		workerAt[e.At] = e.Worker
	}
}
