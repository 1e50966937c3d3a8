package harness

import (
	"context"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/holdfast-io/holdfast/cluster/process"
	"github.com/holdfast-io/holdfast/history"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/system/wait"
)

// A busy machine keeps clients, proxies and servers waiting, and a lock that misses
// its time then is not to blame. So every part of a run is measured: this process and
// the clients by a goroutine that dozes and looks how late it wakes, the servers as
// package process can tell. What is worth telling goes into the history.

// nap is for how long the goroutine dozes at a time. It costs a process a hundredth of a
// core.
const nap = 10 * time.Millisecond

// doze tells how late a goroutine of this process wakes, until ctx ends. While one of the
// locks computes in a program of its own, all time is lost: a JVM loads its classes for seconds
// on a busy machine, and who dozes beside it wakes in time.
func doze(ctx context.Context, l *ledger, locks ...impl.Lock) {
	var naps, computing int // the latter counts looks in a row
	for from := process.Monotonic(); wait.For(ctx, nap) == nil; {
		to := process.Monotonic()
		if naps++; naps%napsALook == 0 {
			if computing++; !slices.ContainsFunc(locks, computes) {
				computing = 0
			}
		}
		lost := time.Duration(to - from)
		if computing < 2 {
			lost = max(0, lost-nap)
		}
		l.add(from, to, lost)
		from = to
	}
	l.flush()
}

// napsALook: a look at a program reads a file for each of its threads.
const napsALook = 5

func computes(lock impl.Lock) bool {
	program, ok := lock.(interface{ Computes() bool })
	return ok && program.Computes()
}

const (
	// busyShare is the part of a stretch that has to be lost, at least, where waits
	// are short and many: a fifth. An idle machine loses a fiftieth.
	busyShare = 5
	// aloneFrom is how many slots a wait has to last to be told by itself.
	aloneFrom = 4
)

// slotOf is the time over which small waits are added up: a twentieth of a TTL, which
// is what a Redlock gives to one node, and as much as the judge forgives anyhow.
func slotOf(ttl time.Duration) time.Duration {
	return min(max(ttl/20, 2*nap), 100*time.Millisecond)
}

// ledger makes stalls of one part of a run out of many small waits, which come in
// the order of time. Waits that are long stand alone; stretches with many short ones
// are joined.
type ledger struct {
	on    string
	start int64 // of the run
	slot  time.Duration
	tell  func(history.Event)

	now, busy stretch
	lost      atomic.Int64 // in all, of waits that are longer than an idle machine's
}

// stretch is a time of which a part was lost.
type stretch struct {
	from, to      int64
	lost, longest time.Duration
}

func (s stretch) length() time.Duration { return time.Duration(s.to - s.from) }

func (s stretch) and(o stretch) stretch {
	if s.to == 0 {
		return o
	}
	return stretch{from: min(s.from, o.from), to: o.to, lost: s.lost + o.lost, longest: max(s.longest, o.longest)}
}

// add takes what was lost between two moments.
func (l *ledger) add(from, to int64, lost time.Duration) {
	if lost > nap/busyShare {
		l.lost.Add(int64(lost))
	}
	if lost >= aloneFrom*l.slot {
		l.flush()
		l.out(stretch{from: to - int64(lost), to: to, lost: lost, longest: lost})
		return
	}
	l.now = l.now.and(stretch{from: min(from, to-int64(lost)), to: to, lost: lost, longest: lost})
	if l.now.length() >= l.slot {
		l.shut()
	}
}

// shut judges a slot: another busy one makes the stretch longer, a quiet one ends it.
func (l *ledger) shut() {
	slot := l.now
	l.now = stretch{}
	if slot.lost*busyShare >= slot.length() && slot.lost > 0 {
		l.busy = l.busy.and(slot)
		return
	}
	l.out(l.busy)
	l.busy = stretch{}
}

// flush tells what is not told yet.
func (l *ledger) flush() {
	l.shut()
	l.out(l.busy)
	l.busy = stretch{}
}

func (l *ledger) out(s stretch) {
	if s.lost >= l.slot {
		l.tell(history.Event{T: s.from - l.start, Stall: &history.Stall{On: l.on, For: s.length(), Lost: min(s.lost, s.length()), Longest: s.longest}})
	}
}

