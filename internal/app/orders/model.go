package orders

import (
	"maps"
	"slices"
)

// node is the state of one worker: all replies that it has had, without the rounds of a poll.
type node struct {
	id     Hash
	parent *node
	next   Request
	// keys are those of the step that led here, and printed is all output so far.
	keys     []Change
	printed  Hash
	children map[transition]*node
	// effects are what the next request has done with different data.
	effects []*effect
}

// transition is what a worker sees and does in a step.
type transition struct {
	reply, printed Hash
	next           Request
}

// effect is a step that repeats whenever its keys have the same values.
type effect struct {
	Step
	to *node
	// round is the number of requests in the poll that the step completes, or 0.
	round int
}

// state is that of all workers and keys.
type state struct {
	workers []*node
	values  map[Hash]Hash
	// data is a hash of the values, and output one of the printed lines in their order.
	data, output Hash
}

func (s state) id() Hash {
	id := s.data.Append(s.output)
	for _, w := range s.workers {
		id = id.Append(w.id)
	}
	return id
}

func (s state) hasEnded(worker int) bool { return s.workers[worker-1].next == Request{} }

func (s state) isFinal() bool {
	return !slices.ContainsFunc(s.workers, func(w *node) bool { return w.next != Request{} })
}

func (s state) has(keys []Change) bool {
	return !slices.ContainsFunc(keys, func(c Change) bool { return s.values[c.Key] != c.Before })
}

// effect returns what a worker's next request does, or nil if no run has shown that.
func (s state) effect(worker int) *effect {
	for _, e := range s.workers[worker-1].effects {
		if s.has(e.Keys) {
			return e
		}
	}
	return nil
}

const (
	// maxRound is the greatest number of requests in one round of a poll.
	maxRound = 6
	// minRounds is how often a worker must be ready to repeat requests for them to be a poll.
	minRounds = 4
)

// model predicts runs from the records of earlier ones.
type model struct {
	start                  state
	seesOutput, seesMemory bool
	nodes                  Hash
	// judged has the outcomes of the runs.
	judged map[Hash]bool
	// bounded has the sites of loops that look like polls, but end after a few rounds.
	bounded map[Hash]bool
	// probes are orders that test whether a loop is a poll. probed has the sites of all such loops.
	probes []Order
	probed map[Hash]bool
	// contradictions counts the runs that differed from a prediction.
	contradictions int
}

// newModel keeps the maps, which outlast a model.
func newModel(first *Record, bounded, probed map[Hash]bool) *model {
	m := &model{seesOutput: first.SeesOutput, seesMemory: first.SeesMemory, judged: map[Hash]bool{}, bounded: bounded, probed: probed}
	m.start.values = map[Hash]Hash{}
	for _, request := range first.First {
		m.start.workers = append(m.start.workers, m.newNode(request))
	}
	return m
}

func (m *model) newNode(next Request) *node {
	m.nodes++
	return &node{id: m.nodes, next: next, children: map[transition]*node{}}
}

// apply returns the state after a step.
func (m *model) apply(s state, e *effect) state {
	s.workers = slices.Clone(s.workers)
	s.workers[e.Worker-1] = e.to
	if m.seesOutput && e.Printed != 0 {
		s.output = s.output.Append(e.Printed)
	}
	if slices.ContainsFunc(e.Keys, func(c Change) bool { return c.Before != c.After }) {
		s.values = maps.Clone(s.values)
		for _, c := range e.Keys {
			s.values[c.Key] = c.After
			s.data += c.Key.Append(c.After) - c.Key.Append(c.Before)
		}
	}
	return s
}

// outcome identifies what the invariant can see of a final state.
func (m *model) outcome(s state) Hash {
	if m.seesMemory {
		return s.id()
	}
	outcome := s.data.Append(s.output)
	for _, w := range s.workers {
		outcome = outcome.Append(w.printed)
	}
	return outcome
}

// learn adds the effects of a run. It returns false if the run shows that a loop is no poll; the
// model is then of no further use.
func (m *model) learn(r *Record) bool {
	s, order := m.start, Order{}
	rounds := map[*node]int{}
	for _, step := range r.Steps {
		from := s.workers[step.Worker-1]
		e, known := m.effectOf(from, step), s.effect(step.Worker)
		if s.hasEnded(step.Worker) || !s.has(step.Keys) || known != nil && (known.to != e.to || !slices.Equal(known.Keys, e.Keys)) {
			return m.contradict(from, rounds)
		}
		if known == nil {
			from.effects = append(from.effects, e)
		}
		s, order = m.apply(s, e), append(order, step.Worker)
		if e.round == 0 {
			continue
		}
		rounds[e.to]++
		if !m.probed[e.Next.Site] {
			m.probed[e.Next.Site] = true
			m.probes = append(m.probes, order.Then(step.Worker, (minRounds-1)*e.round))
		}
	}
	if s.isFinal() && !r.Expired {
		m.judged[m.outcome(s)] = true
	}
	return true
}

// contradict blames a wrong prediction on the worker's latest loop, if that was short.
func (m *model) contradict(at *node, rounds map[*node]int) (usable bool) {
	for ; at != nil; at = at.parent {
		loops := slices.ContainsFunc(at.effects, func(e *effect) bool { return e.round > 0 })
		if rounds[at] >= minRounds {
			break
		}
		if (rounds[at] > 0 || loops) && !m.bounded[at.next.Site] {
			m.bounded[at.next.Site] = true
			return false
		}
	}
	m.contradictions++
	return true
}

// effectOf returns where a step takes its worker.
func (m *model) effectOf(from *node, step Step) *effect {
	if to, round := pollStart(from, step); to != nil && !m.bounded[step.Next.Site] {
		return &effect{step, to, round}
	}
	t := transition{step.Reply, step.Printed, step.Next}
	if from.children[t] == nil {
		to := m.newNode(step.Next)
		to.parent, to.keys, to.printed = from, step.Keys, from.printed
		if step.Printed != 0 {
			to.printed = from.printed.Append(step.Printed)
		}
		from.children[t] = to
	}
	return &effect{Step: step, to: from.children[t]}
}

// pollStart returns the earlier state of a worker that is about to repeat a request, and has left
// no trace since. It returns nil if there is none.
func pollStart(from *node, step Step) (start *node, round int) {
	final, changed := map[Hash]Hash{}, map[Hash]bool{}
	keys := step.Keys
	for at := from; at != nil && round < maxRound && step.Printed == 0 && at.printed == from.printed; at = at.parent {
		round++
		for _, c := range keys {
			if c.Before == c.After {
				continue
			}
			if _, ok := final[c.Key]; !ok {
				final[c.Key] = c.After
			}
			changed[c.Key] = true
			if final[c.Key] == c.Before {
				delete(changed, c.Key)
			}
		}
		if at.next == step.Next && len(changed) == 0 {
			return at, round
		}
		keys = at.keys
	}
	return nil, 0
}
