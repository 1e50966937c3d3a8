package archive

import (
	"slices"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/core/lists"
)

// Topic is something that a run shows, and for which a random test keeps a few runs.
type Topic struct {
	Kind TopicKind `json:"kind"`
	Name string    `json:"name,omitempty"`
}

// TopicKind decides which runs are kept for a topic.
type TopicKind int

// The kinds of topics.
const (
	// OfCause is a cause of violations.
	OfCause TopicKind = iota
	// OfWitness is a history that is not linearizable. The one with the fewest calls is kept.
	OfWitness
	OfOther
)

// TopicsOf returns the causes of a job's run, and what kept it from a verdict. With hasFindings, each kind of violation
// is a topic too, as the baseline and the threshold of a suite need.
func TopicsOf(j Job, run judge.Run, hasFindings bool) (topics []Topic) {
	add := func(kind TopicKind, name string) {
		if HasFailed(run) { // it is dropped when the command is resumed, so it must not displace another
			kind, name = OfOther, "failed "+name
		}
		topics = lists.AppendNew(topics, Topic{kind, name})
	}
	for _, cause := range judge.IncidentsOf(run) {
		add(OfCause, cause.ID())
		if j.Within.IsHarmedBy(cause) { // the first runs of a cause may lack the harm that fails the test
			add(OfCause, cause.ID()+" with harm")
		}
	}
	if run.Error != "" || run.Refusal != "" {
		add(OfOther, "error")
	}
	for _, c := range run.Checks {
		if c.Applies && (c.Verdict == checker.Unknown || c.Verdict == checker.Error) {
			add(OfOther, c.Name+" "+string(c.Verdict))
		}
		if c.Name == checks.Linearizability && c.Verdict == checker.Violation {
			add(OfWitness, "")
		}
		for _, v := range c.Violations {
			if hasFindings {
				add(OfOther, checks.Name(c.Name, v.Kind)+" "+string(v.Severity)+" "+v.Exemption)
			}
		}
	}
	return topics
}

// HasFailed reports whether a run has ended with an error that may not occur again.
func HasFailed(run judge.Run) bool { return run.Error != "" && run.Refusal == "" }

// Kept describes the runs that a random test has kept so far. A run that cannot add to them needs no files.
type Kept struct {
	HasFindings bool `json:"has_findings,omitempty"`
	// Settled has the topics whose examples the next run cannot displace.
	Settled []Topic `json:"settled,omitempty"`
	// WitnessCalls is the number of calls in the witness, or 0 if there is none.
	WitnessCalls int `json:"witness_calls,omitempty"`
}

// MayKeep reports whether the test may keep a job's run.
func (k *Kept) MayKeep(j Job, run judge.Run) bool {
	return slices.ContainsFunc(TopicsOf(j, run, k.HasFindings), func(t Topic) bool {
		if t.Kind == OfWitness {
			return k.WitnessCalls == 0 || run.Ops <= k.WitnessCalls
		}
		return !slices.Contains(k.Settled, t)
	})
}
