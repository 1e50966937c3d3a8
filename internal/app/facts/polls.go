package facts

import "github.com/holdfast-io/holdfast/internal/app/trace"

// Polls answers which requests of a run may be the polls of an idle worker.
type Polls struct {
	facts *Facts
	// findsKey has the requests after which a key that they use exists.
	findsKey map[int]bool
}

// Polls returns the answers for the run.
func (f *Facts) Polls() Polls {
	p := Polls{f, map[int]bool{}}
	for i := range f.Accesses {
		if a := &f.Accesses[i]; a.Exists() {
			p.findsKey[a.Event] = true
		}
	}
	return p
}

// ChangesNothing reports whether a request has left all data and all locks as they were. A server that is called by
// HTTP may count even the calls that only read.
func (p Polls) ChangesNothing(event int) bool {
	switch e := &p.facts.Events[event]; {
	case p.facts.IsRefused(event):
		return true
	case e.Kind.IsSQL():
		return !e.Got(trace.Changed|trace.Failed) && !e.Does(trace.Define) && len(e.Written) == 0
	case e.Kind == trace.Redis && e.Got(trace.False): // HSET also answers 0 if it overwrites a field
		return !e.Write || !p.findsKey[event] || e.Verb == trace.Set
	default:
		return e.Does(trace.Read) && !e.Write
	}
}

// IsHousekeeping reports whether a request comes from a task queue's framework, and writes nothing that the invariant
// reads.
func (p Polls) IsHousekeeping(event int) bool {
	f := p.facts
	isFromBroker := f.IsBrokerTraffic(event) || f.IsBrokersOwn(event)
	return isFromBroker && !(f.Events[event].Write && f.IsChecked(event))
}
