// Package planjson encodes generated scenarios for worker processes. Unlike a scenario file,
// the result is not validated and not meant to be stored, which makes it much cheaper to read.
package planjson

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"

	"github.com/holdfast-io/holdfast/nemesis"
	"github.com/holdfast-io/holdfast/scenarios"
)

// document is a scenario whose Nemesis field is replaced by one that names the faults' types.
type document struct {
	*scenarios.Scenario
	Nemesis []step
}

type step struct {
	nemesis.Step
	Kind  string
	Fault json.RawMessage
}

// Encode returns the text that [Decode] reads.
func Encode(s *scenarios.Scenario) (string, error) {
	doc := document{Scenario: s}
	for _, st := range s.Nemesis {
		fault, err := json.Marshal(st.Fault)
		if err != nil {
			return "", fmt.Errorf("encode plan %s: %w", s.Name, err)
		}
		doc.Nemesis = append(doc.Nemesis, step{Step: st, Kind: st.Fault.Kind(), Fault: fault})
	}
	text, err := json.Marshal(doc)
	if err != nil {
		return "", fmt.Errorf("encode plan %s: %w", s.Name, err)
	}
	return string(text), nil
}

// Decode returns the scenario that was passed to [Encode].
func Decode(text string) (*scenarios.Scenario, error) {
	doc := document{Scenario: &scenarios.Scenario{}}
	if err := json.Unmarshal([]byte(text), &doc); err != nil {
		return nil, fmt.Errorf("decode plan: %w", err)
	}
	kinds := nemesis.Kinds()
	for _, st := range doc.Nemesis {
		i := slices.IndexFunc(kinds, func(f nemesis.Fault) bool { return f.Kind() == st.Kind })
		if i < 0 {
			return nil, fmt.Errorf("decode plan %s: there is no fault %q", doc.Name, st.Kind)
		}
		fault := reflect.New(reflect.TypeOf(kinds[i]))
		if err := json.Unmarshal(st.Fault, fault.Interface()); err != nil {
			return nil, fmt.Errorf("decode plan %s: %w", doc.Name, err)
		}
		st.Step.Fault = fault.Elem().Interface().(nemesis.Fault)
		doc.Scenario.Nemesis = append(doc.Scenario.Nemesis, st.Step)
	}
	return doc.Scenario, nil
}
