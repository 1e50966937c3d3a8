package search

import (
	"encoding/json"
	"slices"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// maxLoggedEvents bounds the memory of a [runLog].
const maxLoggedEvents = 300_000

// runLog keeps the traces of a search that may begin again with another invariant, so that it repeats no run. Its
// methods accept a nil receiver, which keeps nothing.
type runLog struct {
	runs   []loggedRun
	events int
	// earlier has the traces from before the last rewind that have not been used since, by job and in their order.
	earlier map[string][]*trace.Trace
}

type loggedRun struct {
	job   Job
	trace *trace.Trace
}

func keyOf(j Job) string {
	key, _ := json.Marshal(j) // a job has only plain fields
	return string(key)
}

func (l *runLog) add(j Job, t *trace.Trace) {
	if l != nil && t != nil && !l.isFull() {
		l.runs, l.events = append(l.runs, loggedRun{j, t}), l.events+len(t.Events)
	}
}

// isFull reports whether the log keeps no further run.
func (l *runLog) isFull() bool { return l.events >= maxLoggedEvents }

// rewind makes each run so far answer one further request for its job. A search that asks for a job twice wants to
// know whether both runs are equal, so it never gets one trace twice.
func (l *runLog) rewind() {
	l.earlier = map[string][]*trace.Trace{}
	for _, r := range l.runs {
		l.earlier[keyOf(r.job)] = append(l.earlier[keyOf(r.job)], r.trace)
	}
}

// isRewound reports whether the search is repeating itself.
func (l *runLog) isRewound() bool { return l != nil && l.earlier != nil }

// take returns an earlier trace of a job, or nil.
func (l *runLog) take(j Job) *trace.Trace {
	if !l.isRewound() {
		return nil
	}
	key := keyOf(j)
	traces := l.earlier[key]
	if len(traces) == 0 {
		return nil
	}
	l.earlier[key] = traces[1:]
	return traces[0]
}

// forget discards the traces, which a shortcut may have changed.
func (l *runLog) forget() {
	if l != nil {
		*l = runLog{}
	}
}

// plainJobs returns the jobs that an earlier trace still answers, and that show what the program may do by itself.
func (l *runLog) plainJobs() (jobs []Job) {
	for _, r := range l.runs {
		j := r.job
		isPlain := j.Experiment.IsZero() && !j.Fresh && j.Plan.Probe == 0
		if isPlain && slices.Contains(l.earlier[keyOf(j)], r.trace) {
			jobs = append(jobs, j)
		}
	}
	return jobs
}
