package judge

import (
	"cmp"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/checker/checks"
)

// ReportSchema names the JSON format of a [Report].
const ReportSchema = "holdfast/gate/v1"

// ApplicationSuite is the name of the suite in the report on an application.
const ApplicationSuite = "test"

// Suite identifies the suite of a report.
type Suite struct {
	Name string `json:"name"`
	// File is the path of a suite that is not built in.
	File string `json:"file,omitempty"`
	// Fingerprint covers the whole plan. Shards can be merged only if it is equal.
	Fingerprint string `json:"fingerprint"`
	// Runs is the number of planned cases over all shards. A fault search counts as one.
	Runs int `json:"runs"`
}

// Shards says which parts of the suite a report covers.
type Shards struct {
	Of   int   `json:"of"`
	Have []int `json:"have"` // counted from 1, in order
}

// Missing returns the shards that the report does not cover.
func (s Shards) Missing() []int {
	var out []int
	for i := 1; i <= s.Of; i++ {
		if !slices.Contains(s.Have, i) {
			out = append(out, i)
		}
	}
	return out
}

// BaselineSchema names the format of a baseline.
const BaselineSchema = "holdfast/baseline/v2"

// Baseline holds the accepted findings.
type Baseline struct {
	// Schema is set when a report is written.
	Schema   string    `json:"schema"`
	File     string    `json:"file"`
	Findings []Finding `json:"findings"`
	// Newer has the runs that the file could not know.
	Newer []NewerRuns `json:"newer_runs,omitempty"`
}

// SuiteFinding is a finding with the runs that show it.
type SuiteFinding struct {
	Finding
	Severity checks.Severity `json:"severity,omitempty"`
	// Known is true if the baseline accepts the finding, and Tolerated if it is below the
	// threshold or waived. Any other finding fails the suite.
	Known     bool `json:"known"`
	Tolerated bool `json:"tolerated,omitempty"`
	// Expected is what the scenario expects of the check.
	Expected string `json:"expected"`
	// Sentence describes the violation in the case Index, which Repeat reproduces.
	Sentence string `json:"sentence"`
	// Runs is how many runs show the finding, out Of those of this lock and scenario.
	Runs   int    `json:"runs"`
	Of     int    `json:"of"`
	Index  int    `json:"index"`
	Repeat string `json:"repeat"`
}

// Report is the result of a suite, or of some of its shards.
type Report struct {
	Schema string `json:"schema"`
	Suite  Suite  `json:"suite"`
	Shards Shards `json:"shards"`
	// RunID is shared by all shards of one execution of a gate.
	RunID string `json:"run_id,omitempty"`
	// Sources is a hash of the code that a shard without a RunID has tested.
	Sources string `json:"sources,omitempty"`
	// FailOn is the least severity that fails the suite; empty means that every finding does.
	FailOn checks.Severity `json:"fail_on,omitempty"`
	// LockFailOn replaces FailOn for the locks that have their own threshold.
	LockFailOn map[string]checks.Severity `json:"lock_fail_on,omitempty"`
	Mode       Mode                       `json:"mode,omitempty"`
	// ExitCode is the exit code of the command that made the report.
	ExitCode int `json:"exit_code"`
	// Incomplete is true if shards were merged and some are missing.
	Incomplete bool `json:"incomplete,omitempty"`
	// Interrupted is true if the command was canceled.
	Interrupted bool           `json:"interrupted,omitempty"`
	Counts      map[Status]int `json:"counts"`
	// Defects has one entry per cause, bugs first.
	Defects []Defect `json:"defects,omitempty"`
	// Accepted has the defects that this execution has added to the baseline, as they were when they failed it.
	Accepted []Defect `json:"-"`
	// NotTested lists what the suite could not test or left out.
	NotTested []Gap `json:"not_tested,omitempty"`
	// Findings has one entry per baseline identity, new ones first.
	Findings []SuiteFinding `json:"findings"`
	// Vanished are baseline entries that no run showed although all of their runs were conclusive.
	Vanished []Finding `json:"vanished"`
	// Untested are baseline entries about which the runs say nothing.
	Untested []Finding `json:"untested"`
	Baseline *Baseline `json:"baseline,omitempty"`
	Cases    []Case    `json:"cases"`

	// unacceptedSites has the result of [Report.newSites] for each entry of the baseline.
	unacceptedSites map[Finding]Set
}

