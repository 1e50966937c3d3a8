// Package baselinev1 migrates the entries of a baseline with the schema v1. Only the readers of files use it.
//
// An entry of v1 may be older than the rule or the plan that now reports its finding, so it accepts more than it
// spells out. It keeps its schema, also inside a newer file, until an update replaces it with the exact entries for
// what it accepts.
package baselinev1

import (
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/core/cluster"
)

// Schema names the format.
const Schema = "holdfast/baseline/v1"

// Migrate migrates in place the entries of v1 in a baseline with the given schema.
func Migrate(schema string, entries []judge.Finding) {
	for i, e := range entries {
		isExact := e.Defect != (judge.AcceptedDefect{}) || e.Kind == string(checker.Unknown)
		if e.Schema == Schema || schema == Schema && !isExact {
			entries[i].Schema = Schema
			entries[i].Migration = entry{scenario: e.Scenario, check: e.Check, kind: e.Kind, cause: e.Cause}
		}
	}
}

// NewerRuns returns the runs that a baseline with the given schema could not know, even if it has no entry. When v1 was
// written, no run gave a quorum lock several threads, or cut off a release or a waiter on another store than Redis.
// No fault hit a single request to such a store. And a directed plan did not count if it also showed a known bug.
func NewerRuns(schema string) []judge.NewerRuns {
	if schema != Schema {
		return nil
	}
	all := []judge.NewerRuns{
		{Scenario: "quorum-threads"}, {Scenario: "thread of a quorum lock"},
		{Scenario: judge.ReleaseCutOffScenario}, {Scenario: "waiter-cut-off"}, {Scenario: judge.BesideKnownSuffix},
	}
	for _, store := range []cluster.Topology{cluster.Etcd, cluster.Postgres} {
		for _, plan := range []string{
			judge.RequestPrefix(store), judge.DrawnPlan, "a renewal during a release", "a release during a renewal",
			"a release that is sent twice", "that arrives while another has the lock",
		} {
			all = append(all, judge.NewerRuns{Scenario: plan, Topology: store})
		}
	}
	return all
}

// entry is an entry of v1 without its lock.
type entry struct{ scenario, check, kind, cause string }

// Accepts implements [judge.Migration].
func (e entry) Accepts(f judge.Finding) bool {
	return slices.ContainsFunc(table, func(accepts func(entry, judge.Finding) bool) bool { return accepts(e, f) })
}

// table has what an entry accepts besides the finding that it names.
var table = []func(entry, judge.Finding) bool{
	entry.inDirectedPlan, entry.asEffect, entry.asNewerCause, entry.asAnyCause, entry.asNewerKind,
}

// inDirectedPlan accepts a lock's violation in the directed plans, which may be newer than the entry.
func (e entry) inDirectedPlan(f judge.Finding) bool {
	return strings.HasSuffix(f.Scenario, judge.DirectedSuffix) && f.Check == e.check && f.Kind == e.kind
}

// asEffect accepts what may follow from a violation in go test, which wrote only the first violation of a run.
func (e entry) asEffect(f judge.Finding) bool {
	isViolation := e.kind != string(checker.Pass) && f.Kind != string(checker.Pass) && f.Kind != string(checker.Unknown)
	if f.Lock != judge.UnnamedLock || f.Scenario != e.scenario || !isViolation {
		return false
	}
	severity := func(check, kind string) checks.Severity { return judge.SeverityOf(check, checker.Found{Kind: kind}) }
	isRelated := f.Check == e.check || checks.LeadsTo(checks.Name(e.check, e.kind), checks.Name(f.Check, f.Kind))
	return isRelated && severity(e.check, e.kind).AtLeast(severity(f.Check, f.Kind))
}

// newerCauses has the causes that were split off from a cause of an application's finding.
var newerCauses = map[string][]string{
	"interrupted":      {"claim-ignored", "job-lost", "queued-before-commit"},
	"marker-expired":   {"paused-holder"},
	"never-recovers":   {"never-expires"},
	"no-common-lock":   {"claim-ignored"},
	"race":             {"claim-ignored", "queued-before-commit"},
	"work-interrupted": {"job-lost", "queued-before-commit"},
	"write-resent":     {"job-lost"},
}

func (e entry) asNewerCause(f judge.Finding) bool {
	return f.Scenario == e.scenario && f.Check == e.check && slices.Contains(newerCauses[e.cause], f.Cause)
}

// lacksCause reports whether the entry is for an application, and older than causes.
func (e entry) lacksCause() bool { return e.check == judge.InvariantCheck && e.cause == "" }

// asAnyCause accepts every cause of the entry's kind. A search reported each kind once, under the first fault that
// showed it, and took unexplained damage for a known race. So the entry also stands for the other faults.
func (e entry) asAnyCause(f judge.Finding) bool {
	const noFault = judge.SearchPrefix + "no-fault"
	isSameKind := f.Kind == e.kind || slices.Contains(races, e.kind) && slices.Contains(unexplained, f.Kind)
	return e.lacksCause() && f.Check == e.check && isSameKind && (f.Scenario == noFault) == (e.scenario == noFault)
}

var (
	races = []string{"race", "write-after-release", "write-without-lock"}
	// unexplained are the kinds of a broken invariant that no rule about a lock explains.
	unexplained = []string{"interrupted", "race"}
	// damagingBugs are the kinds of the bugs that break an invariant.
	damagingBugs = slices.Concat(unexplained, []string{
		"deadlock", "foreign-extension", "foreign-release", "lease-revived", "loss-ignored", "renewal-fails",
		"renewal-stops", "work-outlasts-lease", "write-after-release", "write-without-lock",
	})
)

// newerKinds has the kinds that a finding of some kind may have today. Few locks in rows were recognized, so their
// bugs were unexplained. And no experiment tested a kind, which may now be ruled out and leave the damage unexplained.
var newerKinds = map[string][]string{
	"interrupted": damagingBugs,
	"race":        damagingBugs,

	"clock-ahead":          unexplained,
	"delayed-holder":       append([]string{"renewal-stops"}, unexplained...),
	"failover":             unexplained,
	"foreign-release":      unexplained,
	"lock-connection-lost": unexplained,
	"loss-ignored":         unexplained,
	"marker-expired": append([]string{"foreign-extension", "lease-revived", "paused-holder", "renewal-stops"},
		unexplained...),
	"never-recovers":      {"never-expires"},
	"paused-holder":       append([]string{"foreign-extension", "lease-revived"}, unexplained...),
	"renewal-stops":       unexplained,
	"slow-call":           unexplained,
	"work-outlasts-lease": append([]string{"deadlock"}, unexplained...),
	"write-without-lock":  {"interrupted"},
}

func (e entry) asNewerKind(f judge.Finding) bool {
	isSamePlace := f.Scenario == e.scenario && f.Check == e.check
	return e.lacksCause() && isSamePlace && slices.Contains(newerKinds[e.kind], f.Kind)
}
