package model

import (
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/impl"
)

// Harm is what can go wrong.
type Harm int

// The harms. Each corresponds to one check.
const (
	TwoHolders Harm = iota
	LostWrite
	harms
)

var checkOf = [harms]string{checks.Exclusion, checks.Updates}

// part is one cause of one question, with its trials.
type part struct {
	cause    *cause
	question Question
	lock     impl.Spec
	trials   []*trial
	// cap is the longest log entry that is simulated, and least the shortest that counts.
	cap, least time.Duration
}

// trial is one hold by c1, with a fault at one moment and another client's acquire at another. If the
// fault's length comes from a log, the trial bisects for the shortest length that does harm:
//
//	harmless |------------- ? -------------| harmful
//	         lo  <- another run in here -> hi
//
// This assumes that if a pause does harm, so does a longer one at the same moment.
type trial struct {
	part *part
	seed uint64
	// at is when the fault is injected, and asks is when the other client starts. Both are relative to
	// the victim's acquire.
	at, asks time.Duration
	node     int
	hold     time.Duration
	// weight is the importance weight: the real probability of this case over its sampling probability.
	weight float64

	// needsControlRun is set if the hold is long enough to do harm by itself, and so must first be run
	// without the fault.
	needsControlRun bool
	lo              [harms]time.Duration
	hi              [harms]time.Duration // never if no simulated length has done harm
	runs            int
	// informative is set once a run has shown the fault's effect.
	informative bool
	next        time.Duration
	// onset is about the shortest length that loses a write. lossRun is set for the run that counts them, and
	// lossScale is its result; see [trial.losses].
	onset     time.Duration
	lossRun   *lossRun
	lossScale float64
	// failure is why a run ended without a verdict, which ends the trial.
	failure string
}

const never = time.Duration(math.MaxInt64)

// margin is the time added to a hold for its acquire and release. A fault after that is harmless.
func margin(lock impl.Spec) time.Duration {
	if lock.Quorum {
		return 20 * time.Millisecond
	}
	return 5 * time.Millisecond
}

// busy returns the length of a hold including its calls.
func (p *part) busy(hold time.Duration) time.Duration { return hold + margin(p.lock) }

// firstAsk returns a quantile of the time until another client first tries to acquire. Each client
// tries once in Clients grants, at a uniformly distributed time.
func (u Use) firstAsk(share float64) time.Duration {
	return time.Duration(float64(u.Clients) * float64(u.Every) * (1 - math.Pow(1-share, 1/float64(u.Clients-1))))
}

// askedBy returns the probability that another client has tried to acquire by time t.
func (u Use) askedBy(t time.Duration) float64 {
	whole := float64(u.Clients) * float64(u.Every)
	return 1 - math.Pow(1-min(float64(t)/whole, 1), float64(u.Clients-1))
}

// maxPause is the longest simulated pause, so that a run fits into a day.
const maxPause = 6 * time.Hour

// draw samples n trials, stratified over the moment in the hold and the time of the other client's
// acquire. It omits cases in which no other client asks early enough for harm.
func (p *part) draw(seed uint64, n int) {
	q := p.question
	rng := rand.New(rand.NewPCG(seed, 0x7269736b)) // common random numbers, so that answers are comparable
	p.cap = min(max(3*q.TTL, 2*q.Pauses.Longest()), maxPause)
	p.least = q.TTL / 50
	if p.cause == working {
		p.cap, p.least = max(3*q.TTL, 2*q.work.Longest()), q.TTL/2
	}
	order := rng.Perm(n) // decorrelates the two strata
	for i, hold := range p.sampleHolds(seed, n) {
		busy := p.busy(hold)
		a, b, late := p.askers(hold)
		t := &trial{part: p, seed: seed*1_000_003 + uint64(i), node: i % q.nodesOf(p.lock), weight: a, hold: hold}
		t.at = time.Duration((float64(i) + rng.Float64()) / float64(n) * float64(busy))
		from, to := 0.0, a
		if late {
			t.weight *= 2
			if order[i]%2 == 1 {
				from, to, t.weight = a, b, 2*(b-a)
			}
		}
		t.asks = q.Use.firstAsk(from + (to-from)*(float64(order[i])+rng.Float64())/float64(n))
		if e := p.early(); e > 0 && e < busy {
			x := rng.Float64()
			if i%2 == 0 {
				t.at = time.Duration(x * float64(e))
				t.weight *= 2 * float64(e) / float64(busy)
			} else {
				t.at = e + time.Duration(x*float64(busy-e))
				t.weight *= 2 * float64(busy-e) / float64(busy)
			}
		}
		t.at, t.asks = max(t.at, time.Microsecond).Truncate(time.Microsecond), max(t.asks, time.Microsecond).Truncate(time.Microsecond)
		t.needsControlRun = q.long(hold) && p.cause != working
		t.hi = [harms]time.Duration{never, never}
		if p.cause == working {
			t.at = 0
		}
		if p.log() != nil {
			t.onset = max(t.asks-t.at, q.TTL/2)
			// By then the lease has expired, and the other client has acquired and written.
			t.next = min(p.cap, max(t.asks-t.at, q.TTL)+q.TTL+hold).Truncate(time.Microsecond)
			if p.cause == working { // some locks renew a lease a few times only
				t.next = max(t.next, min(q.work.Longest(), renewedFor*q.TTL))
			}
		}
		p.trials = append(p.trials, t)
	}
	// Shuffle, so that any prefix of the trials is representative.
	rng.Shuffle(n, func(i, j int) { p.trials[i], p.trials[j] = p.trials[j], p.trials[i] })
}

