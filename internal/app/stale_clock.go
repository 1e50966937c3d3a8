package app

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/internal/pipeline/engine"
	"github.com/holdfast-io/holdfast/store"
)

// A copy that starts after its original keeps any time of day that the original has read. That may
// matter only after a fault, as when a worker takes over a job that was claimed long ago. Such runs
// are repeated with originals whose time is far too late instead of a little too early. If both go
// the same way, so does any comparison with the right time, which lies in between.

// staleRuns has one run for each situation that a copy with an old clock has met.
type staleRuns struct {
	seen   map[string]bool
	plans  []Plan
	shapes []string
}

func (s *staleRuns) collect(t *Trace) {
	if !t.StaleCheck && len(t.StaleWorkers) == 0 {
		return
	}
	known := len(s.seen)
	for _, situation := range situations(t) {
		s.seen[situation] = true
	}
	if len(s.seen) > known {
		s.plans = append(s.plans, t.Plan)
		s.shapes = append(s.shapes, t.shape())
	}
}

// situations describes what the stale copies of a run have found. The trace lacks what files and
// the check's replies contain, so the writes that each worker has made stand for that.
func situations(t *Trace) (all []string) {
	progress := map[int]string{}
	addProgress := func(reader string) {
		for _, writes := range progress {
			all = append(all, reader+" follows "+writes)
		}
	}
	readsFiles := false
	for i := range t.Events {
		e := &t.Events[i]
		if e.Request > 0 && slices.Contains(t.StaleWorkers, e.Worker) {
			all = append(all, e.site()+" finds "+pattern(e.Reply))
			if e.Kind == File && !readsFiles {
				readsFiles = true
				addProgress("a worker")
			}
		}
		const maxProgress = 4096 // bounds the cost if all writes differ
		if !e.Write || len(progress[e.Worker]) > maxProgress {
			continue
		}
		if write := pattern(e.Text) + e.Line + "\n"; !strings.Contains(progress[e.Worker], write) {
			progress[e.Worker] += write
		}
	}
	if t.StaleCheck {
		addProgress("the check")
	}
	return all
}

// shape identifies the course of a run, without its times and values.
func (t *Trace) shape() string {
	h := sha256.New()
	for i := range t.Events {
		if e := &t.Events[i]; e.Request > 0 {
			fmt.Fprintln(h, e.Worker, e.site(), e.Write)
		}
	}
	fmt.Fprintln(h, t.Broken != "", t.Unknown != "", t.Error != "")
	return string(h.Sum(nil))
}

// probeStaleRuns returns errCopiesDiffer if an old clock may have decided one of those runs.
func (s *search) probeStaleRuns() error {
	var jobs []store.Job
	for _, p := range s.stale.plans {
		jobs = append(jobs, s.clockProbe(p, -clockShift).shifted(s.task(p)).job(s.Name))
	}
	for i, result := range s.Engine.Results(s.ctx, engine.Batch{Jobs: jobs, Deadline: s.Deadline}) {
		if result == nil {
			s.abandoned = true
			return errStop
		}
		var t Trace
		if json.Unmarshal(result.Observed, &t) == nil && t.shape() == s.stale.shapes[i] {
			continue
		}
		// The other date may be the cause. If not, a fresh start differs from one of the two extremes.
		for _, shift := range clockShifts {
			if err := s.compare(s.clockProbe(s.stale.plans[i], shift)); err != nil {
				return err
			}
		}
	}
	return nil
}

// clockProbe returns a comparison in which a run is ahead of the originals of its stale copies by shift.
func (s *search) clockProbe(p Plan, shift time.Duration) *comparison {
	if s.uncopied.LateWorkers { // only the check can be stale
		return &comparison{search: s, plan: p, commandShift: -shift}
	}
	return &comparison{search: s, plan: p, shift: shift}
}
