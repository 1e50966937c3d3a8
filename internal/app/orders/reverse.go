package orders

import (
	"cmp"
	"slices"
	"time"
)

// Turn is a request in a run, with what it may conflict on.
type Turn struct {
	Worker int
	At     time.Duration
	// Site is equal for requests of the same code.
	Site Hash
	// Data names the keys, tables and files that it uses. Writes is true if it may change one.
	Data   []string
	Writes bool
	// OnLock is true for a request about a lock. Held names those that its worker has acquired before.
	OnLock bool
	Held   []string
}

func intersect(a, b []string) bool {
	return slices.ContainsFunc(a, func(name string) bool { return slices.Contains(b, name) })
}

// Run is an order that has been run.
type Run struct {
	// Root identifies the run among those passed to [Reverse], and is inherited.
	Root  int
	Order Order
	Turns []Turn
	// Fixed is the number of turns that must keep their place.
	Fixed int
	// Overlapping is true if the locks no longer keep their holders apart.
	Overlapping bool

	reversals, preemptions int
	// onLocks counts the reversals that concerned a lock, which are the less likely to matter.
	onLocks   int
	signature Hash
}

const maxPreemptions = 2

// Reverse lets requests overtake earlier ones with which they conflict, with up to two preemptions
// in a run. Of equal code in equal workers it tries one case. No worker has to wait for a request
// that is more than window away. run returns false to end the search, which is then not complete.
func Reverse(roots []Run, window time.Duration, run func(root int, o Order) ([]Turn, bool)) (complete bool) {
	var queue []Run
	seen := map[Hash]bool{}
	add := func(r Run) {
		for _, next := range r.reversed(window) {
			if !seen[next.signature] {
				seen[next.signature], queue = true, append(queue, next)
			}
		}
		slices.SortStableFunc(queue, func(a, b Run) int {
			return cmp.Or(a.reversals+a.onLocks-b.reversals-b.onLocks, a.reversals-b.reversals)
		})
	}
	for _, r := range roots {
		r.signature = Hash(r.Root) //nolint:gosec // any number will do
		add(r)
	}
	for len(queue) > 0 {
		r, ok := queue[0], false
		if r.Turns, ok = run(r.Root, r.Order); !ok {
			return false
		}
		queue = queue[1:]
		add(r)
	}
	return true
}

// reversed returns the runs in which one request is overtaken by the first of another worker that conflicts with it.
func (r Run) reversed(window time.Duration) (all []Run) {
	roles := r.roles()
	for i := r.Fixed; i < len(r.Turns); i++ {
		first := r.Turns[i]
		requests, done := map[int]int{}, map[int]bool{first.Worker: true}
		for _, second := range r.Turns[i+1:] {
			if second.At-first.At > window {
				break
			}
			requests[second.Worker]++
			if done[second.Worker] || !r.conflict(first, second) {
				continue
			}
			done[second.Worker] = true
			next := r.overtake(i, second.Worker, requests[second.Worker])
			next.signature = r.signature.Append(first.Site).Append(roles[first.Worker]).Append(second.Site).Append(roles[second.Worker])
			if next.preemptions <= maxPreemptions && next.reversals <= maxPreemptions+1 {
				all = append(all, next)
			}
		}
	}
	return all
}

func (r Run) conflict(a, b Turn) bool {
	return (a.Writes || b.Writes) && intersect(a.Data, b.Data) && (r.Overlapping || !intersect(a.Held, b.Held))
}

// overtake returns the run in which some requests of a worker come before a turn.
func (r Run) overtake(turn, worker, requests int) Run {
	next, overtaken := r, r.Turns[turn]
	next.Order, next.Turns, next.Fixed = make(Order, turn), nil, turn+1
	for i := range min(turn, len(r.Order)) { // a worker may have had fewer requests than the order
		if r.Order[i] != Any {
			next.Order[i] = r.Turns[i].Worker
		}
	}
	next.Order = next.Order.Then(worker, requests)
	next.reversals++
	if slices.ContainsFunc(r.Turns[:turn], func(t Turn) bool { return t.Worker == overtaken.Worker }) {
		next.preemptions++
	}
	if overtaken.OnLock {
		next.onLocks++
	}
	return next
}

// roles returns a hash of the code that each worker runs.
func (r Run) roles() map[int]Hash {
	roles, seen := map[int]Hash{}, map[Hash]bool{}
	for _, t := range r.Turns {
		if id := t.Site.Append(Hash(t.Worker)); !seen[id] && len(t.Data) > 0 { //nolint:gosec // any number will do
			seen[id] = true
			roles[t.Worker] += t.Site
		}
	}
	return roles
}
