package model

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"time"
)

// Estimate is how often something happens in a year, with a 95 % interval.
type Estimate struct {
	Yearly float64 `json:"yearly"`
	Low    float64 `json:"low"`
	High   float64 `json:"high"`
}

// resamples is the number of bootstrap samples behind an interval.
const resamples = 2000

// sampledRate is a point estimate with bootstrap samples of its lower and upper bound.
//
// In each sample, an outcome seen k times has the weight of a sum of k exponential variates (a
// Bayesian bootstrap). One unseen observation is added: the worst possible for the upper bound, and
// the best for the lower. For plain counts this gives the exact Garwood and Clopper-Pearson intervals.
type sampledRate struct {
	point     float64
	low, high []float64
}

func (c *sampledRate) add(d sampledRate) {
	if c.low == nil {
		c.low, c.high = make([]float64, resamples), make([]float64, resamples)
	}
	c.point += d.point
	for i := range resamples {
		c.low[i] += d.low[i]
		c.high[i] += d.high[i]
	}
}

// estimate returns the 95 % interval, capped at one failure per grant.
func (c sampledRate) estimate(u Use) Estimate {
	if c.low == nil {
		return Estimate{}
	}
	grants := float64(Year) / float64(u.Every)
	at := func(x []float64, share float64) float64 {
		x = slices.Clone(x)
		slices.Sort(x)
		return min(x[int(share*float64(len(x)-1))], grants)
	}
	point := min(c.point, grants)
	return Estimate{Yearly: point, Low: min(point, at(c.low, 0.025)), High: max(point, at(c.high, 0.975))}
}

// busyShare returns the fraction of time in which a client holds the lock or is calling it.
func (p *part) busyShare() float64 {
	return min(1, float64(p.busy(p.question.Use.Hold))/float64(p.question.Use.Every))
}

// exposure returns how many times a year the cause occurs during a hold. For a cause with a log, the
// rate is per log entry.
func (p *part) exposure() float64 {
	q := p.question
	switch {
	case p.cause == working:
		return float64(Year) / float64(q.Use.Every) / float64(max(len(q.work.Lengths), 1))
	case p.cause == pausing:
		return float64(Year) / float64(q.Pauses.Observed) * p.busyShare()
	case p.cause.onNodes:
		return p.cause.rate(&q.Causes).Yearly * float64(q.nodesOf(p.lock)) * p.busyShare()
	}
	return p.cause.rate(&q.Causes).Yearly * p.busyShare()
}

// done reports whether all trials are done.
func (p *part) done() bool {
	return !slices.ContainsFunc(p.trials, func(t *trial) bool { return !t.done() })
}

// estimateHarm estimates one harm. It reports false if no trial has a result.
//
// A run may fail precisely because the fault did harm, so a failed trial counts as
// harmful in the upper bound and as harmless in the lower bound. The point estimate uses
// the other trials.
func (p *part) estimateHarm(h Harm, rng *rand.Rand) (sampledRate, bool) {
	var finished []*trial
	judged := 0
	for _, t := range p.trials {
		if t.informative || t.failed() {
			finished = append(finished, t)
		}
		if t.informative && !t.failed() {
			judged++
		}
	}
	if judged == 0 {
		return sampledRate{}, false
	}
	c := sampledRate{low: make([]float64, resamples), high: make([]float64, resamples)}
	if p.cause == working && p.done() && !slices.ContainsFunc(finished, func(t *trial) bool { return t.hi[h] != never || t.failed() }) {
		return c, true // without a fault, holds differ only in when another client asks
	}
	worst := p.worst(h)
	count := p.counter(finished, worst, h)
	exact := count(nil, false)
	seen := 0
	for i, t := range finished {
		if !t.failed() || t.hi[h] != never { // harm that was seen before the failure stands
			c.point += t.weight * exact(i, true)
			seen++
		}
	}
	exposure := p.exposure()
	c.point *= exposure / float64(seen)
	for b := range resamples {
		c.low[b] = exposure * resampleTrials(finished, nil, count(rng, false), true, rng)
		c.high[b] = exposure * resampleTrials(finished, worst, count(rng, true), false, rng)
	}
	return c, true
}