// Evaluate fills in everything that follows from the cases, the threshold and the baseline.
func (r *Report) Evaluate() {
	r.Schema = ReportSchema
	slices.SortFunc(r.Cases, CompareCases)
	r.Counts = map[Status]int{CaseFailed: 0, CaseError: 0, CaseUnknown: 0, CaseSkipped: 0, CaseKnown: 0, CasePassed: 0}
	r.findNewSites()
	rated := make([][]rating, len(r.Cases))
	var defects []Defect
	for i := range r.Cases {
		c := &r.Cases[i]
		rated[i] = r.evaluate(c)
		r.Counts[c.Status]++
		if c.Status != CaseFailed {
			c.Picture = nil
		}
		defects = append(defects, defectsOf(c, rated[i])...)
	}
	r.Defects = mergeDefects(defects)
	r.collectFindings(rated)
	r.collectGaps(defects)
	r.compareBaseline(slices.Concat(rated...))
	r.ExitCode = r.tally().ExitCode()
}

// Adopt evaluates the report with an updated baseline, and adds the defects that no longer fail it to Accepted.
func (r *Report) Adopt(updated *Baseline) {
	before := r.Defects
	r.Baseline = updated
	r.Evaluate()
	for _, d := range before {
		stillFails := slices.ContainsFunc(r.Defects, func(o Defect) bool { return o.State == New && d.IsLike(o) })
		if d.State == New && !stillFails {
			r.Accepted = append(r.Accepted, d)
		}
	}
}

// CompareCases orders cases as the suite does.
func CompareCases(a, b Case) int {
	return cmp.Or(cmp.Compare(a.Index, b.Index), cmp.Compare(a.Part, b.Part))
}

// Case returns the case that shows a defect.
func (r *Report) Case(d Defect) *Case {
	i, _ := slices.BinarySearchFunc(r.Cases, Case{Index: d.Index, Part: d.Part}, CompareCases)
	return &r.Cases[i]
}

func (r *Report) accepted() []Finding {
	if r.Baseline == nil {
		return nil
	}
	return r.Baseline.Findings
}

// planned counts the cases that the suite's plan has.
func (r *Report) planned() int {
	n := 0
	for i := range r.Cases {
		if r.Cases[i].Part == 0 {
			n++
		}
	}
	return n
}

// runsByScenario counts the executed runs of each lock and scenario.
func (r *Report) runsByScenario() map[[2]string]int {
	runs := map[[2]string]int{}
	for i := range r.Cases {
		if c := &r.Cases[i]; c.Run != nil {
			runs[[2]string{c.Lock, c.Scenario}]++
		}
	}
	return runs
}

// collectFindings merges the findings of the cases by identity.
func (r *Report) collectFindings(rated [][]rating) {
	r.Findings = []SuiteFinding{}
	index, runs, worst := map[Finding]int{}, r.runsByScenario(), map[Finding]rating{}
	for i, c := range r.Cases {
		for _, f := range rated[i] {
			n, seen := index[f.Finding]
			if !seen {
				n, r.Findings = len(r.Findings), append(r.Findings, SuiteFinding{})
				index[f.Finding] = n
			}
			if w := worst[f.Finding]; !seen || cmp.Or(f.State.compare(w.State), f.Severity.Compare(w.Severity)) < 0 {
				worst[f.Finding] = f
				r.Findings[n] = SuiteFinding{
					Finding: f.Finding, Severity: f.Severity, Known: f.State == Known, Tolerated: f.State == Tolerated,
					Expected: expectedOf(*c.Run, f.Check), Sentence: Sentence(f.Violation), Runs: r.Findings[n].Runs, Index: c.Index, Repeat: c.Repeat,
				}
			}
		}
		for _, f := range c.Findings {
			r.Findings[index[f]].Runs++
		}
	}
	slices.SortFunc(r.Findings, func(a, b SuiteFinding) int {
		return cmp.Or(worst[a.Finding].State.compare(worst[b.Finding].State), cmp.Compare(a.Lock, b.Lock), cmp.Compare(a.Scenario, b.Scenario),
			cmp.Compare(checks.Of(a.Check).Gravity, checks.Of(b.Check).Gravity), CompareFindings(a.Finding, b.Finding))
	})
	for i := range r.Findings {
		f := &r.Findings[i]
		f.Of = runs[[2]string{f.Lock, f.Scenario}]
		if k := slices.IndexFunc(r.accepted(), worst[f.Finding].matches); k >= 0 {
			f.Note = r.accepted()[k].Note
		}
	}
}

