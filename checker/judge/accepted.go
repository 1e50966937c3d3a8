package judge

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
)

// AnyScenario is the scenario of a baseline entry that accepts a defect.
const AnyScenario = "*"

// AcceptedDefect identifies a defect of a lock without the plans and source lines that showed it.
type AcceptedDefect struct {
	Severity checks.Severity `json:"severity"`
	// Title is the defect's title, which names its cause. Also has the titles that the report has merged into it.
	Title string `json:"title"`
	Also  Set    `json:"also,omitempty"`
	// Steps are the steps of the lock at which it may be. An entry without any accepts it at every step.
	Steps Set `json:"steps,omitempty"`
	// Triggers are the kinds of fault that showed it; see [Triggers].
	Triggers Set `json:"triggers"`
	// MinFaultTTLs, Calls and Sites limit the accepted [Extent]. One that is missing sets no limit.
	MinFaultTTLs float64 `json:"min_fault_ttls,omitempty"`
	Calls        Set     `json:"calls,omitempty"`
	Sites        Set     `json:"sites,omitempty"`
}

// CheckAcceptedDefect returns an error if the defect of a baseline's entry is incomplete or misspelled.
func CheckAcceptedDefect(f Finding) error {
	d := f.Defect
	switch {
	case d == AcceptedDefect{}:
		return nil
	case f.Scenario != AnyScenario:
		return fmt.Errorf("a defect needs the scenario %q", AnyScenario)
	case d.Title == "":
		return errors.New("its defect has no title")
	case !slices.Contains(checks.Severities(), d.Severity):
		return fmt.Errorf("its defect has the severity %q: use one of %q", d.Severity, checks.Severities())
	case d.Triggers == "":
		return fmt.Errorf("its defect has no triggers: use some of %q", allTriggers)
	case d.MinFaultTTLs < 0:
		return fmt.Errorf("its defect has a min_fault_ttls of %g: use a positive number", d.MinFaultTTLs)
	}
	for _, trigger := range d.Triggers.Items() {
		if !slices.Contains(allTriggers, trigger) {
			return fmt.Errorf("its defect has the trigger %q: use some of %q", trigger, allTriggers)
		}
	}
	for _, step := range d.Steps.Items() {
		if !slices.Contains(allSteps, step) {
			return fmt.Errorf("its defect has the step %q: use some of %q", step, allSteps)
		}
	}
	calls := slices.Sorted(maps.Values(lockCalls))
	for _, call := range d.Calls.Items() {
		if !slices.Contains(calls, call) {
			return fmt.Errorf("its defect has the call %q: use some of %q", call, calls)
		}
	}
	return nil
}

// Set is a sorted set of lines, and a list in JSON. It is a string because a [Finding] must be comparable.
type Set string

// Items returns the members of the set.
func (s Set) Items() []string {
	return strings.FieldsFunc(string(s), func(r rune) bool { return r == '\n' })
}

// With returns the set with further members.
func (s Set) With(items ...string) Set {
	all := append(s.Items(), items...)
	slices.Sort(all)
	return Set(strings.Join(slices.Compact(all), "\n"))
}

func (s Set) has(item string) bool { return slices.Contains(s.Items(), item) }

// MarshalJSON implements [json.Marshaler].
func (s Set) MarshalJSON() ([]byte, error) { return json.Marshal(s.Items()) }

// UnmarshalJSON implements [json.Unmarshaler].
func (s *Set) UnmarshalJSON(text []byte) error {
	var items []string
	err := json.Unmarshal(text, &items)
	*s = Set("").With(items...)
	return err
}

// defectTitle returns the title that a baseline has for a cause.
func defectTitle(cause Cause) string {
	if site := CrashSite(cause.result.Reason); cause.Check == checks.Conduct && site != "" {
		return cause.Title() + " in " + site
	}
	return cause.Title()
}

// occurrence returns the entry that accepts what one run shows of a cause, whatever its extent.
func occurrence(cause Cause, c *Case) Finding {
	d := AcceptedDefect{Severity: cause.Severity(), Title: defectTitle(cause), Triggers: Set("").With(c.Run.Triggers...)}
	d.Steps = StepsOf(cause.Found)
	switch {
	case c.Scenario == calmScenario:
		d.Triggers = triggerCalm
	case cause.Found.Exemption == untilExpiry:
		d.Triggers = cmp.Or(d.Triggers, triggerDelay) // the caller's own timeout
	}
	d.Triggers = cmp.Or(d.Triggers, triggerWorkload)
	return Finding{Lock: c.Run.Lock, Scenario: AnyScenario, Check: cause.Check, Kind: cause.Kind, Defect: d}
}

