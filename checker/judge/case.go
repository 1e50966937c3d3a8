package judge

import (
	"slices"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/core/family"
)

// Status is the result of one case of a suite.
type Status string

// The statuses, worst first.
const (
	CaseFailed  Status = "failed"  // a finding that reaches the threshold and is not in the baseline
	CaseError   Status = "error"   // the run itself failed
	CaseUnknown Status = "unknown" // a check was inconclusive
	CaseSkipped Status = "skipped" // not run
	CaseKnown   Status = "known"   // only what the baseline accepts
	CasePassed  Status = "passed"  // as expected, or only findings below the threshold
)

// Case is one planned run of a suite and its result.
type Case struct {
	// Index is the position in the whole suite, counted from 0 over all shards. A fault search
	// has one index: its Part 0 stands for the search, and each further Part is a run that it found.
	Index    int    `json:"index"`
	Part     int    `json:"part,omitempty"`
	Scenario string `json:"scenario"`
	Lock     string `json:"lock"`
	World    string `json:"world"`
	Topology string `json:"topology,omitempty"`
	Seed     uint64 `json:"seed"`
	TTLNanos int64  `json:"ttl_ns,omitempty"`
	// Nodes is the number of nodes that was chosen for a quorum lock, if any.
	Nodes int `json:"nodes,omitempty"`
	// TimeLimitNanos is the length of a run with a random nemesis, and 0 for any other run.
	TimeLimitNanos int64  `json:"time_limit_ns,omitempty"`
	Status         Status `json:"status"`
	// Reason is why the case was not run, or why a random test was not finished.
	Reason string `json:"reason,omitempty"`
	// File is the path of a scenario that is not built in.
	File string `json:"file,omitempty"`
	// LockFile is the path of the file of a lock in another language.
	LockFile string `json:"lock_file,omitempty"`
	// Added is set if a suite file has added the case to the automatic suite.
	Added Addition `json:"added,omitzero"`
	// Findings are the unexpected results, whether or not they fail the case.
	Findings []Finding `json:"findings,omitempty"`
	// Searched is the number of runs of a fault search.
	Searched int `json:"searched,omitempty"`
	// Classes is the number of its classes of plans if it has run all of them.
	Classes int `json:"classes,omitempty"`
	// Omitted describes what the suite leaves out for this lock.
	Omitted []string `json:"omitted,omitempty"`
	// OmittedCodes has the code of each, if the case is an application's search.
	OmittedCodes []Reason `json:"omitted_codes,omitempty"`
	// Coverage is set for the search of an application.
	Coverage *Coverage `json:"coverage,omitempty"`
	// Evidence is set for the search of an application that has no verdict, or whose one plan has passed.
	Evidence *ShownRun `json:"evidence,omitempty"`
	// Calls is set for the search of a lock.
	Calls *Calls `json:"calls,omitempty"`
	// Varies is true if the search has seen a run of the lock differ from its replay.
	Varies bool `json:"varies,omitempty"`
	// Extents is set if Run is a shrunk plan's. It describes the plan as it was found, because shrinking also
	// shortens faults, and which plan is shrunk depends on timing.
	Extents []Extent `json:"extents,omitempty"`
	// Picture is the timeline of a failed case. It is stored here because merging shards has
	// no access to their histories.
	Picture []string `json:"picture,omitempty"`
	// Within is set if the faults of a random test have stayed within bounds.
	Within Within `json:"within,omitzero"`
	// Totals is set in Part 0 of a random test, whose Run is the first. Each further Part is a run that was kept.
	Totals *Totals `json:"totals,omitempty"`
	// Families are the families of faults that such a test must try.
	Families []family.Family `json:"families,omitempty"`
	// Shrunk has an entry for each cause that this case is the first random run of its lock to show.
	Shrunk []Shrunk `json:"shrunk,omitempty"`
	// Margin is set if the case has tested a margin. Its findings then come from there, and not from Run.
	Margin *Margin `json:"margin,omitempty"`
	// Repeat is the command that runs this case.
	Repeat string `json:"repeat"`
	// Run is nil if the case was not run.
	Run *Run `json:"run,omitempty"`
}

