package facts

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// Most rows with a time or a state are no locks. The runs without faults must show that a worker makes a change only if
// it finds the row free, and that the same worker later renews or ends that change in another transaction.

// episode is a change that may be a claim, with the later changes of the same item by the same worker.
type episode struct {
	run     *trace.Trace
	first   *change
	updates []*change
	// end is the change that has certainly ended it, or nil.
	end *change
	// intruders are the episodes that other workers have begun on the item meanwhile.
	intruders []*episode
	// follows is the previous episode of the item, or nil.
	follows *episode
}

// until returns the index of the episode's last request.
func (x *episode) until() int {
	if len(x.updates) == 0 {
		return len(x.run.Events)
	}
	return x.updates[len(x.updates)-1].commit
}

// claimLearner finds the claims of a program in its runs without faults.
type claimLearner struct {
	runs []*trace.Trace
	// refused has the steps that have changed no row in some run. sequels has, for each query, the steps with which
	// its worker has gone on in the same table, and 0 if it has not.
	refused map[trace.Hash]bool
	sequels map[trace.Hash][]trace.Hash
	// episodes are listed by the pattern of their item.
	episodes map[string][]*episode
	// polls has the steps that have found no row for a worker that had not changed their table.
	polls map[trace.Hash]bool
}

// learnClaims returns the claims by their pattern. It leaves out the profile's locks, and its declared data.
func learnClaims(runs []*trace.Trace, p *Profile) map[string]Claim {
	l := &claimLearner{
		runs: runs, refused: map[trace.Hash]bool{}, sequels: map[trace.Hash][]trace.Hash{},
		episodes: map[string][]*episode{}, polls: map[trace.Hash]bool{},
	}
	for _, t := range runs {
		l.addRefusals(t)
	}
	isDeclared := matcherOf(p.DataKeys)
	isData := func(c *change) bool { // a trace has tables in upper case
		return isDeclared(c.object) || (c.store == LeaseRow && isDeclared(strings.ToLower(c.object)))
	}
	for _, t := range runs {
		l.addEpisodes(t, slices.DeleteFunc(changesOf(t, lockKeys(t, p)), isData))
	}
	claims := map[string]Claim{}
	for pattern, episodes := range l.episodes {
		if claim, ok := l.claimOf(episodes); ok {
			claim.Timeout = cmp.Or(claim.Timeout, p.Measured[pattern].Age)
			claims[pattern] = claim
		}
	}
	return claims
}

func isRefusedWrite(e *trace.Event) bool {
	return e.Kind.IsSQL() && e.Works() && e.Answered != 0 && (e.NoEffect || e.Got(trace.Unchanged) || keepsRows(e))
}

func (l *claimLearner) addRefusals(t *trace.Trace) {
	written := map[int][]string{} // the tables that each worker has changed
	for i, e := range t.All() {
		if len(e.Written) > 0 {
			written[e.Worker] = union(written[e.Worker], e.Written...)
		}
		isWritten := func(table string) bool { return slices.Contains(written[e.Worker], table) }
		if !slices.ContainsFunc(e.Tables(), isWritten) && (isRefusedWrite(e) || e.Got(trace.Unchanged)) {
			l.polls[e.Site] = true
		}
		switch {
		case isRefusedWrite(e):
			l.refused[e.Site] = true
		case len(e.Tables()) > 0 && !e.Works() && e.Answered != 0:
			l.sequels[e.Site] = union(l.sequels[e.Site], stepAt(t, neighbor(t, i, e.Objects[0], +1)))
		}
	}
}

// neighbor returns the next or the previous request that the worker of an event makes about an object, or -1.
func neighbor(t *trace.Trace, event int, object string, direction int) int {
	first, last := max(event-trace.MaxLookback, 0), min(event+trace.MaxLookback, len(t.Events)-1)
	for i := event + direction; i >= first && i <= last; i += direction {
		if e := &t.Events[i]; e.Worker == t.Events[event].Worker && slices.Contains(e.Objects, object) {
			return i
		}
	}
	return -1
}

func stepAt(t *trace.Trace, event int) trace.Hash {
	if event < 0 {
		return 0
	}
	return stepOf(&t.Events[event])
}

