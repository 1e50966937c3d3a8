package bounds

import (
	"context"
	"fmt"
	"time"

	"github.com/holdfast-io/holdfast/core/text"
)

// Service is how well a lock serves jobs of the longest work while a rival waits, and all nodes answer.
type Service struct {
	// Unfinished is why a job fails even without a fault, or "".
	Unfinished string `json:"unfinished,omitempty"`
	// Jobs is the number of jobs that were run, each with one fault of the largest size. If the bounds have no fault,
	// it is the one job without. A job that has neither Completed nor Lost an update has given up, or was refused.
	Jobs      int `json:"jobs"`
	Completed int `json:"completed"`
	Lost      int `json:"lost"`
	// Wait is how long the rival waits if the holder's process dies at its grant. It is 0 if that is longer than
	// WaitLimit.
	Wait      time.Duration `json:"wait_ns"`
	WaitLimit time.Duration `json:"wait_limit_ns"`
}

// faultPhases are when a fault strikes a job. They cover a third of the TTL, the usual interval of renewals.
var faultPhases = []int{2, 5, 8}

// ordinary returns the script of a job with the given faults on an ordinary day, with its rival. It reports false if
// the job is over before they strike.
func (s *Search) ordinary(ctx context.Context, b Bounds, faults ...placement) (script, bool, error) {
	b.minority = answering
	_, calm, err := s.calm(ctx, b, freeLock)
	if err != nil {
		return script{}, false, err
	}
	sc, ok, err := s.resolve(ctx, b, plan{placements: faults})
	if !ok {
		return sc, false, err
	}
	sc.calm, sc.retry = calm, (sc.bounds.TTL / phases).Truncate(time.Millisecond)
	return sc.withWaitingRival(), true, nil
}

// whyUnfinished returns why a job fails without any fault, or "".
func (s *Search) whyUnfinished(ctx context.Context, b Bounds) (string, error) {
	sc, _, err := s.ordinary(ctx, b)
	if err != nil {
		return "", err
	}
	after := func(t *timeline, at time.Duration) string { return text.Duration((at - t.granted).Round(grain)) }
	if sc.calm.wrote == 0 {
		return fmt.Sprintf("the holder gives up after %s, when its lease ends", after(sc.calm, sc.calm.believed)), nil
	}
	if !sc.isFenced {
		return "", nil
	}
	o := s.observe(ctx, sc)
	if o.err != nil || o.isApplied {
		return "", o.err
	}
	return fmt.Sprintf("a rival gets the lock after %s, so the resource refuses the holder's write",
		after(o.timeline, o.rivalGranted)), nil
}

// checkProgress keeps a lock that does no harm because it does no work from passing.
func (s *Search) checkProgress(ctx context.Context, r *Result) {
	var err error
	if r.Unfinished, err = s.whyUnfinished(ctx, r.Bounds); err == nil {
		return
	}
	for i := range r.Answers {
		r.Answers[i].Verdict, r.Answers[i].Reason = Unknown, reasonOf(ctx, err)
	}
}

// Service measures how well the lock serves jobs.
func (s *Search) Service(ctx context.Context, b Bounds) (v Service, err error) {
	_, b = s.lock.deploy(b)
	if v.Unfinished, err = s.whyUnfinished(ctx, b); err != nil {
		return v, err
	}
	for _, faults := range jobsOf(b) {
		sc, _, err := s.ordinary(ctx, b, faults...)
		if err != nil {
			return v, err
		}
		v.Jobs++
		switch o := s.observe(ctx, sc); {
		case o.err != nil:
			return v, o.err
		case o.harms[LostUpdate] != "":
			v.Lost++
		case o.isApplied:
			v.Completed++
		}
	}
	v.Wait, v.WaitLimit, err = s.waitAfterCrash(ctx, b)
	return v, err
}

// jobsOf returns the faults of each job that is measured.
func jobsOf(b Bounds) (jobs [][]placement) {
	if !b.HasFaults() {
		return [][]placement{nil}
	}
	for _, fault := range b.faults() {
		for _, phase := range faultPhases {
			at := placement{fault: fault, point: inWork, phase: phase, cut: drops}
			switch {
			case fault == FaultLateMessage: // nothing is sent during the work, unless the lock renews
				at.point, at.phase = atWrite, 0
			case script{bounds: b}.startOf(phase) >= b.Work:
				at.phase = 1
			}
			jobs = append(jobs, []placement{at})
		}
	}
	return jobs
}

func (s *Search) waitAfterCrash(ctx context.Context, b Bounds) (wait, limit time.Duration, err error) {
	sc, _, err := s.ordinary(ctx, b)
	if err != nil {
		return 0, 0, err
	}
	limit = 2 * sc.bounds.TTL
	sc.killsHolder, sc.retry = true, max(sc.retry/8, quickRetry)
	sc.length = (sc.calm.granted + limit).Truncate(time.Second) + time.Second
	o := s.observe(ctx, sc)
	if o.err != nil {
		return 0, limit, o.err
	}
	return max(o.rivalGranted-o.granted, 0), limit, nil
}