// Addition describes a case that a suite file adds to the automatic suite. It is judged as in a gate of that file.
type Addition struct {
	File string `json:"file"`
	// FailOn replaces the thresholds of the report. It is empty unless the user has chosen one.
	FailOn checks.Severity `json:"fail_on,omitempty"`
}

// IsAdded reports whether a suite file has added the case to the automatic suite.
func (c *Case) IsAdded() bool { return c.Added.File != "" }

// modeOf returns the mode in which a case is judged.
func (r *Report) modeOf(c *Case) Mode {
	if c.IsAdded() {
		return ModeGate
	}
	return r.Mode
}

// ShownRun is what a report shows of an application's run that has no finding.
type ShownRun struct {
	// Overview has a line for each topic, such as the locks that were taken. Like Schedule, it is empty for a pass.
	Overview []string       `json:"overview,omitempty"`
	Schedule []checker.Step `json:"schedule,omitempty"`
	// Report is the path of the run's page, if one was written.
	Report string `json:"report,omitempty"`
}

// Calls is what the search of a lock has seen its calls do.
type Calls struct {
	// Acquires, Extends and Releases count the calls that succeeded in its first run, which has no faults.
	Acquires int `json:"acquires"`
	Extends  int `json:"extends"`
	Releases int `json:"releases"`
	// States counts the pairs of a call and a state that were reached and judged.
	States int `json:"states"`
}

// Mode selects how a [Report] counts findings.
type Mode string

// The modes. All but ModeGate have one finding per cause, not per violated check.
const (
	ModeGate      Mode = ""          // a gate of a suite file
	ModeAuto      Mode = "auto"      // the automatic suite, in a gate or in go test
	ModeScenarios Mode = "scenarios" // like ModeAuto, for scenarios that the user has named in go test
	ModeExplore   Mode = "explore"   // a full fault search
	ModeRandom    Mode = "random"    // the command run, for a scenario with a random nemesis
)

// State is the effect of a finding on the suite's result.
type State string

// The states, worst first.
const (
	New       State = "new"       // it fails the suite
	Known     State = "known"     // the baseline accepts it
	Tolerated State = "tolerated" // it is below the threshold, or waived
)

func (s State) compare(t State) int {
	order := []State{New, Known, Tolerated}
	return slices.Index(order, s) - slices.Index(order, t)
}

// rating is a finding of one case with the violation behind it.
type rating struct {
	Finding
	Violation checker.Found
	Severity  checks.Severity
	State     State
	// occurrence and extent are set if the finding is a cause.
	occurrence Finding
	extent     Extent
	// spread is [Defect.Spread].
	spread string
	// isHarm is true for a cause that has done a harm within the bounds of its case.
	isHarm bool
	// former is set if the cause was split off from another or has a new title; see [Cause.former].
	former *rating
}

// rateCause returns the finding of a cause, without its state.
func (c *Case) rateCause(cause Cause) rating {
	of := func(cause Cause) rating {
		f := Finding{Lock: c.Run.Lock, Scenario: c.Run.Scenario, Check: cause.Check, Kind: cause.Kind}
		f.Cause, f.Key = cause.Found.Cause, cause.Found.Key
		return rating{Finding: f, Violation: cause.Found, Severity: cause.Severity(), occurrence: occurrence(cause, c)}
	}
	f := of(cause)
	f.extent = c.extent(cause)
	if cause.hiddenBy != nil {
		f.former = new(of(cause.hiddenBy.former()))
		return f
	}
	if cause.whole == nil && cause.Found.FormerTitle == "" {
		return f
	}
	f.former = new(of(cause.former()))
	switch {
	case cause.whole == nil:
		f.former.extent = f.extent
	case cause.whole.Kind == cause.Kind: // the extent of the whole cause had only the places of its own kind
		f.former.extent = Extent{Calls: f.extent.Calls, Sites: f.extent.Sites}
	}
	return f
}

