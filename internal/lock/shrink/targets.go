package shrink

import (
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/checker/facts"
	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/nemesis"
	"github.com/holdfast-io/holdfast/scenarios"
)

var clientName = regexp.MustCompile(`\bc[0-9]+\b`)

// struckClient returns the first client among the targets of a fault, or "".
func struckClient(f facts.Fault) string { return clientName.FindString(strings.Join(f.On, " ")) }

// targetFields are the fields in which the kinds of fault name their targets.
var targetFields = []string{"Client", "Node", "From", "To", "Groups"}

// renamed returns a step whose targets have other names. A target whose new name is empty is removed from its list.
func renamed(step nemesis.Step, rename func(string) string) nemesis.Step {
	renameAll := func(names []string) (out []string) {
		for _, name := range names {
			if name = rename(name); name != "" {
				out = append(out, name)
			}
		}
		slices.Sort(out)
		return out
	}
	fault := reflect.New(reflect.TypeOf(step.Fault)).Elem()
	fault.Set(reflect.ValueOf(step.Fault))
	for _, name := range targetFields {
		field := fault.FieldByName(name)
		if !field.IsValid() {
			continue
		}
		switch targets := field.Addr().Interface().(type) {
		case *string:
			*targets = rename(*targets)
		case *[]string:
			*targets = renameAll(*targets)
		case *[][]string:
			*targets = slices.Clone(*targets)
			for i, group := range *targets {
				(*targets)[i] = renameAll(group)
			}
		}
	}
	step.Fault = fault.Interface().(nemesis.Fault)
	step.When.Client, step.When.Node = rename(step.When.Client), rename(step.When.Node)
	return step
}

// withClients returns a function that reduces a scenario to its first n clients. That returns nil if the scenario
// has no more, or if a fault needs one of the others.
func withClients(n int) func(*scenarios.Scenario) *scenarios.Scenario {
	return func(s *scenarios.Scenario) *scenarios.Scenario {
		var gone []string
		for i := n; i < s.Clients; i++ {
			gone = append(gone, cluster.ClientName(i+1))
		}
		fewer := *s
		fewer.Clients, fewer.Nemesis = n, slices.Clone(s.Nemesis)
		for i, step := range fewer.Nemesis {
			if _, isPartition := step.Fault.(nemesis.Partition); isPartition {
				fewer.Nemesis[i] = renamed(step, func(name string) string {
					if slices.Contains(gone, name) {
						return ""
					}
					return name
				})
			}
		}
		if len(gone) == 0 || fewer.Validate() != nil {
			return nil
		}
		return &fewer
	}
}

// withPlainTriggers returns a scenario whose triggers count events from the start of the run,
// or nil if they do already.
func withPlainTriggers(s *scenarios.Scenario) *scenarios.Scenario {
	plain := *s
	plain.Nemesis = slices.Clone(s.Nemesis)
	changed := false
	for i := range plain.Nemesis {
		if when := &plain.Nemesis[i].When; when.Op != "" && !when.At.IsZero() {
			when.At, changed = nemesis.Span{}, true
		}
	}
	if !changed {
		return nil
	}
	return &plain
}

// withoutFeatures returns a function for each optional part of a workload, which returns a scenario without that part,
// or nil if it has none.
func withoutFeatures() (all []func(*scenarios.Scenario) *scenarios.Scenario) {
	for _, remove := range []func(*scenarios.Workload){
		func(w *scenarios.Workload) { w.Threads = 0 },
		func(w *scenarios.Workload) { w.Depth = 0 },
		func(w *scenarios.Workload) { w.Locks, w.Order = nil, "" },
		func(w *scenarios.Workload) { w.Windows = nil },
		func(w *scenarios.Workload) { w.Impatient, w.Patience = nil, scenarios.DefaultWorkload().Patience },
		func(w *scenarios.Workload) { w.Extend = nemesis.Span{} },
		func(w *scenarios.Workload) { w.ReleaseRetries = 0 },
	} {
		all = append(all, func(s *scenarios.Scenario) *scenarios.Scenario {
			plain := *s
			remove(&plain.Workload)
			if reflect.DeepEqual(plain.Workload, s.Workload) {
				return nil
			}
			return &plain
		})
	}
	return all
}