// decidingQuery returns the step of the query on which a change depends, or 0. Such a query comes right before the
// change, and locks the row, looks for an expired lease, or does not always lead to the change.
func (l *claimLearner) decidingQuery(t *trace.Trace, c *change) trace.Hash {
	i := neighbor(t, c.event, c.object, -1)
	if i < 0 || c.store != LeaseRow || l.refused[c.Site] {
		return 0
	}
	query := &t.Events[i]
	looksForExpired := query.HasCutoff() && c.timing() == Deadline
	decides := query.Does(trace.Lock) || looksForExpired || len(l.sequels[query.Site]) > 1
	if query.Works() || !decides || c.At-query.End() > trace.BriefPause {
		return 0
	}
	return query.Site
}

// mayAcquire reports whether a change is one that a worker makes only if it finds the item free.
func (l *claimLearner) mayAcquire(t *trace.Trace, c *change) bool {
	if c.store == SetMember {
		return c.creates && len(c.times) > 0
	}
	if deadline, ok := c.deadline(); ok && c.row != nil {
		if old := c.row.Column(deadline.column).Old; old.IsTime() && t.TimeOf(old) > c.at+trace.BriefPause {
			return false // it only extends a time, as each use of a session does
		}
	}
	return !c.removes && (l.refused[c.Site] || c.HasCutoff() || c.Does(trace.Lock) || l.decidingQuery(t, c) != 0)
}

func (l *claimLearner) addEpisodes(t *trace.Trace, changes []*change) {
	open, latest := map[trace.Location][]*episode{}, map[trace.Location]*episode{}
	requests := requestsOf(t)
	isHandling := func(c *change) bool {
		covers := func(s span) bool { return s.worker == c.Worker && s.first < c.event && c.At < s.to }
		return slices.ContainsFunc(requests, covers)
	}
	for _, c := range changes {
		if !c.isCertain() {
			l.addRenewal(t, c)
			continue
		}
		others := open[c.item]
		i := slices.IndexFunc(others, func(x *episode) bool { return x.first.Worker == c.Worker })
		if i >= 0 {
			own := others[i]
			// A request does not continue what a server has begun by itself, as in a reclaim for expired reservations.
			isOtherActivity := isHandling(c) && !isHandling(own.first)
			if !isOtherActivity && !l.startsAnew(own, c) && own.add(c) {
				continue
			}
			others = slices.Delete(others, i, i+1)
			open[c.item] = others
			if own.end == c {
				continue
			}
		}
		if !l.mayAcquire(t, c) {
			continue
		}
		x := &episode{run: t, first: c, follows: latest[c.item]}
		for _, other := range others {
			other.intruders = append(other.intruders, x)
		}
		open[c.item], latest[c.item] = append(others, x), x
		l.episodes[c.item.Key.Pattern] = append(l.episodes[c.item.Key.Pattern], x)
	}
}

// startsAnew reports whether a change begins a new episode, although its worker already has one for the same row. For
// example, a worker enqueues a job and later claims it, as any other worker could have. The sign is that the change
// comes from a poll for work, and neither renews nor undoes the episode's first change.
func (l *claimLearner) startsAnew(x *episode, c *change) bool {
	looksForWork := l.polls[c.Site] && (c.HasCutoff() || c.Does(trace.Lock) || c.timing() == Deadline)
	// A DELETE claims nothing, although another thread of the worker may have polled just before it.
	followsPoll := l.polls[l.decidingQuery(x.run, c)] && !c.Does(trace.DeleteRows)
	isPolled := looksForWork || followsPoll
	mayBeReleased := slices.ContainsFunc(x.updates, func(update *change) bool { return !update.onlyRenews(x.first) })
	renews := x.first.timing() == Deadline && c.onlyRenews(x.first) && x.isTimely(c) && !mayBeReleased
	return isPolled && c.Site != x.first.Site && c.commit != x.first.commit && !c.undoes(x.first) && !renews
}

// addRenewal adds a request that sends a new score to the open episodes of its worker in a sorted set.
func (l *claimLearner) addRenewal(t *trace.Trace, c *change) {
	for _, x := range l.episodes[c.item.Key.Pattern] {
		isOpen := x.run == t && x.end == nil && x.first.Worker == c.Worker && x.first.object == c.object
		if isOpen && c.mayRescore(x.first) {
			x.updates = append(x.updates, c)
		}
	}
}

// mayRescore reports whether a request that adds no member to a sorted set may renew a claim. The script that has made
// the claim only polls, and any script may need the present time.
func (c *change) mayRescore(claim *change) bool {
	_, hasDeadline := c.deadline()
	if c.Does(trace.Script) {
		return hasDeadline && stepOf(c.Event) != stepOf(claim.Event)
	}
	return hasDeadline || (c.stamps() && len(c.times) == 1)
}

