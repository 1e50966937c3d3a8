package facts

import (
	"fmt"
	"slices"
	"sort"
	"strings"

	"github.com/holdfast-io/holdfast/history"
)

// Place is one key on one node.
type Place struct{ Node, Key string }

// Touch is what one server event did to a place.
type Touch struct {
	Index int
	T     int64
	*history.Server
	Place Place
	// Before is who the key named before the event, empty where it was absent.
	Before string
	// Maker is the client that made the key which was there before: the one
	// that wrote its token first, unless several clients write the same. Empty
	// where nobody saw it being made.
	Maker string
	// Written is when a client last made the key, or set its time to live,
	// before the event.
	Written int64
	// Sure is false where the trace may have missed something before the
	// event, as around the restart of a real server. What the event changed is
	// not known then: it counts as if it had found what it left.
	Sure bool
	// Moved says that the key's time to live is not what the event before
	// left of it, in milliseconds by the node's own clock: 0 where it is.
	// A key that was made, or that is gone, has not moved.
	Moved int64
}

// Change says whether the event changed who owns the key, or until when.
func (s *Touch) Change() bool { return s.Before != s.Owner || s.Moved != 0 }

// Made says whether the event made the key, or gave it to another owner.
func (s *Touch) Made() bool { return s.Owner != "" && s.Before != s.Owner }

// Wrote says whether a client's command made the key, or set its time to live
// anew, for the one who owns it now.
func (s *Touch) Wrote() bool { return s.Client != "" && s.Owner != "" && s.Change() }

// Writes says whether a command can have changed its key: it is no read, and was not refused.
func (s *Touch) Writes() bool { return !IsError(s.Reply) && !slices.Contains(Reading, s.Cmd) }

// Scripted reports whether the command runs a script, which can check and write at once.
func (s *Touch) Scripted() bool { return strings.HasPrefix(s.Cmd, "EVAL") || s.Cmd == "FCALL" }

// Keys is the server trace, key by key: what was there before and after every
// command. Counters, such as fences, have no owner and are left out.
type Keys struct {
	Touches []Touch
	// Places in the order of first use.
	Places []Place
	// ByPlace and ByClient are the touches of each, in order.
	ByPlace  map[Place][]*Touch
	ByClient map[string][]*Touch
	// several marks places that name several owners at once, such as a queue
	// or the permits of a semaphore, or that only count them. Who may change those is not told by the
	// owner alone.
	several map[Place]bool
	// homes are the keys on which grants put their tokens. Others, such as the
	// queue of a fair lock, name clients as well, and have rules of their own.
	homes map[string]bool
	// remarks are keys that name holders and keep nobody out, see [Keys.findRemarks],
	// and stays one that names somebody when nobody holds the lock, see [Facts.findStaying].
	remarks map[string]bool
	Stays   string
	// opaque are the events at which a client's command left a key that may well
	// be a lock, but names nobody: a list, a set, or a count that ends. By client.
	opaque map[string][]int
	// misdeclared is true if the trace has keys, but none of those that the lock declares.
	misdeclared bool
	// anonymous commands came from nobody the trace knows by name.
	anonymous int
	// Noise is how far two readings of one expiry may lie apart, in
	// milliseconds.
	Noise int64
}

// Judged says whether a place's owner holds the lock: it is no such key if
// grants put their tokens elsewhere, or if it names several at once.
func (k *Keys) Judged(p Place) bool {
	return !k.several[p] && !k.remarks[p.Key] && k.Home(p.Key)
}

// Home says whether grants put their tokens into a key, as far as any was seen.
func (k *Keys) Home(key string) bool { return len(k.homes) == 0 || k.homes[key] }

// pseudo are the events of the trace that are no client's command.
var pseudo = []string{history.Expired, history.Lostkeys, history.Promoted, history.Moved, history.Left}

// noise: each reading is rounded to a millisecond. On a real server the node's
// clock is worked out by a process that may be kept waiting between two looks
// at two clocks; nothing a lock does moves an expiry by less than a tenth of
// its TTL.
func (f *Facts) noise() int64 {
	if f.Slack() == 0 {
		return 2
	}
	return max(2, f.History.Header.TTL.Milliseconds()/10)
}

// trackKeys reads the server trace: once to learn what each place is, and once
// to follow it.
func (f *Facts) trackKeys() *Keys {
	k := &Keys{Noise: f.noise(), ByPlace: map[Place][]*Touch{}, ByClient: map[string][]*Touch{}, several: map[Place]bool{}, homes: map[string]bool{}, opaque: map[string][]int{}}
	spots, byPlace := f.spots()
	k.Touches = make([]Touch, 0, len(spots)) // room for all: others point into it
	for i := range f.History.Events {
		e := &f.History.Events[i]
		s := e.Server
		if s == nil {
			continue
		}
		at := spots[0]
		spots = spots[1:]
		if at.owned || !at.counted {
			k.add(f, at, i, e.T, s)
		}
		if s.Client != "" && s.PTTL != -2 && !at.owned && (s.Value == "" || at.ends) {
			k.opaque[s.Client] = append(k.opaque[s.Client], i)
		}
	}
	for _, p := range k.Places {
		k.ByPlace[p] = byPlace[p].steps
	}
	return k
}