// stalls are those of a run.
type stalls struct {
	slot time.Duration
	own  *ledger // of this process
	end  context.CancelFunc
	all  sync.WaitGroup

	mu     sync.Mutex
	events []history.Event
}

// watch begins to measure this process and the servers.
func (s *stalls) watch(w *process.World, start int64) {
	ctx, cancel := context.WithCancel(context.Background())
	s.own, s.end = s.ledger(history.Harness, start), cancel
	s.all.Go(func() { doze(ctx, s.own) })
	s.all.Go(func() {
		ledgers := map[string]*ledger{}
		for _, name := range w.Nodes() {
			ledgers[name] = s.ledger(name, start)
		}
		w.FollowWaits(ctx, func(server string, from, to int64, lost time.Duration) {
			if l := ledgers[server]; l != nil {
				l.add(from, to, lost)
			}
		})
		for _, l := range ledgers {
			l.flush()
		}
	})
}

func (s *stalls) ledger(on string, start int64) *ledger {
	return &ledger{on: on, start: start, slot: s.slot, tell: s.add}
}

// add takes a stall, of a client too.
func (s *stalls) add(ev history.Event) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.events = append(s.events, ev)
}

// close ends the measuring. It may never have begun.
func (s *stalls) close() {
	if s.end != nil {
		s.end()
	}
	s.all.Wait()
}

// record writes the stalls into the history. A client that the nemesis stops wakes
// late as well, and that is no stall.
func (s *stalls) record(r *history.Recorder) {
	s.mu.Lock()
	defer s.mu.Unlock()
	events := r.Events()
	pauses, end := pausesOf(events), int64(0)
	for _, ev := range events {
		end = max(end, ev.T)
	}
	for _, ev := range s.events {
		for _, left := range without(ev, pauses[ev.Stall.On]) {
			if left.Stall.Lost >= s.slot && left.T < end { // after that servers are ended
				r.Append(left)
			}
		}
	}
	s.events = nil
}

// span is a time for which a client was stopped.
type span struct {
	from, to int64
	fault    int
}

// pausesOf are the times for which the nemesis had stopped each client.
func pausesOf(events []history.Event) map[string][]span {
	out := map[string][]span{}
	for _, ev := range events {
		n := ev.Nemesis
		if n == nil || n.Fault != "pause" {
			continue
		}
		for _, on := range n.On {
			if n.Phase == history.Start {
				out[on] = append(out[on], span{from: ev.T - n.Took, to: math.MaxInt64, fault: n.ID})
			}
			for i := range out[on] {
				if p := &out[on][i]; n.Phase == history.Stop && p.fault == n.ID {
					p.to = ev.T
				}
			}
		}
	}
	return out
}

// without cuts pauses out of a stall. One for which its part stood still falls into
// pieces; of one with many short waits nobody knows which were those of the pause, so
// that its whole length is taken off.
func without(ev history.Event, pauses []span) []history.Event {
	left := []span{{from: ev.T, to: ev.T + int64(ev.Stall.For)}}
	lost := int64(ev.Stall.Lost)
	for _, p := range pauses {
		var next []span
		for _, s := range left {
			if p.to <= s.from || s.to <= p.from {
				next = append(next, s)
				continue
			}
			lost -= min(p.to, s.to) - max(p.from, s.from)
			next = append(next, span{from: s.from, to: p.from}, span{from: p.to, to: s.to})
		}
		left = next
	}
	if ev.Stall.Lost < ev.Stall.For {
		stall := *ev.Stall
		stall.Lost = time.Duration(max(lost, 0))
		stall.Longest = min(stall.Longest, stall.Lost)
		return []history.Event{{T: max(ev.T, 0), Stall: &stall}}
	}
	var out []history.Event
	for _, s := range left {
		if d := time.Duration(s.to - s.from); d > 0 {
			out = append(out, history.Event{T: max(s.from, 0), Stall: &history.Stall{On: ev.Stall.On, For: d, Lost: d, Longest: d}})
		}
	}
	return out
}
