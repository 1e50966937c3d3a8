package model

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/lock/risk/pauses"
	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/scenarios"
)

// Schema names the format of a [Report] as JSON.
const Schema = "holdfast/risk/v1"

// Report is the answer to a question, with the estimates for some alternatives.
type Report struct {
	Schema string `json:"schema"`
	Seed   uint64 `json:"seed"`
	*Answer
	// Inputs describes the files that the answer is based on.
	Inputs  []pauses.Input `json:"inputs,omitempty"`
	Changes []Change       `json:"changes"`
	// TTLs are the answers for the same lock with various TTLs, shortest first.
	TTLs []*Answer `json:"ttls"`
	// Enough is the TTL beyond which the logs and runs show no benefit. It is 0 if a longer TTL than can be
	// simulated might still help, or if the logs are too short to decide.
	Enough time.Duration `json:"enough_ttl_ns,omitempty"`
	// Simultaneous is about the question itself, not its alternatives. It is nil while the estimate is under way.
	Simultaneous *Simultaneous `json:"simultaneous,omitempty"`
	// Interrupted is set if the study was canceled and the results are partial.
	Interrupted bool `json:"interrupted,omitempty"`
}

// Change is the answer for an alternative lock or resource under the same use.
type Change struct {
	What string `json:"what"`
	*Answer
}

// referenceLock is the lock to compare with. It renews its lease, notifies its holder of a loss, and
// issues fencing tokens.
const referenceLock = "reference"

// Report answers a question, searches its faults in pairs, and then answers, with fewer holds, its
// variants with fencing, other locks and other TTLs.
func (s *Study) Report(ctx context.Context, q Question) (*Report, error) {
	asked, err := s.plan([]Question{q})
	if err != nil {
		return nil, err
	}
	a := asked[0]
	notify := func(asked bool, now func() *Report) func() {
		return func() {
			if s.Narrowed != nil {
				s.Narrowed(asked, now)
			}
		}
	}
	alone := func() *Report {
		if now := *a; now.computeRows(s.Seed) {
			return s.report(&now, nil, nil)
		}
		return nil
	}
	if err := s.narrow(ctx, asked, notify(true, alone)); err != nil {
		return nil, err
	}
	if !a.computeRows(s.Seed) {
		if a.Failure != "" {
			return nil, fmt.Errorf("cannot estimate the risk of %s, because all runs of one cause failed: %s", q.Lock, reports.InLine(a.Failure))
		}
		return nil, ErrNothing
	}
	simultaneous := s.searchSimultaneous(ctx, a)
	var others []Question
	changes := s.changes(q)
	for _, c := range changes {
		others = append(others, c.question)
	}
	lock, _ := s.Lock(q.Lock) // it has already been run
	for _, ttl := range q.otherTTLs(lock) {
		x := q
		x.TTL, x.askedTTL = ttl, q.TTL
		others = append(others, x)
	}
	for i := range others {
		others[i].holds = max(1, s.holds()*2/5)
	}
	answers, err := s.plan(others)
	if err != nil {
		return nil, err
	}
	whole := func() *Report {
		r := s.report(a, changes, answers)
		r.Simultaneous = simultaneous
		return r
	}
	if err := s.narrow(ctx, answers, notify(false, whole)); err != nil {
		return nil, err
	}
	r := whole()
	r.Interrupted = ctx.Err() != nil
	if !r.Interrupted && !r.TwoHolders.vague() && !r.anyTTLFailed() {
		// A TTL shorter than the work may show no harm only because no work finishes.
		isTooShort := func(a *Answer) bool { return a.TTL <= q.Use.Hold }
		r.Enough = enough(slices.DeleteFunc(slices.Clone(r.TTLs), isTooShort), q.ampleTTL())
	}
	return r, nil
}

// anyTTLFailed reports whether failed runs make the comparison of TTLs unreliable.
func (r *Report) anyTTLFailed() bool {
	return slices.ContainsFunc(r.TTLs, func(a *Answer) bool { return a.Failed > 0 })
}

// report builds a report from the runs so far. The answers in others are for changes, then the TTLs.
func (s *Study) report(asked *Answer, changes []change, others []*Answer) *Report {
	r := &Report{Schema: Schema, Seed: s.Seed, Answer: asked, Inputs: slices.Concat(asked.question.Pauses.Inputs, asked.question.work.Inputs)}
	for i, other := range others {
		switch a := new(*other); {
		case !a.computeRows(s.Seed):
		case i < len(changes):
			r.Changes = append(r.Changes, Change{What: changes[i].what, Answer: a})
		default:
			r.TTLs = append(r.TTLs, a)
		}
	}
	i, _ := slices.BinarySearchFunc(r.TTLs, asked.TTL, func(a *Answer, ttl time.Duration) int { return int(a.TTL - ttl) })
	r.TTLs = slices.Insert(r.TTLs, i, r.Answer)
	return r
}

type change struct {
	what     string
	question Question
}

// changes returns the alternatives to evaluate.
func (s *Study) changes(q Question) []change {
	var out []change
	lock, _ := s.Lock(q.Lock) // it has already been run
	add := func(what, name, resource string) {
		if _, err := s.Lock(name); err == nil && (name != q.Lock || resource != q.Resource) {
			x := q
			x.Lock, x.Resource = name, resource
			out = append(out, change{what, x})
		}
	}
	switch _, noVariant := s.Lock(q.Lock + "+fence"); {
	case slices.Contains(lock.Abilities, impl.AbilityFence):
		add("a resource that checks the fence", q.Lock, scenarios.Guarded)
	case noVariant == nil:
		add("a fence that the resource checks", q.Lock+"+fence", scenarios.Guarded)
	default:
		add("a fence that the resource issues", q.Lock, scenarios.Issuing)
	}
	add("a resource that compares versions", q.Lock, scenarios.Checked)
	other := "redlock"
	if lock.Quorum {
		other = "basic"
	}
	for _, name := range []string{other, referenceLock} {
		if base, _, _ := strings.Cut(q.Lock, "+"); base != name {
			add(fmt.Sprintf("the lock %s", name), name, q.Resource)
		}
	}
	return out
}

// Curve returns the failure rates by TTL, for plotting.
func (r *Report) Curve() reports.Curve {
	c := reports.Curve{Lock: r.Lock, Enough: r.Enough.Seconds()}
	three := func(e Estimate) [3]float64 { return [3]float64{e.Yearly, e.Low, e.High} }
	for _, a := range r.TTLs {
		c.Points = append(c.Points, reports.CurvePoint{TTL: a.TTL.Seconds(), TwoHolders: three(a.TwoHolders), LostWrite: three(a.LostWrite)})
	}
	return c
}
