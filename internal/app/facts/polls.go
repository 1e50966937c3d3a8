package facts

import "github.com/holdfast-io/holdfast/internal/app/trace"

// Polls answers which requests of a run may be the polls of an idle worker.
type Polls struct {
	facts *Facts
	// findsKey has the requests after which a key that they use exists.
	findsKey map[int]bool
	// changesKey has the requests that have created or deleted a key.
	changesKey map[int]bool
}

// Polls returns the answers for the run.
func (f *Facts) Polls() Polls {
	p := Polls{f, map[int]bool{}, map[int]bool{}}
	exists := map[trace.Location]bool{}
	for i := range f.Accesses {
		a := &f.Accesses[i]
		if a.Exists() {
			p.findsKey[a.Event] = true
		}
		if a.Exists() != exists[a.Location] {
			p.changesKey[a.Event] = true
		}
		exists[a.Location] = a.Exists()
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
		keepsValue := !p.findsKey[event] || e.Verb == trace.Set
		return !e.Write || (keepsValue && !p.changesKey[event])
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