// spot is what the trace tells of a place as a whole.
type spot struct {
	owned, counted bool // it named somebody, or held a number, at some time
	// ends: it expired, or a client deleted it. A fence lives on; a count that ends
	// may be a lock.
	ends  bool
	there bool
	steps []*Touch
}

// spots gives what the trace tells of each event's place, in the order of the
// events, and of each place.
func (f *Facts) spots() (each []*spot, byPlace map[Place]*spot) {
	each, byPlace = make([]*spot, 0, len(f.History.Events)), map[Place]*spot{}
	for i := range f.History.Events {
		s := f.History.Events[i].Server
		if s == nil {
			continue
		}
		p := Place{s.Node, s.Key}
		at := byPlace[p]
		if at == nil {
			at = &spot{}
			byPlace[p] = at
		}
		at.owned = at.owned || s.Owner != ""
		at.counted = at.counted || s.Value != ""
		at.ends = at.ends || s.PTTL >= 0 || s.PTTL == -2 && s.Client != "" && at.there
		at.there = s.PTTL != -2
		each = append(each, at)
	}
	return each, byPlace
}

// ReadersTogether is why a check cannot apply to a lock whose readers share one
// key with the writer.
const ReadersTogether = "readers and writers share a key, and none is named alone"

// SharedByReaders says that the lock is such a one.
func (f *Facts) SharedByReaders() bool {
	return f.History.Header.Kind == history.KindRW && len(f.Keys.several) > 0
}

// Cryptic says whether the client left a key during its acquire that may be the
// lock itself, in a form that names nobody.
func (k *Keys) Cryptic(a *Acquisition) bool {
	return slices.ContainsFunc(k.opaque[a.Client], func(at int) bool { return a.InvokeIndex < at && at < a.DoneIndex })
}

// Nameless says whether the lock keeps all its holders in such a form. Readers that are
// only counted are no sign of it: a writer has a name.
func (f *Facts) Nameless() bool {
	holds := f.Holds()
	return f.History.Header.Kind != history.KindRW && len(holds) > 0 &&
		!slices.ContainsFunc(holds, func(a *Acquisition) bool { return a.Alias != "" || !f.Keys.Cryptic(a) })
}

func (k *Keys) add(f *Facts, on *spot, i int, t int64, s *history.Server) {
	if s.PTTL == -2 && s.Owner != "" { // an expiry that still names who it took the key from
		gone := *s
		gone.Owner = ""
		s = &gone
	}
	if first := f.token(s.Owner); first != s.Owner {
		same := *s
		same.Owner = first
		s = &same
	}
	p := Place{s.Node, s.Key}
	n := Touch{Index: i, T: t, Server: s, Place: p, Sure: true}
	if len(on.steps) > 0 {
		last := on.steps[len(on.steps)-1]
		if s.Cmd == history.Expired {
			last.expiredUnder()
		}
		n.after(last, k.Noise)
		n.inherit(last)
		if f.Slack() > 0 && f.Restarted(s.Node, last.T, t) {
			n.Sure, n.Before, n.Moved = false, s.Owner, 0
		}
	} else {
		k.Places = append(k.Places, p)
	}
	k.Touches = append(k.Touches, n)
	at := &k.Touches[len(k.Touches)-1]
	on.steps = append(on.steps, at)
	if s.Client != "" {
		k.ByClient[s.Client] = append(k.ByClient[s.Client], at)
	} else if !slices.Contains(pseudo, s.Cmd) {
		k.anonymous++
	}
	counted := f.History.Header.Kind == history.KindRW && s.Value != "" // readers without names
	if strings.Contains(s.Owner, ",") || counted {
		k.several[p] = true
	}
}

// after fills in what the key was before, from the event before on the same
// place. Redis keeps the moment at which a key ends by its own wall clock, so
// that moment is what is compared: a clock that jumps moves no expiry.
func (s *Touch) after(last *Touch, noise int64) {
	s.Before = last.Owner
	if last.PTTL < 0 {
		if s.Owner == last.Owner && s.PTTL >= 0 && s.Owner != "" {
			s.Moved = s.PTTL // it had no expiry and has one now
		}
		return
	}
	was, now := last.Clock/1e6+last.PTTL, s.Clock/1e6
	if now > was+noise && s.Cmd != history.Expired && s.Client != "" {
		s.Before = "" // nobody had looked at it since its time was up
		return
	}
	switch {
	case s.Owner != last.Owner || s.PTTL == -2:
	case s.PTTL == -1:
		s.Moved = Never
	case now+s.PTTL-was > noise || was-(now+s.PTTL) > noise:
		s.Moved = now + s.PTTL - was
	}
}

