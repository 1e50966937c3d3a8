package facts

// beliefMark is an event that changes a holder's belief: it reports a new validity end, or
// ends the belief permanently.
type beliefMark struct {
	t     int64
	index int
	until *int64
	end   string
}

// computeBelief computes when the holder believed that it held the lock: from the grant until
// it invokes the release, sees a loss notice, passes its validity end, abandons, or crashes.
//
// The validity reported last counts. A later validity extends the belief. If it is reported
// only after the earlier one has passed, the belief has a gap:
//
//	granted at 0, until 10          believes [0, 10)
//	at  8: check says until 18      believes [0, 18)
//	at 20: check says until 28      believes [0, 18) and [20, 28)
//
// If a lock reports no validity, the belief never expires.
func (a *Acquisition) computeBelief(end int64) {
	b := beliefTracker{a: a, until: Never}
	for _, m := range a.marks {
		if m.index < a.DoneIndex {
			continue
		}
		b.apply(m)
		if b.over {
			return
		}
	}
	b.elapse(end)
	b.close(end, EndHistory, -1)
}

type beliefTracker struct {
	a     *Acquisition
	begun bool
	open  bool
	over  bool
	from  int64
	until int64
}

// apply processes the next mark; the first is the grant.
func (b *beliefTracker) apply(m beliefMark) {
	if !b.begun {
		b.begun, b.open, b.from = true, true, m.t
		b.a.BeliefEnd, b.a.BeliefWhy = m.t, EndUntil
	}
	b.elapse(m.t)
	if m.until != nil {
		b.until = *m.until
		if b.until <= m.t {
			b.close(m.t, EndUntil, m.index)
		} else if !b.open {
			b.reopen(m.t)
		}
	}
	if m.end != "" {
		b.close(m.t, m.end, m.index)
		b.over = true
	}
}

// reopen resumes the belief at t, continuing the previous interval if that ended exactly at t.
func (b *beliefTracker) reopen(t int64) {
	b.open, b.from = true, t
	if n := len(b.a.Belief); n > 0 && b.a.Belief[n-1].To == t {
		b.from = b.a.Belief[n-1].From
		b.a.Belief = b.a.Belief[:n-1]
	}
}

// elapse ends the belief if its reported validity has passed by t.
func (b *beliefTracker) elapse(t int64) {
	if b.open && b.until <= t {
		b.close(b.until, EndUntil, -1)
	}
}

func (b *beliefTracker) close(t int64, why string, index int) {
	if !b.open {
		return
	}
	b.open = false
	if t > b.from {
		b.a.Belief = append(b.a.Belief, Interval{From: b.from, To: t})
	}
	b.a.BeliefEnd, b.a.BeliefWhy, b.a.BeliefEndIndex = max(t, b.from), why, index
}
