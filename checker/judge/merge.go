package judge

import (
	"errors"
	"fmt"
	"maps"
	"slices"
)

// ErrAnotherRun is the error for a result left by a different gate run.
var ErrAnotherRun = errors.New("a result of another gate run")

// Merge joins shards into the report that a single run would have produced. If a shard was
// retried, each case counts with its worst result, so that a retry cannot hide a failure.
func Merge(shards []*Report) (*Report, error) {
	if len(shards) == 0 {
		return nil, errors.New("there is nothing to merge")
	}
	first := shards[0]
	out := &Report{Suite: first.Suite, Baseline: first.Baseline, Shards: Shards{Of: first.Shards.Of}, RunID: first.RunID, FailOn: first.FailOn, Mode: first.Mode}
	out.LockFailOn, out.Sources = first.LockFailOn, first.Sources
	// Any result replaces a case that did not reach one.
	order := []Status{CaseSkipped, CaseError, CaseUnknown, CasePassed, CaseKnown, CaseFailed}
	cases := map[[2]int]Case{}
	for i, shard := range shards {
		if err := mergeable(first, shard); err != nil {
			return nil, fmt.Errorf("document %d does not belong to the first: %w", i+1, err)
		}
		out.Interrupted = out.Interrupted || shard.Interrupted
		out.Shards.Have = append(out.Shards.Have, shard.Shards.Have...)
		for _, c := range shard.Cases {
			out.evaluate(&c)
			key := [2]int{c.Index, c.Part}
			if old, ok := cases[key]; !ok || slices.Index(order, c.Status) > slices.Index(order, old.Status) {
				cases[key] = c
			}
		}
	}
	out.Cases = slices.Collect(maps.Values(cases))
	slices.Sort(out.Shards.Have)
	out.Shards.Have = slices.Compact(out.Shards.Have)
	if out.Incomplete = len(out.Shards.Missing()) > 0; !out.Incomplete {
		out.Shards, out.Sources = Shards{Of: 1, Have: []int{1}}, ""
		if out.planned() != out.Suite.Runs {
			return nil, fmt.Errorf("all shards are present, but have only %d of %d runs", out.planned(), out.Suite.Runs)
		}
	}
	out.Evaluate()
	return out, nil
}

func mergeable(a, b *Report) error {
	switch {
	case a.RunID != b.RunID:
		return fmt.Errorf("%w: it is from %s, the first is from %s", ErrAnotherRun, RunName(b.RunID), RunName(a.RunID))
	case a.Mode == ModeRandom && a.Suite.Fingerprint != b.Suite.Fingerprint:
		return errors.New("it is from another suite or command: all shards need the same scenario and flags")
	case a.Suite.Fingerprint != b.Suite.Fingerprint || a.Suite.Runs != b.Suite.Runs || a.Mode != b.Mode:
		return errors.New("it is from another suite, another version of its scenarios, " +
			"or a search with other options, such as --quick")
	case a.Shards.Of != b.Shards.Of:
		return fmt.Errorf("it is one of %d shards, the first is one of %d", b.Shards.Of, a.Shards.Of)
	case (a.Baseline == nil) != (b.Baseline == nil) || !slices.Equal(a.accepted(), b.accepted()):
		return errors.New("it was compared with another baseline")
	case a.FailOn != b.FailOn || !maps.Equal(a.LockFailOn, b.LockFailOn):
		return errors.New("it was run with another --fail-on")
	case a.Sources != b.Sources:
		return fmt.Errorf("%w: it has tested other code, or comes from another build of this program", ErrAnotherRun)
	}
	return nil
}

// RunName describes a run ID in an error message.
func RunName(id string) string {
	if id == "" {
		return "a run without an ID"
	}
	quoted := fmt.Sprintf("%q", id)
	return "the run " + quoted[1:len(quoted)-1]
}
