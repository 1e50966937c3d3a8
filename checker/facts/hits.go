package facts

import (
	"slices"
	"sort"
	"strings"
	"time"
)

// standstill are the faults that keep a node from running commands, or a
// client from sending them.
var standstill = []string{"stall", "kill", "error-reply", "pause", "crash"}

// Hits says whether a fault keeps a client and a node from talking: the client
// is stopped, the node runs nothing, or a link between them is cut or slow. What
// happens to a single command does not: the next request gets through.
func (x *Fault) Hits(client, node string) bool {
	switch {
	case x.Fault == "failover":
		return len(x.On) > 0 && x.On[0] == node
	case slices.Contains(standstill, x.Fault):
		return slices.Contains(x.On, client) || slices.Contains(x.On, node)
	case x.Fault == "lose-reply" || x.Fault == "strike":
		return false
	}
	return slices.Contains(x.On, client+"->"+node) || slices.Contains(x.On, node+"->"+client)
}

// Disables says whether a client can do nothing while a fault lasts: it is paused,
// or no quorum of nodes is within its reach.
func (f *Facts) Disables(x *Fault, client string) bool {
	away := map[string]bool{}
	for _, on := range x.On {
		from, to, link := strings.Cut(on, "->")
		switch {
		case on == client && x.Fault == "pause":
			return true
		case link && (x.Fault == "cut" || x.Fault == "partition") && from == client:
			away[to] = true
		case link && (x.Fault == "cut" || x.Fault == "partition") && to == client:
			away[from] = true
		}
	}
	delete(away, "resource") // which is no node
	return len(away) > 0 && f.History.Header.Nodes-len(away) < f.Quorum()
}

// Ends is when a fault was over. What has died stays dead: a crash, and the
// primary that a failover has killed.
func (x *Fault) Ends() int64 {
	if x.StopIndex < 0 && (x.Fault == "crash" || x.Fault == "failover") {
		return Never
	}
	return x.Stop
}

// Felt is until when a fault may keep a client waiting. Where packets vanished TCP tries
// again later and later, so that a connection comes back when the fault has been over for
// as long as it lasted:
//
//	3     n1 is off the network
//	16    it is back; c1's request was sent again at 15 the last time
//	29    and now, at the latest
func (x *Fault) Felt(ttl time.Duration) int64 {
	end, more := x.Ends(), x.Holds(ttl)
	if slices.Contains([]string{"cut", "partition", "disconnect"}, x.Fault) {
		more = max(more, end-x.Start)
	}
	return After(end, time.Duration(more))
}

// Struck says whether some fault that was not over in a stretch of time is such a one.
func (f *Facts) Struck(from, to int64, such func(*Fault) bool) bool {
	for i := range f.Faults {
		if x := &f.Faults[i]; x.Start <= to && x.Ends() >= from && such(x) {
			return true
		}
	}
	return false
}

// LongestWay is for how many TTLs a request may be under way: a link that is
// slower by a TTL or two, or a node that stands still with requests in its
// queue, delivers them long after the fault has been healed.
const LongestWay = 3

// HeldUp says whether a command that a node ran at a time may be one that a
// fault had held up. Then its sender may have been done with it long ago.
func (f *Facts) HeldUp(client, node string, t int64) bool {
	return f.HeldUpIn(client, node, t-LongestWay*int64(f.History.Header.TTL), t)
}

// HeldUpIn says whether a command that was sent in a stretch of time may have
// been held up.
func (f *Facts) HeldUpIn(client, node string, from, to int64) bool {
	return f.Struck(from, to, func(x *Fault) bool { return x.Hits(client, node) || x.DelaysRequest(client, node) })
}

// DelaysRequest says whether a fault may deliver a command late and no other.
func (x *Fault) DelaysRequest(client, node string) bool {
	return x.late && slices.Contains(x.On, client+"->"+node)
}

// Paused is for how long a client stood still around a stretch of time. A
// pause counts with its whole length if it touches the stretch: a client that
// is stopped just before its call begins has had its deadline set already.
func (f *Facts) Paused(client string, from, to int64) int64 {
	var sum int64
	for i := range f.Faults {
		x := &f.Faults[i]
		if x.Fault == "pause" && slices.Contains(x.On, client) && x.Start <= to && x.Stop >= from {
			sum += x.Stop - x.Start
		}
	}
	return sum
}

// Slack is how far times in the history may be off. In the simulator they are
// exact. On real machines the server's clock is read from its own stamps, and
// a loaded machine is late with everything, but not the later the longer a lease is:
// 0.4 s of a lease of 8 s are no accident of measurement.
func (f *Facts) Slack() int64 {
	if f.History.Header.World == "sim" || f.History.Header.World == "" {
		return 0
	}
	return int64(min(time.Duration(f.History.Header.TTL)/20, 100*time.Millisecond))
}

// Soon is the index of the first event that certainly came after another one.
func (f *Facts) Soon(index int) int {
	slack := f.Slack()
	if slack == 0 || index < 0 || index >= len(f.History.Events) {
		return index
	}
	limit := f.History.Events[index].T + slack
	return sort.Search(len(f.History.Events), func(i int) bool { return f.History.Events[i].T > limit })
}

// Between says whether a fault is one of a client, of a node or of the links between them.
func (x *Fault) Between(client, node string) bool {
	return len(x.On) == 0 || slices.ContainsFunc(x.On, func(on string) bool {
		return on == client || on == node || on == client+"->"+node || on == node+"->"+client
	})
}
