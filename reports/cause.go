package reports

import (
	"slices"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
)

// Cause is one mistake that a run shows, with what followed from it.
type Cause struct {
	Check, Kind string
	Found       checker.Found
	// LedTo are the results that follow from it.
	LedTo []checker.Result
}

// Causes puts a run's violations together: causes first, and under each what may have
// followed from it. What the scenario expects is left out.
func Causes(r Run) []Cause {
	bad := slices.DeleteFunc(Violated(r.Checks), func(c checker.Result) bool { return Met(c, r.Expected) })
	slices.SortStableFunc(bad, func(a, b checker.Result) int { return checks.CausesFirst(kindPhrase(a), kindPhrase(b)) })
	var all []Cause
	for _, c := range bad {
		if i := slices.IndexFunc(all, func(x Cause) bool { return checks.LeadsTo(x.Name(), kindPhrase(c)) }); i >= 0 {
			all[i].LedTo = append(all[i].LedTo, c)
			continue
		}
		x := Cause{Check: c.Name, Kind: kindOf(c), Found: told(c)}
		if s := x.Found.Shown; s != nil && !checks.Predicts(x.Kind, s.Check) {
			// The experiment found another mistake than the one it was made for.
			x.Check, x.Kind, x.Found.Summary, x.Found.Calls = s.Check, s.Kind, s.Seen, nil
		}
		all = append(all, x)
	}
	if len(all) == 0 && r.Error == "" && len(r.Leaks) > 0 {
		all = append(all, Cause{Check: leakCheck, Kind: leakKind, Found: checker.Found{Kind: leakKind,
			Summary: "something of the lock still runs, although every lease was given back and every lock that has a Close method was closed."}})
	}
	return all
}

// told is the violation that stands for a result: the first of its gravest kind.
func told(c checker.Result) checker.Found {
	i := slices.IndexFunc(c.Violations, func(v checker.Found) bool { return v.Kind == kindOf(c) })
	if len(c.Violations) == 0 {
		return checker.Found{}
	}
	return c.Violations[max(i, 0)]
}

// Advice is what to do about it, or empty.
func (c Cause) Advice() string {
	known := checks.Advice(c.Check, c.Kind)
	switch {
	case c.Found.ClientClock:
		return checks.ClockAdvice
	case c.Found.Threads, known == "" && slices.ContainsFunc(c.LedTo, func(r checker.Result) bool { return told(r).Threads }):
		return checks.ThreadsAdvice
	}
	return known
}

// OfTheNode says whether a fault took the key away, and no command of the lock.
func (c Cause) OfTheNode() bool {
	return c.Check == checks.Lease && (c.Kind == checker.DataLost || c.Kind == checker.ExpiredEarly) && c.Found.Fault+c.Found.Earlier != ""
}

// Harm is that two held the lock, where it followed from the cause: "exclusion: broken".
func (c Cause) Harm() string {
	i := slices.IndexFunc(c.LedTo, func(r checker.Result) bool { return r.Name == checks.Exclusion })
	if i < 0 {
		return ""
	}
	return kindPhrase(c.LedTo[i])
}

// codeShown is how many of the calls that sent a command are told.
const codeShown = 3

func (c Cause) calls() []string { return c.Found.Calls[:min(len(c.Found.Calls), codeShown)] }

// Line of the lock's code that is to blame, or empty.
func (c Cause) Line() string {
	if len(c.Found.Calls) == 0 {
		return ""
	}
	return c.Found.Calls[0]
}

// Name is the cause in two words: "ownership: foreign-delete".
func (c Cause) Name() string {
	if c.Kind == c.Check {
		return c.Check
	}
	return c.Check + ": " + c.Kind
}
