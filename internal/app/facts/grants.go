package facts

import (
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// keyState is what is known about a lock's key while its accesses are read in order.
type keyState struct {
	holds []*Hold
	// isZero is true if the key counts its holders, and has none.
	isZero bool
	// unowned are the tokens that the setup has left in the key.
	unowned []string
}

// findGrants derives holds from the tokens that appear in the given keys and disappear from them. It treats
// each server separately; [Facts.joinQuorums] combines the servers.
func findGrants(t *trace.Trace, p *Profile, keys map[trace.Location]bool) *Facts {
	f := &Facts{Trace: t, Profile: p, locks: map[int]trace.Key{}}
	states := map[trace.Location]*keyState{}
	for i := range t.Accesses {
		a := &t.Accesses[i]
		if !keys[a.Location] {
			continue
		}
		if states[a.Location] == nil {
			states[a.Location] = &keyState{}
		}
		state := states[a.Location]
		worker := 0
		if a.ByWorker() {
			worker = t.Events[a.Event].Worker
			f.locks[a.Event] = a.Key
		}
		if isSetup := worker == 0 && len(f.Holds) == 0; isSetup {
			state.unowned = a.Tokens
		}
		state.holds = f.apply(a, worker, state.holds, state.holderTokens(a))
	}
	return f
}

// holderTokens returns the tokens of the workers that hold the key after an access.
func (s *keyState) holderTokens(a *trace.Access) []string {
	tokens := a.Tokens
	if len(tokens) == 0 && a.Exists() {
		tokens = []string{""} // a counter, a list or a set has one nameless holder
	}
	if !a.Verb.Has(trace.Read) {
		wasFree := len(s.holds) == 0 && s.isZero
		s.isZero = a.Zero && (!a.Exclusive || wasFree)
	}
	if s.isZero {
		tokens = nil
	}
	if len(s.unowned) == 0 {
		return tokens
	}
	owned := without(tokens, s.unowned)
	s.unowned = without(tokens, owned)
	return owned
}

func without(tokens, removed []string) []string {
	return slices.DeleteFunc(slices.Clone(tokens), func(token string) bool { return slices.Contains(removed, token) })
}

// apply returns the holds of a key after an access that has left these tokens in it.
func (f *Facts) apply(a *trace.Access, worker int, before []*Hold, tokens []string) (after []*Hold) {
	added := slices.DeleteFunc(slices.Clone(tokens), func(token string) bool {
		return slices.ContainsFunc(before, func(h *Hold) bool { return h.Token == token })
	})
	for _, h := range before {
		renewsByNewValue := h.Worker == worker && len(added) > 0 && !slices.Contains(tokens, h.Token)
		if renewsByNewValue {
			h.Token, h.stored, added = added[0], a.Event, added[1:]
		}
		if slices.Contains(tokens, h.Token) {
			after = append(after, h)
		} else {
			h.End, h.To, h.Ending = a.Event, a.At, f.endingBy(h, a, worker)
		}
	}
	if worker == 0 {
		return after
	}
	for _, token := range added {
		h := &Hold{
			Location: a.Location, Worker: worker, Token: token, firstToken: token, stored: a.Event,
			Acquire: a.Event, End: -1, From: a.At, To: trace.Forever,
		}
		f.Holds = append(f.Holds, h)
		after = append(after, h)
	}
	for _, h := range after {
		h.shared = h.shared || len(after) > 1
		h.observeExpiry(a, worker)
	}
	own := slices.IndexFunc(after, func(h *Hold) bool { return h.Worker == worker })
	if own >= 0 {
		after[own].extend(a)
	}
	findsTaken := len(after) > 0 && len(added) == 0
	if findsTaken && (own < 0 || f.repeatsInVain(a.Event, after[own])) {
		f.Refused = append(f.Refused, a.Event)
	}
	return after
}

// repeatsInVain reports whether a holder repeats its acquire and gets a different reply, as happens when a
// second thread of the holder is refused.
func (f *Facts) repeatsInVain(event int, h *Hold) bool {
	again, first := &f.Events[event], &f.Events[h.Acquire]
	isRepeat := event != h.Acquire && again.Site == first.Site && again.Shape == first.Shape
	return isRepeat && again.Reply != first.Reply
}

// endingBy classifies the access that has removed a hold's token.
func (f *Facts) endingBy(h *Hold, a *trace.Access, worker int) Ending {
	switch {
	case a.Verb.Has(trace.Expired):
		return Expired
	case worker == 0:
		return Lost
	case worker == h.Worker:
		return Released
	case !a.Exists() && f.presentsToken(a.Event, h):
		return HandedBack
	case !a.Exists() && h.TTL > 0 && !a.Verb.Has(trace.SortedSet):
		return Deleted
	}
	return TakenOver
}

// presentsToken reports whether a script gets a value with which a hold was acquired. A value that the script's
// worker has used in its own attempts does not identify the hold.
func (f *Facts) presentsToken(request int, h *Hold) bool {
	script, acquire := &f.Events[request], &f.Events[h.Acquire]
	return script.Does(trace.Script) && slices.ContainsFunc(script.Arguments, func(value trace.Hash) bool {
		return slices.Contains(acquire.Arguments, value) && !f.Any(func(e *trace.Event) bool {
			return e.Worker == script.Worker && e.Shape == acquire.Shape && slices.Contains(e.Arguments, value)
		})
	})
}

// extend records the lease that an access of the holder has left.
func (h *Hold) extend(a *trace.Access) {
	if a.PTTL <= 0 {
		return
	}
	lease := Lease{a.At, a.Deadline()}
	if len(h.Leases) > 0 && !lease.extends(h.LastLease()) {
		return
	}
	h.Leases = append(h.Leases, lease)
	if h.TTL == 0 {
		h.TTL = lease.To - lease.From
	}
}

// extends reports whether a lease ends later than the previous lease. Redis rounds a TTL to milliseconds, so
// small gains are ignored. The tolerance grows from 2 to 10 ms with the time between the leases.
func (l Lease) extends(previous Lease) bool {
	tolerance := min(max((l.From-previous.From)/2, 2*time.Millisecond), 10*time.Millisecond)
	return l.To >= previous.To+tolerance
}

// observeExpiry records the key's expiry after an access by any worker, and whether a worker other than the
// holder has moved it. Only a plain command counts as such a change, because a waiter's script may
// extend the key when it joins the lock's queue.
func (h *Hold) observeExpiry(a *trace.Access, worker int) {
	hasLease := h.TTL > 0 && !h.Persists && h.Token != ""
	switch gain := a.Deadline() - h.expires; {
	case worker == h.Worker || !hasLease || !a.Verb.Has(trace.Expire):
	case gain > trace.BriefPause/2:
		h.ExtendedBy = append(h.ExtendedBy, a.Event)
	case gain < -trace.BriefPause:
		h.ShortenedBy = append(h.ShortenedBy, a.Event)
	}
	h.Persists = a.PTTL == trace.Persistent
	h.expires = a.Deadline()
}
