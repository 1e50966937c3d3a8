package orders

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
)

// instruction is a request of a worker that has one register.
type instruction struct{ op, key int }

const (
	load      = iota
	store     // the register plus the worker's number
	increment // without a reply
	skipIfSet // the next instruction
	tryTwice  // to set a key that is 0; the register counts the failures
	lock      // the same without a limit
	unlock
)

// machine runs a program for each worker.
type machine struct {
	programs            *[3][]instruction
	keys                [4]int
	pc, register, tries [3]int
}

func (m *machine) next(w int) Request {
	if m.pc[w] >= len(m.programs[w]) {
		return Request{}
	}
	id := HashOf(fmt.Sprint(w, m.pc[w]))
	return Request{id, id}
}

func (m *machine) step(w int) Step {
	in := m.programs[w][m.pc[w]]
	key := &m.keys[in.key]
	before, reply := *key, 0
	m.pc[w]++
	switch {
	case in.op == load:
		reply, m.register[w] = *key, *key
	case in.op == store:
		*key = m.register[w] + w + 1
	case in.op == increment:
		*key++
	case in.op == unlock:
		*key = 0
	case in.op == skipIfSet:
		reply = min(*key, 1)
		m.pc[w] += reply
	case *key == 0:
		*key, reply, m.tries[w] = w+1, 1, 0
	case in.op == lock:
		m.pc[w]--
	case m.tries[w] == 0:
		m.tries[w]++
		m.pc[w]--
	default:
		m.register[w], m.tries[w] = 10, 0
	}
	return Step{Worker: w + 1, Keys: []Change{{Hash(in.key), Hash(before), Hash(*key)}}, Reply: Hash(reply), Next: m.next(w)}
}

// run follows an order, and then lets the workers take turns.
func (m *machine) run(o Order) *Record {
	r := &Record{First: []Request{m.next(0), m.next(1), m.next(2)}}
	for _, w := range slices.Concat(o, slices.Repeat(Order{1, 2, 3}, 30)) {
		if w > 0 && m.next(w-1) != (Request{}) {
			r.Steps = append(r.Steps, m.step(w-1))
		}
	}
	return r
}

func everyOutcome(m machine, seen map[machine]bool, outcomes map[[4]int]bool) {
	seen[m] = true
	ended := true
	for w := range m.programs {
		if after := m; m.next(w) != (Request{}) {
			ended = false
			after.step(w)
			if !seen[after] {
				everyOutcome(after, seen, outcomes)
			}
		}
	}
	if ended {
		outcomes[m.keys] = true
	}
}

func predict(programs [3][]instruction, limit int) (result Result, outcomes map[[4]int]bool, runs int) {
	outcomes = map[[4]int]bool{}
	run := func(o Order) *Record {
		if runs == limit {
			return nil
		}
		runs++
		m := machine{programs: &programs}
		r := m.run(o)
		outcomes[m.keys] = true
		return r
	}
	result = Predict(run(nil), run)
	return result, outcomes, runs
}

func TestAClaimCoversEveryOutcome(t *testing.T) {
	const cases = 400
	claims := 0
	for seed := range uint64(cases) {
		random := rand.New(rand.NewPCG(seed, 0))
		var programs [3][]instruction
		for w := range programs {
			for range 1 + random.IntN(3) {
				programs[w] = append(programs[w], instruction{random.IntN(lock), random.IntN(3)})
			}
			if random.IntN(2) == 0 {
				programs[w] = slices.Concat([]instruction{{lock, 3}}, programs[w], []instruction{{load, 0}, {unlock, 3}})
			}
		}
		result, got, _ := predict(programs, -1)
		want := map[[4]int]bool{}
		everyOutcome(machine{programs: &programs}, map[machine]bool{}, want)
		if result.Orders > 0 {
			claims++
		}
		if result.Orders > 0 && !maps.Equal(got, want) {
			t.Errorf("seed %d: %v has the outcomes %v, want %v", seed, programs, got, want)
		}
	}
	if claims < cases*9/10 {
		t.Errorf("%d claims for %d programs", claims, cases)
	}
}

func TestIndependentRequestsNeedOneRun(t *testing.T) {
	result, _, runs := predict([3][]instruction{{{load, 0}, {store, 0}}, {{load, 1}, {store, 1}}, {{load, 2}, {store, 2}}}, -1)
	if result.Orders != 90 || runs != 1 { // 6! / (2! 2! 2!)
		t.Errorf("%+v after %d runs", result, runs)
	}
}

func TestNoClaimWithoutProof(t *testing.T) {
	update := []instruction{{load, 0}, {store, 0}}
	racy := [3][]instruction{update, update, update}
	if result, _, _ := predict(racy, 3); result != (Result{}) {
		t.Errorf("at the limit: %+v", result)
	}
	opposite := [3][]instruction{{{lock, 0}, {lock, 1}, {unlock, 1}, {unlock, 0}}, {{load, 2}, {load, 2}, {lock, 1}, {lock, 0}, {unlock, 0}, {unlock, 1}}}
	if result, _, _ := predict(opposite, -1); result != (Result{Gap: gapStuck}) {
		t.Errorf("with a deadlock: %+v", result)
	}
	runs := 0
	run := func(o Order) *Record {
		runs++
		return (&machine{programs: &[3][]instruction{{{store, 0}}, {{store, 0}}, {{store, 0}}}, register: [3]int{10 * runs}}).run(o)
	}
	if result := Predict(run(nil), run); result != (Result{Gap: gapContradicted}) {
		t.Errorf("with hidden state: %+v", result)
	}
}
