package confirm

import (
	"slices"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/facts"
	"github.com/holdfast-io/holdfast/core/history"
)

// suspicion is a suspected violation, with the facts that its experiments need.
type suspicion struct {
	*confirmer
	violation
	// command is the event index of the suspect command, or -1. at is the time of the violation.
	command int
	at      int64
	// free is the time of the last response that the violation refers to. From then on, nothing
	// should block the other clients.
	free int64
	// holders are the acquisitions that may be harmed, the likeliest first.
	holders []*facts.Acquisition
	// ignoredLoss is set if the lock saw a loss and did not notify its holder.
	ignoredLoss bool
}

func (b *confirmer) suspect(check string, v checker.Found) *suspicion {
	s := &suspicion{confirmer: b, violation: violation{check, v}, command: command(v), at: b.moment(v), holders: b.holders(v)}
	s.free = s.freed(v)
	s.ignoredLoss = check == checks.LossNotice && s.holderSawLoss()
	return s
}

// moment returns the time of a violation: that of the suspect command, or else of its last event.
func (b *confirmer) moment(v checker.Found) int64 {
	i := command(v)
	if i < 0 && len(v.Ops) > 0 {
		i = slices.Max(v.Ops)
	}
	if i < 0 {
		return 0
	}
	return b.h.Events[i].T
}

func (x *suspicion) freed(v checker.Found) int64 {
	free := int64(-1)
	for _, i := range v.Ops {
		if i < 0 {
			continue
		}
		if op := x.h.Events[i].Op; op != nil && op.Type != history.Invoke {
			free = max(free, x.h.Events[i].T)
		}
	}
	if free < 0 {
		return x.at
	}
	return free
}

// mostHolders limits the holders that are tested for one violation.
const mostHolders = 3

// holders returns the acquisitions that a violation refers to, those that held the lock at its
// time, and the next one.
func (b *confirmer) holders(v checker.Found) []*facts.Acquisition {
	at := b.moment(v)
	var all []*facts.Acquisition
	for _, i := range slices.Sorted(slices.Values(v.Ops)) {
		if a := b.facts.AcquisitionAt(i); a != nil && a.Held() && a.DoneIndex == i && !slices.Contains(all, a) {
			all = append(all, a)
		}
	}
	slices.SortFunc(all, byInvoke)
	now := append(slices.SortedFunc(slices.Values(b.facts.HoldsAt(at)), byInvoke), b.facts.NextHold(at))
	for _, a := range now {
		if a != nil && !slices.Contains(all, a) {
			all = append(all, a)
		}
	}
	return all[:min(len(all), mostHolders)]
}

func byInvoke(a, b *facts.Acquisition) int { return a.InvokeIndex - b.InvokeIndex }