// viewsFor returns the forms of a finding that an entry of a baseline may accept. An entry without steps goes on
// accepting all that was once part of its finding. Only the sites of that form count against it.
func (f rating) viewsFor(entry Finding) []rating {
	if f.former == nil || entry.Defect.Steps != "" {
		return []rating{f}
	}
	f.extent.Sites = ""
	return []rating{*f.former, f}
}

// matches reports whether an entry of a baseline stands for the finding, whatever its extent.
func (f rating) matches(entry Finding) bool {
	return slices.ContainsFunc(f.viewsFor(entry), func(view rating) bool {
		return entry.accepts(view.Finding) || entry.covers(view.occurrence)
	})
}

func (r *Report) countsCauses(c *Case) bool { return r.modeOf(c) != ModeGate && r.Mode != ModeRandom }

// rate returns the findings of a case with their severities and states.
func (r *Report) rate(c *Case) []rating {
	all := r.findingsOf(c)
	if c.Margin == nil {
		for i := range all {
			all[i].State, all[i].spread = r.state(c, all[i], all)
		}
	}
	return all
}

// findingsOf returns the findings of a case with their severities. Only a margin's have a state.
func (r *Report) findingsOf(c *Case) []rating {
	if _, excused := r.inapplicable(c); excused || c.Run == nil {
		return nil
	}
	if c.Margin != nil {
		return r.rateMargin(c)
	}
	if r.Mode == ModeRandom {
		return rateIncidents(c)
	}
	var all []rating
	for _, f := range Findings(*c.Run) {
		v := violationOf(*c.Run, f)
		all = append(all, rating{Finding: f, Violation: v, Severity: SeverityOf(f.Check, v)})
	}
	if causes := CausesByStep(*c.Run); r.countsCauses(c) && len(all) > 0 && len(causes) > 0 {
		all = nil
		for _, cause := range causes {
			all = append(all, c.rateCause(cause))
		}
	}
	return all
}

func (r *Report) state(c *Case, f rating, all []rating) (_ State, spread string) {
	waiver := InSuiteSearch
	if r.Mode == ModeExplore {
		waiver = InSearch
	}
	// If a run also has a finding that is the lock's fault, data loss on its servers is incidental.
	isSearched := c.Part > 0 && !c.IsRandom()
	isOwnFault := func(o rating) bool { return o.Severity != checks.Limit }
	waivable := isSearched || r.countsCauses(c) && slices.ContainsFunc(all, isOwnFault)
	isKnown, spread := r.compareWithBaseline(f)
	switch {
	case f.isHarm:
		return New, ""
	case !f.Severity.AtLeast(r.Threshold(c)), waivable && Waived(f.Violation, waiver):
		return Tolerated, ""
	case harmless(f.Violation):
		return Tolerated, ""
	case r.countsCauses(c) && f.Check == checks.Conduct && c.Scenario == calmScenario:
		return New, ""
	case isKnown:
		return Known, ""
	}
	return New, spread
}

// evaluate sets the status and the findings of a case. Accepted findings do not hide that the
// run failed or that another check was inconclusive.
func (r *Report) evaluate(c *Case) []rating {
	rated := r.rate(c)
	in := func(s State) bool { return slices.ContainsFunc(rated, func(f rating) bool { return f.State == s }) }
	c.Findings = nil
	for _, f := range rated {
		if f.former == nil || !Has(c.Findings, f.Finding) {
			c.Findings = append(c.Findings, f.Finding)
		}
	}
	gaps := r.Gaps(c)
	_, isRefused := r.refusalGap(c)
	switch {
	case c.Run == nil:
		c.Status = CaseSkipped
	case in(New):
		c.Status = CaseFailed
	case c.Run.failed() && !isRefused:
		c.Status = CaseError
	case slices.ContainsFunc(gaps, func(g Gap) bool { return g.State != Known }):
		c.Status = CaseUnknown
	case in(Known) || len(gaps) > 0:
		c.Status = CaseKnown
	default:
		c.Status = CasePassed
	}
	return rated
}
