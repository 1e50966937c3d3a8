package scenarios

import "github.com/holdfast-io/holdfast/core/files/outfile"

// dependentKey is a key of a workload that has an effect only together with another.
type dependentKey struct {
	key, needs string
	hasEffect  bool
	// reset gives the key its default.
	reset func()
}

func (w *Workload) dependentKeys() []dependentKey {
	usual, extends := DefaultWorkload(), !w.Extend.IsZero()
	return []dependentKey{
		{"patience", "impatient", len(w.Impatient) > 0, func() { w.Patience = usual.Patience }},
		{"extend-until", "extend", extends, func() { w.ExtendUntil = usual.ExtendUntil }},
		{"extend-ttl", "extend", extends, func() { w.ExtendTTL = usual.ExtendTTL }},
	}
}

// effective returns the workload without the keys that have no effect.
func (w Workload) effective() Workload {
	for _, k := range w.dependentKeys() {
		if !k.hasEffect {
			k.reset()
		}
	}
	return w
}

// checkEffects rejects the keys that have no effect, because their author believes that they are tested.
func (d *decoder) checkEffects(w *Workload) {
	for _, k := range w.dependentKeys() {
		if at := "/workload/" + k.key; d.has(at) && !k.hasEffect {
			d.fail(at, "%s has no effect without %s: set %[2]s, or remove %[1]s", k.key, k.needs)
		}
	}
}

// wasSaved reports whether holdfast has written a file. Earlier versions wrote keys without an effect. Before their
// files had a checksum, they stated a patience of zero in a plan, and a read-share of zero in any other scenario.
func (d *decoder) wasSaved(data []byte, w *Workload) bool {
	isPlan := d.has("/workload/patience") && w.Patience.IsZero()
	hasEveryKey := d.has("/workload/read-share") && w.ReadShare == 0 && d.has("/workload/kind")
	return outfile.HasChecksum(data) || isPlan || hasEveryKey
}
