//go:build integration || long

package simpostgres_test

import (
	"context"
	"errors"
	"net"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/internal/lock/simpostgres"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/internal/world/sim"
	"github.com/holdfast-io/holdfast/internal/world/simbackend"
)

var provider simpostgres.Provider

const node = "n1"

// world is a world under test. Its methods report failures with Errorf, because they run in a bubble.
type world struct {
	simbackend.Nodes
	t     testing.TB
	ctx   context.Context
	start time.Time
	// changes describes the committed changes of rows so far.
	changes []string
}

// inWorld calls f in a bubble, and returns why the world has ended the run, if it has.
func inWorld(t testing.TB, seed uint64, f func(*world)) (lost error) {
	t.Helper()
	needs.Programs(t, "cc")
	needs.Met(t, provider.Available())
	server, err := provider.Open(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()
	err = sim.Bubble(func() {
		w := &world{t: t, ctx: context.Background()}
		record := func(e *history.Entry) { w.changes = append(w.changes, e.Change+" "+e.Key) }
		nodes, err := server.NewWorld(simbackend.Config{
			Config:  sim.Config{Topology: cluster.Postgres, Nodes: 1, Clients: 3, Seed: seed, OnEntry: record},
			Waiting: func() error { return nil }, OnLost: func(err error) { lost = err },
		})
		if err != nil {
			t.Error(err)
			return
		}
		w.Nodes, w.start = nodes, time.Now()
		f(w)
		w.must(w.Close())
		time.Sleep(time.Minute) // pgx closes broken connections in the background
	})
	if err != nil {
		t.Fatal(err)
	}
	return lost
}

// inSoundWorld is inWorld for a run that must not be lost.
func inSoundWorld(t testing.TB, f func(*world)) {
	t.Helper()
	if lost := inWorld(t, 1, f); lost != nil {
		t.Error(lost)
	}
}

func (w *world) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Error(err)
	}
}

// isAt requires that the virtual time since the start is want, apart from latencies.
func (w *world) isAt(want time.Duration) {
	w.t.Helper()
	if got := time.Since(w.start); got < want || got > want+50*time.Millisecond {
		w.t.Errorf("the time is %v, want %v", got, want)
	}
}

// session is a client's connection.
type session struct {
	*pgconn.PgConn
	w *world
}

func connect(ctx context.Context, dial pgconn.DialFunc) (*pgconn.PgConn, error) {
	config, err := pgconn.ParseConfig("host=127.0.0.1 user=postgres sslmode=disable")
	if err != nil {
		return nil, err
	}
	config.DialFunc = dial
	return pgconn.ConnectConfig(ctx, config)
}

func (w *world) connect(client string) session {
	dial := func(ctx context.Context, _, _ string) (net.Conn, error) { return w.Dial(ctx, client, node) }
	conn, err := connect(w.ctx, dial)
	if err != nil {
		panic(err) // the bubble returns it
	}
	return session{conn, w}
}

// broken is the answer of a connection that has ended without an error code.
const broken = "broken"

// ask returns the first value of the last statement's result, or the code of an error.
func (s session) ask(statements string) string {
	results, err := s.Exec(s.w.ctx, statements).ReadAll()
	if refusal := new(pgconn.PgError); errors.As(err, &refusal) {
		return refusal.Code
	} else if err != nil {
		return broken
	}
	if rows := results[len(results)-1].Rows; len(rows) > 0 {
		return string(rows[0][0])
	}
	return ""
}

func (s session) expect(statements, want string) {
	s.w.t.Helper()
	if got := s.ask(statements); got != want {
		s.w.t.Errorf("%s: got %q, want %q", statements, got, want)
	}
}