// Acceptable returns the entries that a baseline needs for the report to pass.
func (r *Report) Acceptable() []Finding {
	var out []Finding
	if r.acceptsDefects() {
		out = r.newDefects()
	}
	isCovered := map[Finding]bool{}
	for i := range r.Cases {
		for _, f := range r.rate(&r.Cases[i]) {
			if slices.ContainsFunc(out, f.matches) {
				isCovered[f.Finding] = true
			}
			if r.Cases[i].IsAdded() && f.State == New { // no defect accepts it, and such cases come last
				isCovered[f.Finding] = false
			}
		}
	}
	for _, f := range r.Findings {
		if !f.Known && !f.Tolerated && !isCovered[f.id()] && f.Check != MarginCheck && f.Check != ToleranceCheck {
			out = append(out, f.Finding)
		}
	}
	for _, g := range r.NotTested {
		if f, ok := r.acceptable(g); ok && g.State == New {
			out = append(out, f)
		}
	}
	out = append(out, r.changedTolerances()...)
	for i := range out {
		out[i].Nodes = r.chosenNodes(out[i].Lock)
	}
	return out
}

// chosenNodes returns [Case.Nodes] for a lock.
func (r *Report) chosenNodes(lock string) int {
	if i := slices.IndexFunc(r.Cases, func(c Case) bool { return c.Lock == lock && c.Nodes > 0 }); i >= 0 {
		return r.Cases[i].Nodes
	}
	return 0
}

// Narrowed returns the entries that replace an entry of the baseline. An entry that is migrated, or that lacks the
// key of its findings, is replaced by one for each finding that it has accepted, unless runs that were not made may
// show further ones.
func (r *Report) Narrowed(entry Finding) (entries []Finding) {
	for _, f := range r.Findings {
		if entry.accepts(f.Finding) {
			f.Note = entry.Note
			entries = append(entries, f.Finding)
		}
	}
	unfinished := len(r.Shards.Missing()) + r.Counts[CaseSkipped] + r.Counts[CaseUnknown] + r.Counts[CaseError]
	isPartial := unfinished > 0 || slices.ContainsFunc(r.Cases, func(c Case) bool {
		return c.isPartialSearch() || c.Coverage != nil && !c.Coverage.isExhaustive()
	})
	lacksKey := entry.Key == "" && slices.ContainsFunc(entries, func(f Finding) bool { return f.Key != "" })
	if isExact := entry.Migration == nil && !lacksKey; isExact || len(entries) == 0 || isPartial {
		return []Finding{entry}
	}
	return entries
}

// isPartialSearch reports whether the case is a search of a lock that may have missed a finding.
func (c *Case) isPartialSearch() bool { return c.Calls != nil && c.Classes == 0 || c.Varies }

// compareBaseline finds the baseline entries that no run showed. An entry has vanished only
// if every run that could show it was conclusive, in every shard.
func (r *Report) compareBaseline(rated []rating) {
	r.Vanished, r.Untested = []Finding{}, []Finding{}
	if r.Mode == ModeRandom { // random runs need not show a known bug
		return
	}
	seen := r.measuredTolerances()
	for _, g := range r.NotTested {
		f, _ := g.Finding()
		seen = append(seen, f)
	}
	for _, c := range r.Cases {
		if c.Run != nil && c.Part == 0 && r.acceptsDefects() { // a suite file's entry may name an effect of a cause
			seen = append(seen, Findings(*c.Run)...)
		}
	}
	for _, f := range r.accepted() {
		switch {
		case slices.ContainsFunc(seen, f.accepts):
		case slices.ContainsFunc(rated, func(found rating) bool { return found.matches(f) }):
		case r.conclusive(f):
			r.Vanished = append(r.Vanished, f)
		default:
			r.Untested = append(r.Untested, f)
		}
	}
}

// conclusive reports whether a finding's scenario was run, and every run reached a verdict.
func (r *Report) conclusive(f Finding) bool {
	ran := false
	isDefect := f.Scenario == AnyScenario
	isOfOtherNodes := f.Nodes != 0 && f.Nodes != r.chosenNodes(f.Lock)
	if isDefect && !r.acceptsDefects() || isOfOtherNodes {
		return false
	}
	for i := range r.Cases {
		c := &r.Cases[i]
		isItsSearch := c.Scenario == SearchName && strings.HasPrefix(f.Scenario, SearchPrefix)
		canShow := isDefect && !c.IsAdded() || isItsSearch || c.Scenario == f.Scenario
		if c.Lock != f.Lock || !canShow {
			continue
		}
		ran = true
		// Nearly every suite has a run in which some check finds nothing to judge.
		hasGap := slices.ContainsFunc(r.Gaps(c), func(g Gap) bool {
			return !isDefect || g.State != Tolerated || c.Run == nil
		})
		if c.Status != CaseFailed && hasGap || c.isPartialSearch() || c.Coverage != nil && !c.Coverage.rulesOut(f) {
			return false
		}
	}
	return ran && len(r.Shards.Missing()) == 0
}