// renewedFor is the number of TTLs after which a lease is assumed to be renewed forever.
const renewedFor = 20

// askers returns the probabilities that another client asks by the end of a hold and its lease (near),
// and by the end of the longest pause (far). Without a log, near is the end of the hold alone, or a long TTL would
// leave no trial for the few clients that ask within it. If late is true, the cases in between get half the trials.
func (p *part) askers(hold time.Duration) (near, far float64, late bool) {
	u, end := p.question.Use, p.busy(hold)+p.question.TTL
	near, far = u.askedBy(p.busy(hold)), u.askedBy(end)
	if p.log() != nil {
		near, far = far, u.askedBy(end+p.cap)
	}
	if far-near > 0.05*far {
		return near, far, true
	}
	return far, far, false
}

// early returns the window after a grant in which most harm occurs, or 0.
func (p *part) early() time.Duration {
	if p.cause.early == nil {
		return 0
	}
	return p.cause.early(*p.cause.rate(&p.question.Causes))
}

// done reports whether the trial needs no more runs.
func (t *trial) done() bool { return t.next < 0 }

// failed reports whether a run of the trial ended without a verdict.
func (t *trial) failed() bool { return t.failure != "" }

// recordRun updates the trial with the result of a run.
func (t *trial) recordRun(r judge.Run) {
	if r.Failure == judge.FailureInterrupted {
		return
	}
	harm, wrong := harmIn(r)
	if wrong != "" {
		t.failure, t.next = wrong, -1
		return
	}
	t.runs++
	t.informative = !t.needsControlRun || harm[TwoHolders] || harm[LostWrite]
	switch {
	case t.lossRun != nil:
		t.recordLosses(lostIn(r))
		return
	case t.needsControlRun:
		// Harm in the control run is not caused by the fault.
		t.needsControlRun = false
		if harm[TwoHolders] || harm[LostWrite] {
			t.next = -1
		}
		return
	case t.part.log() == nil:
		for h := range harms {
			if harm[h] {
				t.hi[h] = 0
			}
		}
		t.next = -1
		t.planLossRun()
		return
	}
	for h := range harms {
		if harm[h] {
			t.hi[h] = min(t.hi[h], t.next)
		} else {
			t.lo[h] = max(t.lo[h], t.next)
		}
	}
	t.next = t.search()
	if t.done() {
		t.planLossRun()
	}
}

// searchTolerance is the ratio below which two lengths count as equal.
const searchTolerance = 1.03

// search returns the next length to simulate, or -1. It bisects only ranges that contain a log entry.
func (t *trial) search() time.Duration {
	log := t.part.log()
	for h := range harms {
		lo, hi := max(t.lo[h], t.part.least), t.hi[h]
		if hi == never || hi <= lo || float64(hi) < searchTolerance*float64(lo) {
			continue
		}
		between := log.AtLeast(lo+1) - log.AtLeast(hi)
		if between == 0 {
			continue
		}
		if longest := log.Longest(); longest < hi { // the longest logged pause may already be harmless
			return longest
		}
		return time.Duration(math.Sqrt(float64(lo) * float64(hi))).Truncate(time.Microsecond)
	}
	return -1
}

// lostIn returns the number of writes that a run has lost.
func lostIn(r judge.Run) float64 {
	i := slices.IndexFunc(r.Checks, func(c checker.Result) bool { return c.Name == checks.Updates })
	return r.Checks[i].Figures[checker.FigureLost] // harmIn has found the check
}

// harmIn returns the results of a run's two checks, or why the run is inconclusive. A run without
// any grant does not count as safe.
func harmIn(r judge.Run) (harm [harms]bool, wrong string) {
	if r.Error != "" {
		return harm, r.Error
	}
	if reason, isSkipped := judge.NotJudged(r); isSkipped {
		return harm, reason
	}
	for h, name := range checkOf {
		i := slices.IndexFunc(r.Checks, func(c checker.Result) bool { return c.Name == name })
		if i < 0 {
			return harm, "the lock aborted the run: " + r.Outcome
		}
		c := r.Checks[i]
		if name == checks.Exclusion && c.Verdict != checker.Violation && c.Verdict != checker.Pass {
			return harm, name + ": " + c.Reason
		}
		harm[h] = c.Verdict == checker.Violation
	}
	return harm, ""
}
