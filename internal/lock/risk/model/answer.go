package model

import (
	"math/rand/v2"
	"time"
)

// Answer is the estimated failure rate of a lock.
type Answer struct {
	Lock     string        `json:"lock"`
	TTL      time.Duration `json:"ttl_ns"`
	Resource string        `json:"resource"`
	// Nodes is the number of nodes of a quorum lock, and 0 for any other.
	Nodes int `json:"nodes,omitempty"`
	// TwoHolders and LostWrite are the totals over all causes.
	TwoHolders Estimate `json:"two_holders"`
	LostWrite  Estimate `json:"lost_write"`
	Causes     []Row    `json:"causes"`
	// Runs counts the runs with a verdict. Failed counts those without one, which the upper
	// bounds treat as harmful; Failure is the error of the last.
	Runs    int    `json:"runs"`
	Failed  int    `json:"failed,omitempty"`
	Failure string `json:"failure,omitempty"`

	question Question
	parts    []*part
}

// Row is the estimate for one cause.
type Row struct {
	// Cause is the cause's name in the configuration file.
	Cause string `json:"cause"`
	// Strikes is how many times a year it occurs while the lock is held.
	Strikes    float64  `json:"strikes_yearly"`
	TwoHolders Estimate `json:"two_holders"`
	LostWrite  Estimate `json:"lost_write"`
	// Known describes the source of its rate.
	Known string `json:"known_from"`
}

// computeRows computes the rows and totals. It reports whether every cause has a result.
func (a *Answer) computeRows(seed uint64) bool {
	var sums [harms]sampledRate
	a.Causes, a.Runs, a.Failed = nil, 0, 0
	for _, p := range a.parts {
		for _, t := range p.trials {
			a.Runs += t.runs
			if t.failed() {
				a.Failed, a.Failure = a.Failed+1, t.failure
			}
		}
		row := Row{Cause: p.cause.name, Strikes: p.exposure(), Known: p.known()}
		if p.log() != nil {
			row.Strikes *= float64(len(p.log().Lengths))
		}
		for h, e := range []*Estimate{&row.TwoHolders, &row.LostWrite} {
			c, some := p.estimateHarm(Harm(h), rand.New(rand.NewPCG(seed, uint64(h)))) //nolint:gosec // 0 or 1
			if !some {
				return false
			}
			*e = c.estimate(a.question.Use)
			sums[h].add(c)
		}
		a.Causes = append(a.Causes, row)
	}
	a.TwoHolders, a.LostWrite = sums[TwoHolders].estimate(a.question.Use), sums[LostWrite].estimate(a.question.Use)
	return true
}
