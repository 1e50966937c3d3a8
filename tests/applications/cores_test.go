//go:build linux && (integration || long)

package applications

import (
	"bytes"
	"os/exec"
	"regexp"
	"runtime"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/holdfast-io/holdfast/internal/app"
	"github.com/holdfast-io/holdfast/internal/app/ahead"
	"github.com/holdfast-io/holdfast/internal/app/copies"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/tests/internal/incidents"
)

// wallTime is the only measurement in a report.
var wallTime = regexp.MustCompile(`"wall_seconds": .*`)

// reportOn returns the report of a quick search on some cores, and how many workers it has before its first fault.
func reportOn(t *testing.T, cores int, p incidents.Pair, command []string) (report []byte, earlyWorkers int32) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(cores))
	s := newSearch(t, p, command, "")
	s.Quick, s.First = true, true
	execution := newExecution(t, p, &s, copies.Config{})
	defer execution.Engine.Workers.Close()
	var workers atomic.Int32
	start := execution.Engine.Command
	execution.Engine.Command = func() *exec.Cmd {
		workers.Add(1)
		return start()
	}
	if cores > 1 { // with a log, one core would make forecasts too
		hasHadFault := false
		execution.Log = func(e ahead.Entry) {
			hasHadFault = hasHadFault || !e.Jobs[0].IsCalm
			if !hasHadFault {
				earlyWorkers = workers.Load()
			}
		}
	}
	_, cases := app.Test(t.Context(), s, execution)
	result := s.Report(cases)
	result.Evaluate()
	var out bytes.Buffer
	if err := reports.NewGate(&result).JSON(&out); err != nil {
		t.Fatal(err)
	}
	return wallTime.ReplaceAll(out.Bytes(), nil), earlyWorkers
}

func TestTheReportIsTheSameOnOneCoreAndOnFour(t *testing.T) {
	needs.Programs(t, "cc", "python3", "redis-cli", "sqlite3")
	pairs := loadPairs(t)
	p := pairs[slices.IndexFunc(pairs, func(p incidents.Pair) bool { return p.Name == "catalog_sync" })]
	for name, command := range map[string][]string{"broken": p.Broken, "fixed": p.Fixed} {
		t.Run(name, func(t *testing.T) {
			one, _ := reportOn(t, 1, p, command)
			four, workers := reportOn(t, 4, p, command)
			if !bytes.Equal(one, four) {
				t.Errorf("on one core:\n%s\non four:\n%s", one, four)
			}
			if workers < 3 { // no batch before the first fault has more than two jobs
				t.Errorf("nothing has run ahead: %d workers. Is 3 GB of memory available?", workers)
			}
		})
	}
}