// add adds a change by the episode's worker, and reports whether the episode goes on.
func (x *episode) add(c *change) bool {
	isRepeated := stepOf(c.Event) == stepOf(x.first.Event)
	isEnd := c.undoes(x.first) || x.expires(c)
	switch {
	case c.commit == x.first.commit:
		return !isEnd
	case isRepeated && !isEnd && (c.isVague || !x.isTimely(c)):
		return false
	}
	x.updates = append(x.updates, c)
	if isEnd {
		x.end = c
	}
	return !isEnd
}

// expires reports whether a change sets the episode's deadline to a time that has come.
func (x *episode) expires(c *change) bool {
	deadline, ok := x.first.deadline()
	return ok && c.row != nil && c.clears(deadline.column)
}

func (c *change) clears(column string) bool {
	return c.row.Column(column).Changed() && !slices.ContainsFunc(c.times, func(t storedTime) bool {
		return t.column == column && t.at > c.at+trace.BriefPause
	})
}

// isTimely reports whether a change comes before the latest deadline of the episode, or replaces its stamp.
func (x *episode) isTimely(c *change) bool {
	for _, earlier := range slices.Backward(slices.Concat([]*change{x.first}, x.updates)) {
		if deadline, ok := earlier.deadline(); ok {
			return c.at < deadline.at
		}
	}
	return c.stamps()
}

// claimOf returns the claim that the episodes of one table or set show, if they show any. A table may have other
// conditional writes. Those that their worker never comes back to are left out. The steps with a deadline are tried
// first, then those with a stamp, and then the others.
func (l *claimLearner) claimOf(episodes []*episode) (_ Claim, ok bool) {
	isTended := map[trace.Hash]bool{}
	for _, x := range episodes {
		repeats := x.follows != nil && x.first.isVague && x.follows.first.Site == x.first.Site
		isTended[stepOf(x.first.Event)] = isTended[stepOf(x.first.Event)] || len(x.updates) > 0 || repeats
	}
	episodes = slices.DeleteFunc(episodes, func(x *episode) bool { return !isTended[stepOf(x.first.Event)] })
	for _, timing := range []Timing{Deadline, Stamp, Flag} {
		e := claimEvidence{claimLearner: l, Claim: Claim{Timing: timing}}
		hasOtherTiming := func(x *episode) bool { return x.first.timing() != timing }
		e.episodes = slices.DeleteFunc(slices.Clone(episodes), hasOtherTiming)
		if len(e.episodes) > 0 && e.weigh() {
			return e.Claim, true
		}
	}
	return Claim{}, false
}

func (c *change) timing() Timing {
	if _, ok := c.deadline(); ok {
		return Deadline
	}
	if c.stamps() {
		return Stamp
	}
	return Flag
}

// maxTimeout is the age from which a cutoff is taken for the end of a retention period, and not of a lease.
const maxTimeout = 12 * time.Hour

// timeoutOf returns the least age at which any request looks for old items like a claim's, or 0. A DELETE counts only
// if the claim is an INSERT, because otherwise it clears away finished work.
func (l *claimLearner) timeoutOf(claim *change) (least time.Duration) {
	for _, t := range l.runs {
		for _, e := range t.All() {
			if !slices.Contains(e.Objects, claim.object) {
				continue
			}
			for _, age := range cutoffAges(t, e, claim.creates) {
				least = min(age, cmp.Or(least, trace.Forever))
			}
		}
	}
	return least.Round(10 * time.Millisecond)
}

// cutoffAges returns the ages from which a request may take a claim for abandoned.
func cutoffAges(t *trace.Trace, e *trace.Event, withDeletes bool) (ages []time.Duration) {
	// A time that the program has sent may be a rounded "now". An interval from the database's clock is exact.
	add := func(age time.Duration, isExact bool) {
		isPast := age >= stampPrecision || (isExact && age > trace.BriefPause)
		if isPast && age < maxTimeout {
			ages = append(ages, age)
		}
	}
	for _, m := range e.Moments {
		isVirtual := !m.UsesDatabaseClock() || hasVirtualClock(t, e)
		if m.IsCutoff && isVirtual && (withDeletes || !e.Does(trace.DeleteRows)) {
			add(e.At-t.When(e, m), m.UsesDatabaseClock())
		}
	}
	for _, stamp := range e.Times {
		if e.Kind == trace.Redis {
			add(e.At-t.TimeOf(trace.Value{Time: stamp}), false)
		}
	}
	return ages
}
