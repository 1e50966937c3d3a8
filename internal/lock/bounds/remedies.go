package bounds

import (
	"context"
	"fmt"
	"slices"

	"github.com/holdfast-io/holdfast/internal/world/leases"
)

const (
	// maxChanges is the size of the largest set of changes that is tried.
	maxChanges = 4
	// maxRemedies is the number of sets of several changes that are confirmed. Each costs a whole search.
	maxRemedies = 3
	// halvings is enough to tell apart the values of [between].
	halvings = 9
)

// Remedy is a set of changes with which a whole search finds no harm, and jobs finish.
type Remedy struct {
	Changes []Change `json:"changes"`
	// Confirmed is the answer of that search. It has the changed bounds.
	Confirmed *Result `json:"confirmed"`
}

// obstacle reports whether something that is known to go wrong still does so within other bounds. It takes a few runs.
type obstacle func(context.Context, Bounds) bool

// remedySearch is the search for the remedies of one result.
//
// A whole search takes hundreds of runs, so the changes are chosen against the obstacles that are known. Only then does
// a whole search confirm them. If it finds another harmful plan, that is a further obstacle, and the choice is
// repeated.
type remedySearch struct {
	*Search
	result    *Result
	obstacles []obstacle
}

// AddRemedies adds the smallest sets of changes that remove all that is wrong with a result. It is quickest after
// [Search.AddCauses], and takes the values of single changes from [Search.AddLimits].
func (s *Search) AddRemedies(ctx context.Context, r *Result) {
	if !r.Fails() {
		return
	}
	defer s.account(ctx, r, s.runs)
	m := &remedySearch{Search: s, result: r}
	for _, c := range r.Causes {
		for i, p := range c.plans {
			m.addPlan(p, c.Harms[i])
		}
	}
	m.obstacles = append(m.obstacles, func(ctx context.Context, b Bounds) bool {
		why, err := s.whyUnfinished(ctx, b)
		return why != "" || err != nil
	})
	size := maxChanges
	for _, set := range setsOf(s.lock.settings(r.Bounds), maxChanges)[1:] {
		hasEnough := size > 1 && len(r.Remedies) == maxRemedies
		if len(set) > size || hasEnough || ctx.Err() != nil {
			break
		}
		if confirmed := m.confirm(ctx, set); confirmed != nil {
			confirmed.withhold(r.untried)
			r.Remedies = append(r.Remedies, Remedy{Changes: changesTo(confirmed.Bounds, set), Confirmed: confirmed})
			size = len(set)
		}
	}
	if r.untried != "" && len(r.Remedies) > 0 {
		r.addGap("the changes may not be enough, because " + r.untried)
	}
	r.hasSoughtRemedies = ctx.Err() == nil || len(r.Remedies) > 0
}

func (m *remedySearch) addPlan(p plan, harm Harm) {
	m.obstacles = append(m.obstacles, func(ctx context.Context, b Bounds) bool {
		found, err := m.try(ctx, b, p, harm)
		return found != nil || err != nil
	})
}

func (m *remedySearch) isBlocked(ctx context.Context, b Bounds) bool {
	return slices.ContainsFunc(m.obstacles, func(blocks obstacle) bool { return blocks(ctx, b) })
}

// confirm returns the answer for the least values of the settings that are enough, or nil if none are.
func (m *remedySearch) confirm(ctx context.Context, set []setting) *Result {
	for round := range maxRounds {
		b, ok := m.choose(ctx, set, round == 0)
		if !ok {
			return nil
		}
		known := len(m.obstacles)
		for _, harm := range b.Harms {
			found, err := m.findHarm(ctx, b, harm)
			if err != nil {
				if ctx.Err() == nil {
					m.result.addGap("a set of changes could not be confirmed, because " + reasonOf(ctx, err))
				}
				return nil
			}
			if found != nil {
				m.addPlan(found.plan, harm)
				break
			}
		}
		if len(m.obstacles) > known {
			continue
		}
		if answer := m.Verdict(ctx, b); answer.Verdict == NoHarmFound { // it repeats no run
			return answer
		}
	}
	return nil
}

// choose returns the bounds with the least changes of the settings that pass every obstacle, if there are such.
func (m *remedySearch) choose(ctx context.Context, set []setting, mayUseLimit bool) (Bounds, bool) {
	yours := m.result.Bounds
	if limit, ok := m.result.Limit(set[0].Bound); ok && mayUseLimit && len(set) == 1 && m.result.Verdict == Unsafe {
		return yours.With(set[0].Bound, limit), true
	}
	b := m.lock.utmost(yours, set)
	if m.isBlocked(ctx, b) {
		return b, false
	}
	var dimensions []Dimension
	for _, s := range set {
		if s.Bound != "" {
			dimensions = append(dimensions, s.Bound)
		}
	}
	// If two faults add up, the first would otherwise take all the room.
	if len(dimensions) > 1 {
		b = m.relax(ctx, b, dimensions...)
	}
	for _, d := range dimensions {
		b = m.relax(ctx, b, d)
	}
	// One change may have needed more beside another as it then was: a downtime follows the TTL.
	for _, d := range dimensions[:max(len(dimensions)-1, 0)] {
		b = m.relax(ctx, b, d)
	}
	return b, true
}

// relax moves some dimensions of bounds back toward the team's values, together and as far as the obstacles allow.
func (m *remedySearch) relax(ctx context.Context, mild Bounds, dimensions ...Dimension) Bounds {
	at := func(share float64) Bounds {
		b := mild
		for _, d := range dimensions {
			least := 0.0
			if d == TTL {
				least = leases.Granted(m.result.Topology).Unit.Seconds()
			}
			b = b.With(d, between(m.result.Bounds.Get(d), mild.Get(d), share, least))
		}
		return b
	}
	enough := 0.0
	for _, blocks := range m.obstacles {
		if !blocks(ctx, at(enough)) {
			continue
		}
		tooLittle := enough
		enough = 1
		for range halvings {
			if middle := (tooLittle + enough) / 2; blocks(ctx, at(middle)) {
				tooLittle = middle
			} else {
				enough = middle
			}
		}
	}
	if m.isBlocked(ctx, at(enough)) { // a milder value can be worse, as a longer TTL is after a crash
		return mild
	}
	return at(enough)
}

// RemedyTables returns the changes as they are shown: one table of all single changes, or one for each set.
func (r *Result) RemedyTables() [][]Change {
	var tables [][]Change
	for _, remedy := range r.Remedies {
		if len(remedy.Changes) == 1 && len(tables) > 0 {
			tables[0] = append(tables[0], remedy.Changes...)
		} else {
			tables = append(tables, slices.Clone(remedy.Changes))
		}
	}
	return tables
}

// RemedyHeading introduces one of the tables. Without a table, it says what was tried, if anything.
func (r *Result) RemedyHeading(table int) string {
	switch {
	case !r.hasSoughtRemedies:
		return ""
	case len(r.Remedies) == 0:
		return fmt.Sprintf("No set of up to %d changes was found to be enough", maxChanges)
	case len(r.Remedies[0].Changes) == 1 && r.untried != "":
		return "Any one of these changes removes the harm that was found"
	case len(r.Remedies[0].Changes) == 1:
		return "Any one of these changes is enough"
	case table == 0:
		return fmt.Sprintf("It takes %d changes together", len(r.Remedies[0].Changes))
	}
	return "Or these together"
}
