package facts

import "iter"

// indexFaults indexes [Facts.Faults]. The index covers each fault for as long as any of its effects can last.
func (f *Facts) indexFaults() {
	f.faultIndex = newIntervalTree(len(f.Faults), func(i int) Interval {
		x := &f.Faults[i]
		return Interval{From: x.Start, To: max(x.Stop, x.Felt(f.History.Header.TTL))}
	})
}

// FaultsNear returns the faults that were active or could still be felt at some time in [from, to], in the order of
// their starts. It may return others too, so callers test the times that they mean.
func (f *Facts) FaultsNear(from, to int64) iter.Seq[*Fault] {
	return func(yield func(*Fault) bool) {
		yieldAt := func(i int) bool { return yield(&f.Faults[i]) }
		if len(f.faultIndex) == len(f.Faults) {
			f.faultIndex.visit(0, len(f.Faults), Interval{From: from, To: to}, yieldAt)
			return
		}
		for i := range f.Faults { // facts that [Gather] has not built have no index
			if !yieldAt(i) {
				return
			}
		}
	}
}
