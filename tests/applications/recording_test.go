package applications

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/klauspost/compress/zstd"

	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/search"
	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/testkit/golden"
)

const recordCommand = "go test -tags long -timeout 0 ./tests/applications -record -run TestRecordings"

// storedRun is a job of a search with its trace.
type storedRun struct {
	Job   search.Job
	Trace *trace.Trace
}

// recording has the runs of both programs of a pair, in the order in which a search makes them.
type recording struct{ Broken, Fixed []storedRun }

func recordingFile(name string) string { return filepath.Join("testdata", name+".json.zst") }

// maxRecordingSize bounds a compressed recording. A diff does not show that a binary file has grown.
const maxRecordingSize = 256 << 10

// summary describes each run of a recording in one line, so that a diff shows what a new recording has changed.
func (r recording) summary() string {
	var text strings.Builder
	for _, program := range []struct {
		name string
		runs []storedRun
	}{{"broken", r.Broken}, {"fixed", r.Fixed}} {
		for _, run := range program.runs {
			fmt.Fprintf(&text, "%-6s  %s\n", program.name, run.summary())
		}
	}
	return text.String()
}

func (r storedRun) summary() string {
	job, outcome := r.Job.Plan.String(), "holds"
	if !r.Job.Experiment.IsZero() {
		job += " (experiment)"
	}
	switch t := r.Trace; {
	case t.Unknown != "", t.Error != "":
		outcome = "has no verdict"
	case t.Unchecked, t.Probed:
		outcome = "is not checked"
	case t.IsBroken():
		outcome = "is broken"
	}
	return fmt.Sprintf("%.8s  %5d events  invariant %-14s  %s", r.Trace.Digest, len(r.Trace.Events), outcome, job)
}

// wantSummary compares a recording with the summary beside it, and enforces the limits of its size.
func wantSummary(t *testing.T, name string, r recording) {
	t.Helper()
	golden.Check(t, name+".txt", r.summary())
	info, err := os.Stat(recordingFile(name))
	if err != nil {
		t.Fatal(err)
	}
	if info.Size() > maxRecordingSize {
		t.Errorf("the recording has %d bytes, more than %d: give the program less work", info.Size(), maxRecordingSize)
	}
}

func readRecording(t *testing.T, name string) (r recording) {
	t.Helper()
	file, err := os.Open(recordingFile(name))
	if err != nil {
		t.Fatalf("%v. Record it:\n%s/%s", err, recordCommand, name)
	}
	defer file.Close()
	text, err := zstd.NewReader(file, zstd.WithDecoderConcurrency(1))
	if err != nil {
		t.Fatal(err)
	}
	defer text.Close()
	decoder := json.NewDecoder(text)
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&r); err != nil {
		t.Fatalf("%s: %v. If the format of traces has changed, record them again:\n%s", file.Name(), err, recordCommand)
	}
	return r
}

// runnerFunc is a [search.Runner] that runs one job at a time.
type runnerFunc func(ctx context.Context, j search.Job, b search.Batch) *trace.Trace

func (run runnerFunc) Run(ctx context.Context, b search.Batch) (traces []*trace.Trace) {
	for _, j := range b.Jobs {
		traces = append(traces, run(ctx, j, b))
	}
	return traces
}

func sameJob(a, b search.Job) bool {
	samePlan := a.Plan.String() == b.Plan.String()
	a.Plan, b.Plan = plan.Plan{}, plan.Plan{}
	a.Exact = b.Exact // every stored run is exact
	return samePlan && reflect.DeepEqual(a, b)
}

// replaying returns a runner that answers each job with the next stored run of that job. It has no
// trace for any other job, which ends the search. Only the measurement of a redelivery misses its fault instead.
func replaying(stored []storedRun) runnerFunc {
	used := make([]bool, len(stored))
	return func(_ context.Context, j search.Job, _ search.Batch) *trace.Trace {
		for i, run := range stored {
			if !used[i] && sameJob(run.Job, j) {
				used[i] = true
				return run.Trace
			}
		}
		if !measuresRedelivery(j) {
			return nil
		}
		missed := *stored[0].Trace
		missed.Missed = true
		return &missed
	}
}

// measuresRedelivery reports whether a job of the calibration pauses a worker until the run ends.
func measuresRedelivery(j search.Job) bool {
	return j.Exact && !j.Plan.IsCalm() && j.Plan.Last().Kind == plan.PauseAfter
}
