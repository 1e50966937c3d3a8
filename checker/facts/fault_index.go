package facts

import "iter"

// faultIndex is an interval tree over [Facts.Faults], so that a query costs about as much in a long run as in a short
// one. The fault in the middle of each range of the slice is that range's root.
type faultIndex []Interval // the hull of the faults in each root's range

// indexFaults builds the index. It covers each fault for as long as any of its effects can last.
func (f *Facts) indexFaults() {
	f.faultIndex = make(faultIndex, len(f.Faults))
	f.indexRange(0, len(f.Faults))
}

func (f *Facts) indexRange(lo, hi int) Interval {
	if lo == hi {
		return Interval{From: Never, To: -Never}
	}
	root := (lo + hi) / 2
	left, right, x := f.indexRange(lo, root), f.indexRange(root+1, hi), &f.Faults[root]
	end := max(x.Stop, x.Felt(f.History.Header.TTL))
	f.faultIndex[root] = Interval{From: min(left.From, right.From, x.Start), To: max(left.To, right.To, end)}
	return f.faultIndex[root]
}

// FaultsNear returns the faults that were active or could still be felt at some time in [from, to], in the order of
// their starts. It may return others too, so callers test the times that they mean.
func (f *Facts) FaultsNear(from, to int64) iter.Seq[*Fault] {
	return func(yield func(*Fault) bool) { f.visitFaults(0, len(f.Faults), Interval{From: from, To: to}, yield) }
}

// visitFaults reports whether the iteration continues. Facts that [Gather] has not built have no index.
func (f *Facts) visitFaults(lo, hi int, in Interval, yield func(*Fault) bool) bool {
	if lo == hi {
		return true
	}
	root := (lo + hi) / 2
	if len(f.faultIndex) == len(f.Faults) && (f.faultIndex[root].From > in.To || f.faultIndex[root].To < in.From) {
		return true
	}
	return f.visitFaults(lo, root, in, yield) && yield(&f.Faults[root]) && f.visitFaults(root+1, hi, in, yield)
}
