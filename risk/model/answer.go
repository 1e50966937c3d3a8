package model

import (
	"math/rand/v2"
	"time"
)

// Answer is how often a lock fails.
type Answer struct {
	Lock     string        `json:"lock"`
	TTL      time.Duration `json:"ttl_ns"`
	Resource string        `json:"resource"`
	// TwoHolders at once, and LostWrite, over all causes.
	TwoHolders Estimate `json:"two_holders"`
	LostWrite  Estimate `json:"lost_write"`
	Causes     []Row    `json:"causes"`
	// Runs that were played, and Failed those that say nothing, with what ended the last
	// of them.
	Runs    int    `json:"runs"`
	Failed  int    `json:"failed,omitempty"`
	Failure string `json:"failure,omitempty"`

	question Question
	parts    []*part
}

// Row is one cause.
type Row struct {
	// Cause by its name in the file.
	Cause string `json:"cause"`
	// Strikes is how often a year it strikes somebody who holds the lock.
	Strikes    float64  `json:"strikes_yearly"`
	TwoHolders Estimate `json:"two_holders"`
	LostWrite  Estimate `json:"lost_write"`
	// Known says where its rate comes from.
	Known string `json:"known_from"`
}

// conclude makes the rows. It says whether each of them has a run.
func (a *Answer) conclude(seed uint64) bool {
	var sums [harms]chance
	a.Causes, a.Runs, a.Failed = nil, 0, 0
	for _, p := range a.parts {
		for _, t := range p.trials {
			a.Runs += t.runs
			if t.broken != "" {
				a.Failed, a.Failure = a.Failed+1, t.broken
			}
		}
		row := Row{Cause: p.cause.name, Strikes: p.exposure(), Known: p.known()}
		if p.log() != nil {
			row.Strikes *= float64(len(p.log().Lengths))
		}
		for h, e := range []*Estimate{&row.TwoHolders, &row.LostWrite} {
			c, some := p.chance(Harm(h), rand.New(rand.NewPCG(seed, uint64(h)))) //nolint:gosec // 0 or 1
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
