package orders

import (
	"cmp"
	"slices"
)

// Result is what [Predict] has covered.
type Result struct {
	// Orders is the number of all orders, without the rounds of polls. It is 0 unless all are covered.
	Orders float64
	// Gap is why they are not. It is empty if only the runs were too few.
	Gap string
}

const (
	// maxSize bounds the memory of a search. It counts the workers and values of all states.
	maxSize = 5_000_000
	// maxSurprises is the number of runs that may fail to do what was predicted.
	maxSurprises = 3

	gapContradicted = "a run differed from its prediction"
	gapExpiry       = "keys expire in some"
	gapStuck        = "workers wait for each other in some"
	gapSize         = "they are too many"
)

// Predict walks through all orders in memory, given the record of any one. It asks for a run only
// where a request meets new data, or the invariant has yet to see an outcome. It ends if run returns nil.
func Predict(first *Record, run func(Order) *Record) Result {
	p := &predictor{run: run, records: []*Record{first}, bounded: map[Hash]bool{}, probed: map[Hash]bool{}}
	if first.Obstacle != "" {
		return Result{Gap: first.Obstacle}
	}
	for p.model == nil {
		p.rebuild()
		p.explore()
	}
	if p.model.contradictions > 0 {
		p.gap = cmp.Or(p.gap, gapContradicted)
	}
	if p.stopped || p.gap != "" {
		return Result{Gap: p.gap}
	}
	return Result{Orders: p.vertices[0].count()}
}

// predictor is a search in progress.
type predictor struct {
	run             func(Order) *Record
	records         []*Record
	bounded, probed map[Hash]bool
	// model is nil if it must be rebuilt.
	model    *model
	vertices []*vertex
	misses   int
	stopped  bool
	gap      string
}

// vertex is a state, with the first path to it.
type vertex struct {
	state
	parent *vertex
	worker int
	// next leaves out the steps that complete a poll, and so has no cycles. previous has all.
	next, previous []*vertex
	// expanded is true if all steps from here are known.
	expanded bool
	mayEnd   bool
	orders   float64
	counted  bool
}

func (v *vertex) order() (o Order) {
	for ; v.parent != nil; v = v.parent {
		o = append(o, v.worker)
	}
	slices.Reverse(o)
	return o
}

// count returns the number of paths to a final state.
func (v *vertex) count() float64 {
	const limit = 1e300 // JSON has no infinity
	if v.isFinal() {
		return 1
	}
	if !v.counted {
		v.counted = true
		for _, next := range v.next {
			v.orders = min(v.orders+next.count(), limit)
		}
	}
	return v.orders
}

func (p *predictor) rebuild() {
	for p.model == nil || slices.ContainsFunc(p.records, func(r *Record) bool { return !p.model.learn(r) }) {
		clear(p.probed)
		p.model = newModel(p.records[0], p.bounded, p.probed)
	}
}

func (p *predictor) isActive() bool { return p.model != nil && !p.stopped }

// try runs an order, and expects it to make a condition true.
func (p *predictor) try(o Order, expected func() bool) {
	if len(p.records)%2 == 1 { // two workers in a critical section do harm only if they take turns
		o = o.Then(Next, max(min(len(p.records[0].Steps), MaxLength-len(o)), 0))
	}
	r := p.run(o)
	switch {
	case r == nil:
		p.stopped = true
		return
	case r.Obstacle != "":
		p.stopped, p.gap = true, r.Obstacle
		return
	}
	p.records = append(p.records, r)
	if !p.model.learn(r) {
		p.model = nil
		return
	}
	if !expected() {
		p.misses++
		if r.Expired {
			p.gap = cmp.Or(p.gap, gapExpiry)
		}
		p.gap = cmp.Or(p.gap, gapContradicted)
	}
	p.stopped = max(p.misses, p.model.contradictions) >= maxSurprises
}

// explore visits all states, those with short orders first.
func (p *predictor) explore() {
	p.vertices = []*vertex{{state: p.model.start}}
	seen := map[Hash]*vertex{p.model.start.id(): p.vertices[0]}
	for i, size := 0, 0; i < len(p.vertices) && p.isActive(); i++ {
		known := len(p.vertices)
		p.expand(p.vertices[i], seen)
		for _, v := range p.vertices[known:] {
			const overhead = 30
			size += len(v.workers) + len(v.values) + overhead
		}
		if size > maxSize {
			p.stopped, p.gap = true, gapSize
		}
	}
	for p.isActive() && len(p.model.probes) > 0 {
		probe := p.model.probes[0]
		p.model.probes = p.model.probes[1:]
		p.try(probe, func() bool { return true })
	}
	if v := p.findStuck(); v != nil && p.model != nil {
		p.gap = gapStuck
		p.run(v.order()) // only time shows how it ends
	}
}

// expand adds the states that follow one.
func (p *predictor) expand(v *vertex, seen map[Hash]*vertex) {
	isJudged := func() bool { return p.model.judged[p.model.outcome(v.state)] }
	if v.isFinal() && !isJudged() {
		p.try(v.order(), isJudged)
	}
	v.expanded = true
	for worker := 1; worker <= len(v.workers); worker++ {
		if v.hasEnded(worker) {
			continue
		}
		isKnown := func() bool { return v.effect(worker) != nil }
		if p.isActive() && !isKnown() {
			p.try(v.order().Then(worker, 1), isKnown)
		}
		if !p.isActive() || !isKnown() {
			v.expanded = false
			continue
		}
		e := v.effect(worker)
		s := p.model.apply(v.state, e)
		next := seen[s.id()]
		if next == nil {
			next = &vertex{state: s, parent: v, worker: worker}
			seen[s.id()], p.vertices = next, append(p.vertices, next)
		}
		next.previous = append(next.previous, v)
		if e.round == 0 {
			v.next = append(v.next, next)
		}
	}
}

// findStuck returns the first state from which no order reaches an end, or nil.
func (p *predictor) findStuck() *vertex {
	var queue []*vertex
	for _, v := range p.vertices {
		if v.isFinal() || !v.expanded {
			queue = append(queue, v)
		}
	}
	for ; len(queue) > 0; queue = queue[1:] {
		if v := queue[0]; !v.mayEnd {
			v.mayEnd, queue = true, append(queue, v.previous...)
		}
	}
	for _, v := range p.vertices {
		if !v.mayEnd {
			return v
		}
	}
	return nil
}
