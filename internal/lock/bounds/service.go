package bounds

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/core/text"
)

// Service is how well a lock serves jobs of the longest work while a rival waits, and all nodes answer.
type Service struct {
	// Unfinished is why a job fails even without a fault, or "".
	Unfinished string `json:"unfinished,omitempty"`
	// Jobs is the number of jobs, each with one fault of the largest size. If the bounds have no fault, it is the one
	// job without. A job has Completed, has Lost an update, or is Untried because this lock cannot get its fault. Any
	// other has given up, or was refused.
	Jobs      int `json:"jobs"`
	Completed int `json:"completed"`
	Lost      int `json:"lost"`
	Untried   int `json:"untried,omitempty"`
	// Wait is how long the rival waits if the holder's process dies at its grant. It is 0 if that is longer than
	// WaitLimit.
	Wait      time.Duration `json:"wait_ns"`
	WaitLimit time.Duration `json:"wait_limit_ns"`
}

// faultPhases are when a fault strikes a job. They cover a third of the TTL, the usual interval of renewals,
// or else most of the work.
var faultPhases = []int{2, 5, 8}

// The rival of a job asks pollsPerTTL times in each TTL, but about mostPolls times at most.
const pollsPerTTL, mostPolls = 128, 2000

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
	// A rival that polls rarely would miss a lease that ends shortly before the write.
	sc.calm, sc.retry = calm, max(sc.bounds.TTL/pollsPerTTL, sc.work/mostPolls, sameMoment).Truncate(time.Millisecond)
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

// Service measures how well the lock serves jobs. Every lock gets the same jobs from the same bounds.
func (s *Search) Service(ctx context.Context, b Bounds) (v Service, err error) {
	if v.Unfinished, err = s.whyUnfinished(ctx, b); err != nil {
		return v, err
	}
	if !b.HasFaults() {
		err = s.runJob(ctx, &v, b)
	}
	for _, fault := range b.faults() {
		if b.AtOnce > 0 && err == nil {
			err = s.runJobsWith(ctx, &v, b.only(fault))
		}
	}
	if err != nil {
		return v, err
	}
	v.Wait, v.WaitLimit, err = s.waitAfterCrash(ctx, b)
	return v, err
}

// runJobsWith counts the jobs that meet the only fault of the bounds.
func (s *Search) runJobsWith(ctx context.Context, v *Service, b Bounds) error {
	_, b = s.lock.deploy(b)
	if !b.HasFaults() {
		v.Jobs, v.Untried = v.Jobs+len(faultPhases), v.Untried+len(faultPhases)
		return nil
	}
	for _, phase := range faultPhases {
		at := placement{fault: b.faults()[0], point: inWork, phase: phase, cut: drops}
		if at.fault == FaultLateMessage { // nothing is sent during the work, unless the lock renews
			at.point, at.phase = atWrite, 0
		}
		if err := s.runJob(ctx, v, b, at); err != nil {
			return err
		}
	}
	return nil
}

// runJob counts one job.
func (s *Search) runJob(ctx context.Context, v *Service, b Bounds, faults ...placement) error {
	sc, _, err := s.ordinary(ctx, b, faults...)
	if err != nil {
		return err
	}
	v.Jobs++
	switch o := s.observe(ctx, sc); {
	case o.err != nil:
		return o.err
	case o.harms[LostUpdate] != "":
		v.Lost++
	case o.isApplied:
		v.Completed++
	}
	return nil
}

// waitAfterCrash measures the wait in two runs, so that it does not include the interval at which the rival polls. The
// first finds the moment roughly. The second rival polls quickly. It arrives when the lock becomes free, or shortly
// before that moment if no trace shows it.
func (s *Search) waitAfterCrash(ctx context.Context, b Bounds) (wait, limit time.Duration, err error) {
	sc, _, err := s.ordinary(ctx, b)
	if err != nil {
		return 0, 0, err
	}
	limit = 2 * sc.bounds.TTL
	sc.killsHolder, sc.retry = true, max(sc.bounds.TTL/pollsPerTTL, quickRetry).Truncate(time.Millisecond)
	sc.length = (sc.calm.granted + limit).Truncate(time.Second) + time.Second
	rough := s.observe(ctx, sc)
	if rough.err != nil || rough.rivalGranted <= rough.granted {
		return 0, limit, rough.err
	}
	arrival := rough.rivalGranted - 2*sc.retry - time.Second // a lock may repeat its request within one call
	if i := slices.IndexFunc(rough.openings, func(o opening) bool { return o.isFree }); i >= 0 {
		arrival = rough.openings[i].at
	}
	sc.rival, sc.retry = max(sc.rival, justAfter(arrival)), max(sc.retry/32, sameMoment)
	exact := s.observe(ctx, sc)
	if exact.err != nil {
		return 0, limit, exact.err
	}
	wait = rough.rivalGranted - rough.granted
	if exact.rivalGranted > exact.granted {
		wait = min(wait, exact.rivalGranted-exact.granted)
	}
	return wait, limit, nil
}
