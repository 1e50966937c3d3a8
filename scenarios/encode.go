package scenarios

import (
	"encoding"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/nemesis"
)

// Encode returns the YAML for a generated scenario, which [Parse] reads back to an equivalent value. It omits the
// settings that have their defaults or no effect. It returns an error for a value that a file cannot express, such as
// a span with both TTLs and time units. Other validation is left to Parse.
func Encode(s *Scenario) ([]byte, error) {
	e, usual := &encoder{}, defaults()
	doc := mapping{}
	put := func(key string, value any) { doc = append(doc, entry{key, value}) }
	putMap := func(key string, items mapping) {
		if len(items) > 0 {
			put(key, items)
		}
	}
	put("name", s.Name)
	put("about", s.About)
	if s.Source != "" {
		put("source", s.Source)
	}
	if only, ok := s.Topology[Default]; ok && len(s.Topology) == 1 {
		put("topology", string(only))
	} else {
		put("topology", e.value(reflect.ValueOf(s.Topology)))
	}
	putMap("nodes", e.sorted(reflect.ValueOf(s.Nodes)))
	putMap("servers", e.set(reflect.ValueOf(s.Servers)))
	put("clients", s.Clients)
	if len(s.Locks) > 0 {
		put("locks", e.value(reflect.ValueOf(s.Locks)))
	}
	putMap("workload", e.changed(reflect.ValueOf(s.Workload.effective()), reflect.ValueOf(usual.Workload)))
	put("length", e.value(reflect.ValueOf(s.Length)))
	var steps []any
	for _, st := range s.Nemesis {
		steps = append(steps, e.step(st))
	}
	if len(steps) > 0 {
		put("nemesis", steps)
	}
	if s.Random != nil {
		put("random", e.set(reflect.ValueOf(*s.Random)))
	}
	putMap("final", e.changed(reflect.ValueOf(s.Final), reflect.ValueOf(usual.Final)))
	putMap("expect", e.expect(s.Expect))
	putMap("coverage", e.set(reflect.ValueOf(s.Coverage)))
	doc = slices.DeleteFunc(doc, func(item entry) bool { return s.Drawn.includes(item.key) })
	var out strings.Builder
	writeMap(&out, "", "", doc)
	if e.err != nil {
		return nil, fmt.Errorf("encode scenario %s: %w", s.Name, e.err)
	}
	return []byte(out.String()), nil
}

// Validate returns an error if a generated scenario could not be loaded from a file, for example
// because a fault names a client that it does not have.
func (s *Scenario) Validate() error {
	text, err := Encode(s)
	if err == nil {
		_, err = Parse(s.Name, text)
	}
	if err != nil {
		return fmt.Errorf("invalid plan: %w", err)
	}
	return nil
}

// encoder turns values into mappings, lists and scalars, in the order of their fields.
type encoder struct{ err error }

func (e *encoder) fail(format string, args ...any) {
	if e.err == nil {
		e.err = fmt.Errorf(format, args...)
	}
}

func (e *encoder) value(v reflect.Value) any {
	v = reflect.Indirect(v)
	if span, ok := v.Interface().(nemesis.Span); ok && span.TTLs != 0 && span.Fixed != 0 {
		e.fail("the duration %v mixes TTLs and time units, which a scenario file cannot express", span)
	}
	if r, ok := v.Interface().(LockRetries); ok {
		return r.N // unquoted
	}
	if m, ok := v.Interface().(encoding.TextMarshaler); ok {
		b, err := m.MarshalText()
		if err != nil {
			e.fail("%w", err)
		}
		return string(b)
	}
	switch v.Kind() {
	case reflect.String:
		return v.String()
	case reflect.Slice:
		out := make([]any, v.Len())
		for i := range out {
			out[i] = e.value(v.Index(i))
		}
		return out
	case reflect.Map:
		return e.sorted(v)
	case reflect.Struct:
		return e.set(v)
	}
	return v.Interface()
}

// sorted writes a map whose keys are words.
func (e *encoder) sorted(v reflect.Value) mapping {
	keys := v.MapKeys()
	slices.SortFunc(keys, func(a, b reflect.Value) int {
		if a.String() < b.String() {
			return -1
		}
		return 1
	})
	out := mapping{}
	for _, k := range keys {
		out = append(out, entry{k.String(), e.value(v.MapIndex(k))})
	}
	return out
}

// set returns the fields of a struct that are not zero.
func (e *encoder) set(v reflect.Value) mapping { return e.changed(v, reflect.Zero(v.Type())) }

// changed returns the fields of a struct that differ from those of another, which has the defaults.
func (e *encoder) changed(v, usual reflect.Value) mapping {
	out := mapping{}
	for i := range v.NumField() {
		f := v.Field(i)
		// An empty string is never valid in a file, and stands for the default.
		isEmpty := f.Kind() == reflect.String && f.IsZero()
		if !isEmpty && !reflect.DeepEqual(f.Interface(), usual.Field(i).Interface()) {
			out = append(out, entry{keyOf(v.Type().Field(i)), e.value(f)})
		}
	}
	return out
}

func (e *encoder) step(st nemesis.Step) mapping {
	when := e.set(reflect.ValueOf(trigger(st.When)))
	if len(when) == 0 { // the beginning of the run
		when = append(when, entry{"at", nemesis.Span{}.String()})
	}
	if st.Fault == nil {
		e.fail("a step has no fault")
		return nil
	}
	out := mapping{{"when", when}, {st.Fault.Kind(), e.set(reflect.ValueOf(st.Fault))}}
	if !st.For.IsZero() {
		out = append(out, entry{"for", e.value(reflect.ValueOf(st.For))})
	}
	if len(st.Topologies) > 0 {
		out = append(out, entry{"topologies", e.value(reflect.ValueOf(st.Topologies))})
	}
	return out
}

// expect writes the per-lock form, which can express every expectation.
func (e *encoder) expect(x Expect) mapping {
	out := mapping{}
	for _, lock := range slices.Sorted(maps.Keys(x)) {
		out = append(out, entry{lock, e.sorted(reflect.ValueOf(x[lock]))})
	}
	return out
}
