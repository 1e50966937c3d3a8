package search

import (
	"slices"

	"github.com/holdfast-io/holdfast/internal/app/causes"
	"github.com/holdfast-io/holdfast/internal/app/finding"
)

// A baseline may be older than the rule that names a finding, and must keep accepting the finding.

// formerKinds returns the kinds that earlier releases may have given to a finding.
func (k *findings) formerKinds(f *finding.Finding) []causes.ID {
	var kinds []causes.ID
	if f.Kind() == causes.NeverExpires { // earlier releases recognized fewer locks
		kinds = append(kinds, causes.NeverRecovers)
	}
	if f.Message() == "" { // the other kinds were given only to broken invariants
		return kinds
	}
	kinds = slices.Concat(kinds, f.Refuted, causes.Lookup(f.Kind()).FormerKinds)
	if f.Kind() == causes.Race && k.learner.HasExpiringKeys() { // earlier releases mistook such keys for leases
		kinds = append(kinds, causes.WorkOutlastsLease)
	}
	if k.learner.HasClaims() && f.IsBug() { // earlier releases recognized few claims, and named no cause
		kinds = append(kinds, causes.Race, causes.Interrupted)
	}
	return kinds
}

// isAcceptedByKind reports whether the baseline accepts a finding with an entry that names no cause. Such an entry
// stands for all causes of its kind.
func (k *findings) isAcceptedByKind(f *finding.Finding) bool {
	entry := f.Entry()
	entry.Kind, entry.Cause = string(k.acceptedKind(f)), ""
	return entry.Kind != "" && k.accepted(entry)
}

// acceptedKind returns the kind under which the baseline accepts a finding, or "". A former kind does not
// count if another finding of this search has that kind.
func (k *findings) acceptedKind(f *finding.Finding) causes.ID {
	if k.accepted == nil {
		return ""
	}
	entry := f.Entry()
	if k.accepted(entry) {
		return f.Kind()
	}
	if kind := k.kindOfCause(f); kind != "" {
		return kind
	}
	for _, kind := range k.formerKinds(f) {
		entry.Kind = string(kind)
		isTaken := slices.ContainsFunc(k.list, func(other *finding.Finding) bool { return other.Kind() == kind })
		if k.accepted(entry) && !isTaken {
			return kind
		}
	}
	return ""
}

// kindOfCause returns the kind of the baseline's entry that names a finding's fault and cause, or "". One cause can
// have several kinds, because a run with fewer workers may show it only as a closer description of a vague finding.
func (k *findings) kindOfCause(f *finding.Finding) causes.ID {
	for _, kind := range []causes.ID{f.Cause(), causes.Race, causes.Interrupted} {
		named := f.Entry()
		named.Kind = string(kind)
		unnamed := named
		unnamed.Cause = ""
		if k.accepted(named) && !k.accepted(unnamed) {
			return kind
		}
	}
	return ""
}

// adoptAcceptedKinds gives the findings the kinds that they have in the baseline.
func (k *findings) adoptAcceptedKinds() {
	for _, f := range k.list {
		if kind := k.acceptedKind(f); kind != "" {
			f.SetKind(kind)
		}
	}
}
