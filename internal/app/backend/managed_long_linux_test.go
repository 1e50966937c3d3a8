//go:build long

package backend

import (
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/system/child"
	"github.com/holdfast-io/holdfast/internal/testkit/storetest"
	"github.com/holdfast-io/holdfast/internal/testkit/usage"
)

// The answers that the managed server must give are those of an ordinary server in real time.
// This command also tests MySQL, and measures a reset. To test another release of a server, put it first in PATH.
//
//	go test -tags long -run 'Managed|Timers' -bench Reset ./internal/app/backend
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
	for _, server := range append([]string{"PostgreSQL"}, storetest.MySQLServers...) {
		for _, tables := range []int{1, 150} {
			b.Run(fmt.Sprint(server, "/", tables, " tables"), func(b *testing.B) { benchmarkReset(b, server, tables) })
		}
	}
}

func benchmarkReset(b *testing.B, name string, tables int) {
	// The server's reports of rows would confuse a plain client of MySQL, so the statement only marks the table.
	kind, migration, write := trace.MySQL, "USE holdfast; "+mysqlSeats, "INSERT IGNORE holdfast.seats (id) VALUES (1)"
	if name == "PostgreSQL" {
		kind, migration, write = trace.Postgres, schema, "UPDATE seats SET n = 1"
	} else {
		b.Setenv("PATH", storetest.MySQLPath(b, name))
	}
	for i := range tables - 1 {
		migration += fmt.Sprintf("; CREATE TABLE t%d (id serial PRIMARY KEY, name varchar(99) UNIQUE, n int)", i)
	}
	server := managedNetwork(b, kind, migration).managed
	once := func() {
		if err := server.Reset(b.Context(), trace.Epoch); err != nil {
			b.Fatal(err)
		}
		execDirectly(b, kind, server, write)
	}
	once()
	began := usage.CPU() + cpuOfLiveChildren()
	for b.Loop() {
		once()
	}
	b.ReportMetric((usage.CPU()+cpuOfLiveChildren()-began).Seconds()*1000/float64(b.N), "cpu-ms/op")
}

func cpuOfLiveChildren() (sum time.Duration) {
	for _, pid := range child.PIDs() {
		if stat, err := child.TaskOf(pid).Stat(); err == nil && stat.Parent == os.Getpid() {
			sum += stat.CPU
		}
	}
	return sum
}