// expiredUnder corrects a command that seems to have deleted a key which, as the
// next event says, expired. A deleted key cannot expire: a real server's trace
// tells a script's effect when the script is over, and the key's time may have
// been up by then.
//
//	0.95  the trace sees c3's script begin
//	1.00  c1's key expires; the script is reported now, and finds it absent
//	1.01  the expiry is reported
func (s *Touch) expiredUnder() {
	if s.Owner == "" && s.Client != "" && s.Before != "" {
		before := *s.Server
		before.Owner, before.PTTL = s.Before, 0
		s.Server = &before
	}
}

// inherit takes over who made the key, and when it was last written.
func (s *Touch) inherit(last *Touch) {
	s.Maker, s.Written = last.Maker, last.Written
	if last.Wrote() {
		s.Written = last.T
	}
	switch {
	case !last.Sure:
		s.Maker = "" // made unseen
	case last.Made():
		if s.Maker = last.Client; s.Maker == "" {
			s.Maker = OwnerOf(last.Owner)
		}
	}
}

// Restarted says whether a node died or came back in a stretch of time.
func (f *Facts) Restarted(node string, from, to int64) bool {
	for _, x := range f.Faults {
		died := x.Fault == "kill" && slices.Contains(x.On, node) || x.Fault == "failover" && len(x.On) > 0 && x.On[0] == node
		if died && x.Start <= to && from <= x.Stop {
			return true
		}
	}
	return false
}

// First is the first step at an event or after it.
func (k *Keys) First(index int) int {
	return sort.Search(len(k.Touches), func(i int) bool { return k.Touches[i].Index >= index })
}

// OwnerOf is the client that wrote a token first: c1 for c1#2.
func OwnerOf(token string) string {
	client, _, _ := strings.Cut(token, "#")
	return client
}

// Carries says whether a key's owners include a token.
func Carries(owners, token string) bool {
	return owners == token || strings.Contains(","+owners+",", ","+token+",")
}

// IsOf says whether a key is a lock's. Where there are several locks, it has the
// lock's name in its own, and not as a part of another one's: lock:orders-eu is the
// key of orders-eu, not of orders.
func (f *Facts) IsOf(key, lock string) bool {
	return len(f.Locks) < 2 || strings.Contains(key, lock) && !slices.ContainsFunc(f.Locks, func(other string) bool {
		return len(other) > len(lock) && strings.Contains(other, lock) && strings.Contains(key, other)
	})
}

// Untraced says why the server trace cannot tell who did what; empty where it
// can.
func (f *Facts) Untraced() string {
	h := &f.History.Header
	switch {
	case h.Subscribed:
		return "the lock is a subscription and has no key"
	case f.Keys.misdeclared:
		return fmt.Sprintf("no client used the declared key %q", h.Keys[0])
	case len(f.Keys.Touches) == 0 && len(h.Untraced) > 0:
		return fmt.Sprintf("the lock uses keys that do not contain the lock's name, such as %q, and the server trace omits those", h.Untraced[0])
	case len(f.Keys.Touches) == 0 && !f.traced && h.Traced:
		return "no client sent a command on a key that contains the lock's name"
	case len(f.Keys.Touches) == 0 && !f.traced:
		return "the history has no server trace"
	case f.Keys.Stays != "":
		return fmt.Sprintf("the key %s has an owner even when the lock is free", f.Keys.Stays)
	case f.Keys.anonymous > 0 && len(f.Keys.ByClient) == 0:
		return "the server trace does not attribute commands to clients"
	}
	return ""
}

// Succeeds says whether the node began to serve the key with this event, and had
// it from the one before.
func (s *Touch) Succeeds() bool { return s.Cmd == history.Promoted || s.Cmd == history.Moved }

// Between are the steps between two events.
func (k *Keys) Between(from, to int) []Touch {
	return k.Touches[k.First(from):max(k.First(from), k.First(to))]
}

// Of are the steps of a client between two events.
func (k *Keys) Of(client string, from, to int) []*Touch {
	_, later := Split(k.ByClient[client], from)
	steps, _ := Split(later, to)
	return steps
}

// During are the steps of an acquisition's client while its acquire was under way.
func (k *Keys) During(a *Acquisition) []*Touch { return k.Of(a.Client, a.InvokeIndex, a.DoneIndex) }

// Split cuts steps in two, before an event.
func Split(steps []*Touch, index int) (before, from []*Touch) {
	n := sort.Search(len(steps), func(i int) bool { return steps[i].Index >= index })
	return steps[:n], steps[n:]
}

// SplitAt cuts steps in two, before a time.
func SplitAt(steps []*Touch, t int64) (before, from []*Touch) {
	n := sort.Search(len(steps), func(i int) bool { return steps[i].T >= t })
	return steps[:n], steps[n:]
}