// worst returns the heaviest trial, assuming that it could do harm even if none was seen. Such a pause
// must last at least half a TTL, before which the lease is renewed or far from expiry, and must last
// until another client asks.
func (p *part) worst(h Harm) *trial {
	var worst *trial
	most := 0.0
	for _, t := range p.trials { // including those not run yet, since the first few may all be light
		x := &trial{part: p, weight: t.weight, onset: t.onset, lossScale: max(t.lossScale, 1)}
		x.hi[h] = t.hi[h]
		if x.hi[h] == never {
			x.hi[h] = max(p.question.TTL/2, t.asks-t.at)
		}
		x.lo[h] = x.hi[h] - 1
		weighs := x.weight
		if h == LostWrite {
			weighs *= x.lossScale
		}
		if p.log() != nil {
			weighs *= float64(p.log().AtLeast(x.hi[h]) + 1)
		}
		if weighs > most {
			worst, most = x, weighs
		}
	}
	return worst
}

// resampleTrials returns one bootstrap sample of the mean harm. It adds one unseen trial, which is
// worst, or harmless if worst is nil.
func resampleTrials(finished []*trial, worst *trial, harmful harmCount, surely bool, rng *rand.Rand) float64 {
	sum, all := 0.0, 0.0
	for i, t := range finished {
		x := rng.ExpFloat64()
		all += x
		sum += x * t.weight * harmful(i, surely)
	}
	x := rng.ExpFloat64()
	if worst != nil {
		sum += x * worst.weight * harmful(len(finished), surely)
	}
	return sum / (all + x)
}

// unseenLength returns the length of the entry that the upper bound adds to the log. It does not grow with the TTL of
// an alternative, which would then seem to lose more writes.
func (p *part) unseenLength() time.Duration {
	return min(max(3*cmp.Or(p.question.askedTTL, p.question.TTL), 2*p.log().Longest()), maxPause)
}

// harmCount returns the harm of one trial: certain harm if surely is set, or else the most that is possible.
type harmCount func(i int, surely bool) float64

// resampledAlone is the number of the longest log entries that each get a weight of their own. They lose most writes.
const resampledAlone = 30

// counter returns a function that counts, for each trial and then for worst, the harm that the logged pauses would
// have done in it, or one fault without a log. A non-nil rng resamples the log, and more adds a pause longer than any
// in it.
func (p *part) counter(finished []*trial, worst *trial, h Harm) func(rng *rand.Rand, more bool) harmCount {
	all, log := append(slices.Clone(finished), worst), p.log()
	isHarmless := func(t *trial, surely bool) bool { return t.hi[h] == never && (surely || !t.failed()) }
	if log == nil {
		return func(*rand.Rand, bool) harmCount {
			return func(i int, surely bool) float64 {
				switch {
				case isHarmless(all[i], surely):
					return 0
				case h == LostWrite:
					return cmp.Or(all[i].lossScale, 1)
				}
				return 1
			}
		}
	}
	// Each trial is harmed by the entries up to one rank for certain, and perhaps up to another.
	sure, possible := make([]int, len(all)), make([]int, len(all))
	for i, t := range all {
		if !isHarmless(t, false) {
			sure[i], possible[i] = log.AtLeast(t.hi[h]), log.AtLeast(max(t.lo[h], p.least)+1)
		}
	}
	ends := slices.Concat(sure, possible)
	for n := 0; h == LostWrite && n < min(slices.Max(possible), resampledAlone); n++ {
		ends = append(ends, n)
	}
	ranked := rank(log, ends)
	for i := range all {
		sure[i], possible[i] = ranked.groupOf(sure[i]), ranked.groupOf(possible[i])
	}
	return func(rng *rand.Rand, more bool) harmCount {
		var unseen entries
		if more {
			unseen = unseen.plus(entriesOf(p.unseenLength()), rng.ExpFloat64())
		}
		totals := ranked.totals(unseen, rng)
		return func(i int, surely bool) float64 {
			t, certain := all[i], totals[sure[i]]
			doubtful := totals[possible[i]].count - certain.count
			switch {
			case isHarmless(t, surely):
				return 0
			case surely:
				doubtful = 0
			}
			if h == TwoHolders {
				return certain.count + doubtful
			}
			return t.losses(certain.plus(entriesOf(min(t.hi[h], log.Longest())), doubtful))
		}
	}
}