// symptomChecks see harm that any number of causes can do. The other checks name the code that is wrong.
var symptomChecks = []string{
	checks.Exclusion, checks.Updates, checks.Linearizability, checks.Lease, checks.Liveness, checks.Orphans,
}

func isSymptom(check, kind string) bool {
	return slices.Contains(symptomChecks, check) || kind == checker.NoButKept
}

// names reports whether an entry is about the defect of an occurrence.
func (f Finding) names(o Finding) bool {
	accepted, found := f.Defect, o.Defect
	if accepted.Title == "" || f.Lock != o.Lock || accepted.Severity != found.Severity || f.isApart(o) {
		return false
	}
	// Whether anybody runs into a key that is left until it expires depends on timing alone.
	leavesKey := f.Check == checks.Orphans || f.Kind == checker.NoButKept
	isEffect := leavesKey && found.Title == titleBlockedUntilExpiry
	hasTitle := func(title string) bool { return accepted.Title == title || accepted.Also.has(title) }
	// Stored baselines have a removed hold under the general title of its kind.
	isGeneral := found.Title == titleRemovedHold && hasTitle(checks.Describe(o.Check, o.Kind).Title)
	// The titles of one wrong command differ only in how much a run shows of it.
	isSameCommand := f.Check == checks.Ownership && f.Kind == o.Kind && accepted.Steps != "" && found.Steps != ""
	return hasTitle(found.Title) || isEffect || isGeneral || isSameCommand
}

// covers reports whether an entry is about the defect of an occurrence, and accepts its triggers.
func (f Finding) covers(o Finding) bool {
	accepted, found := f.Defect, o.Defect
	switch {
	case !f.names(o):
		return false
	case accepted.Triggers.has(triggerCalm) || found.Triggers == triggerCalm:
		return accepted.Triggers.has(triggerCalm)
	case accepted.Triggers.has(triggerWorkload) || found.Triggers == triggerWorkload:
		return accepted.Triggers.has(triggerWorkload)
	}
	namesCause := found.Severity == checks.Limit || !isSymptom(o.Check, o.Kind)
	return namesCause || slices.ContainsFunc(found.Triggers.Items(), accepted.Triggers.has)
}

// Widen returns the entry that accepts both f and o, and reports whether they are entries for one defect.
// It adds no limit that f lacks.
func (f Finding) Widen(o Finding) (Finding, bool) {
	d, other := &f.Defect, o.Defect
	if d.Title == "" || f.Lock != o.Lock || d.Title != other.Title || d.Severity != other.Severity || f.isApart(o) {
		return f, false
	}
	d.Also, d.Triggers = d.Also.With(other.Also.Items()...), d.Triggers.With(other.Triggers.Items()...)
	d.MinFaultTTLs = min(d.MinFaultTTLs, other.MinFaultTTLs)
	if d.Calls != "" {
		d.Calls = d.Calls.With(other.Calls.Items()...)
	}
	// A union would count a renamed site twice.
	if d.Sites != "" && len(other.Sites.Items()) > len(d.Sites.Items()) {
		d.Sites = other.Sites
	}
	return f, true
}

// entryOf returns the one entry that accepts all occurrences of a defect. A run with several kinds of fault adds
// them only if no simpler run explains it.
func entryOf(defect Defect) Finding {
	entry := defect.occurrences[0]
	d := &entry.Defect
	d.Triggers, d.Steps = "", defect.Steps
	simplestFirst := func(a, b Finding) int { return len(a.Defect.Triggers.Items()) - len(b.Defect.Triggers.Items()) }
	for _, o := range slices.SortedStableFunc(slices.Values(defect.occurrences), simplestFirst) {
		if o.Defect.Title != d.Title {
			d.Also = d.Also.With(o.Defect.Title)
		}
		if triggers := o.Defect.Triggers.Items(); len(triggers) == 1 || !slices.ContainsFunc(triggers, d.Triggers.has) {
			d.Triggers = d.Triggers.With(triggers...)
		}
	}
	return entry
}

// acceptsDefects reports whether new entries of the baseline are defects, instead of findings in scenarios.
func (r *Report) acceptsDefects() bool { return r.Mode == ModeAuto && !r.OnApplication() }

// newDefects returns an entry for each defect that fails the report.
func (r *Report) newDefects() (entries []Finding) {
	var all []Defect
	for i := range r.Cases {
		if c := &r.Cases[i]; !c.IsAdded() { // its findings are accepted by their scenario
			all = append(all, r.DefectsOf(c)...)
		}
	}
	for _, d := range mergeDefects(all) {
		if d.State == New && len(d.occurrences) > 0 {
			entries = append(entries, r.bounded(entryOf(d)))
		}
	}
	return entries
}
