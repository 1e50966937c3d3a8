package facts_test

import (
	"testing"

	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/testkit/textcase"
)

func TestTurnedAway(t *testing.T) {
	const (
		service  = "workload: service\n-- alone\n"
		pipeline = "workload: mixed\n-- alone\nreplicas: [\"web.1\", \"worker.1\"]\n0 w2 GET config -> 1\n"
		request  = "0.001 w1 receives POST /buy\n"
		probe    = "workers: 1\nprobed: true\n0 w1 exits 0\n86400.001 w2 receives POST /buy\n"
	)
	for _, c := range []struct {
		name, program, usual, late string
		want                       int
	}{
		{
			"a probe that the database lets wait has got to the lock", service, request + "0.005 w1 responds 200\n",
			"86400.002 w2 sql SELECT pg_advisory_lock(1) -> SELECT 1\n86400.005 w2 responds 410\n", 0,
		},
		{
			"a line of the log is no step", service, request + "0.002 w1 prints done\n0.005 w1 responds 409\n",
			"86400.005 w2 responds 409\n", 0,
		},
		{
			"the preparation is no step", service,
			"-2 w1 receives POST /login\n-1.9 w1 SET session 1 -> OK\n" + request + "0.005 w1 responds 409\n",
			"86400.005 w2 responds 409\n", 0,
		},
		{
			"a probe that skips a step is turned away", service,
			request + "0.002 w1 RPUSH jobs 7 -> 1\n0.005 w1 responds 200\n", "86400.005 w2 responds 200\n", 2,
		},
		{
			"among several programs only the status counts", pipeline,
			request + "0.002 w1 RPUSH jobs 7 -> 1\n0.005 w1 responds 200\n", "86400.005 w2 responds 200\n", 0,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			program, err := textcase.ReadProgram(c.program + c.usual)
			if err != nil {
				t.Fatal(err)
			}
			read := func(text string) *trace.Trace {
				run, err := program.ReadRun(text)
				if err != nil {
					t.Fatal(err)
				}
				return run
			}
			if got := program.Examine(read(probe + c.late)).TurnedAway([]*trace.Trace{read(c.usual)}); got != c.want {
				t.Errorf("got the probe %d, want %d", got, c.want)
			}
		})
	}
}
