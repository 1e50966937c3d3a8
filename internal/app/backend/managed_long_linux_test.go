//go:build long

package backend

import (
	"context"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/holdfast-io/holdfast/internal/testkit/storetest"
	"github.com/holdfast-io/holdfast/internal/testkit/usage"
)

func TestMain(m *testing.M) { os.Exit(storetest.Run(m)) }

// The answers that the managed server must give are those of an ordinary server in real time.
func TestTimersOfARealServer(t *testing.T) {
	config, err := pgconn.ParseConfig(storetest.Postgres(t))
	if err != nil {
		t.Fatal(err)
	}
	for name, sessions := range timerCases {
		t.Run(name, func(t *testing.T) {
			reset := [][]step{{{0, "DROP TABLE IF EXISTS seats; " + schema, "0s"}}}
			wantResults(t, reset, runSessions(t, config, reset))
			wantResults(t, sessions, runSessions(t, config, sessions))
		})
	}
}

// BenchmarkReset measures a reset after a run that has written to one table, with the next login.
func BenchmarkReset(b *testing.B) {
	for _, tables := range []int{1, 150} {
		b.Run(fmt.Sprint(tables, " tables"), func(b *testing.B) {
			migration := schema
			for i := range tables - 1 {
				migration += fmt.Sprintf("; CREATE TABLE t%d (id serial PRIMARY KEY, name text UNIQUE, n int)", i)
			}
			server := managedNetwork(b, migration).managed.server
			once := func() {
				if err := server.Reset(context.Background(), time.Unix(2, 0)); err != nil {
					b.Fatal(err)
				}
				if err := server.Exec(context.Background(), "UPDATE seats SET n = 1"); err != nil {
					b.Fatal(err)
				}
			}
			once()
			began := usage.CPU()
			for b.Loop() {
				once()
			}
			b.ReportMetric((usage.CPU()-began).Seconds()*1000/float64(b.N), "cpu-ms/op")
		})
	}
}
