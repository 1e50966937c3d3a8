package scenarios

import (
	"fmt"
	"maps"
	"slices"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/nemesis"
)

// SetNodes sets the number of independent nodes, and leaves the faults as they are.
func (s *Scenario) SetNodes(n int) {
	nodes := map[cluster.Topology]int{}
	maps.Copy(nodes, s.Nodes)
	nodes[cluster.Independent] = n
	s.Nodes = nodes
}

// Resize adapts a built-in scenario to n independent nodes. If it would then show something else, Resize changes
// nothing, and returns the reason.
//
// Those scenarios divide the nodes into two sides and the middle, which any two majorities share. Each part grows or
// shrinks as a whole:
//
//	3 nodes   n1       | n2 | n3
//	5 nodes   n1 n2    | n3 | n4 n5
//	7 nodes   n1 n2 n3 | n4 | n5 n6 n7
func (s *Scenario) Resize(n int) (whyNot string) {
	r := resizing{from: s.NodesOf(cluster.Independent), to: n}
	if r.from == r.to {
		return ""
	}
	plan := slices.Clone(s.Nemesis)
	for i, step := range plan {
		if len(plan[i:i+1].For(cluster.Independent)) > 0 {
			plan[i] = r.step(step)
		}
	}
	if r.needs != "" {
		return fmt.Sprintf("the scenario needs %s, and the lock has %d", r.needs, n)
	}
	if why := plan.Misfit(cluster.Independent, n); why != "" {
		return why
	}
	s.SetNodes(n)
	s.Nemesis, s.About = plan, fmt.Sprintf("%s Its number of nodes was changed to %d.", s.About, n)
	return ""
}

// resizing translates the steps of a scenario from one number of nodes to another.
type resizing struct {
	from, to int
	// needs describes the nodes that a step requires, if the new number does not provide them.
	needs string
}

func (r *resizing) step(step nemesis.Step) nemesis.Step {
	if completesMajority := step.When.Command != "" && step.When.Nth == r.from/2+1; completesMajority {
		step.When.Nth = r.to/2 + 1
	}
	switch f := step.Fault.(type) {
	case nemesis.Cut:
		f.From, f.To = r.targets(f.From), r.targets(f.To)
		step.Fault = f
	case nemesis.Kill:
		f.Node = r.targets(f.Node)
		step.Fault = f
	case nemesis.Clock:
		f.Node = r.targets(f.Node)
		step.Fault = f
	}
	return step
}

// targets returns the nodes that take the place of the named ones. Keywords, clients and a part of a side stay.
func (r *resizing) targets(names []string) []string {
	hasMiddle := r.from%2 == 1
	before, after := divide(r.from, hasMiddle), divide(r.to, hasMiddle)
	var resized []string
	isNamed := false
	for i, part := range before {
		lacksNode := slices.ContainsFunc(part, func(node string) bool { return !slices.Contains(names, node) })
		if len(part) > 0 && !lacksNode {
			resized, isNamed = append(resized, after[i]...), true
		}
	}
	isEven, isOneDecisiveNode := r.to%2 == 0, slices.Equal(names, before[1])
	switch {
	case !isNamed:
		return names
	case !hasMiddle && !isEven:
		r.needs = "an even number of nodes"
	case hasMiddle && r.to < 3:
		r.needs = "at least 3 nodes"
	case isOneDecisiveNode && isEven: // any two majorities then share two nodes
		r.needs = "an odd number of nodes"
	}
	return resized
}

// divide returns the names of the nodes on the first side, in the middle and on the second side.
func divide(nodes int, hasMiddle bool) [3][]string {
	var names []string
	for i := range nodes {
		names = append(names, cluster.NodeName(i+1))
	}
	side := nodes / 2
	if hasMiddle {
		side = (nodes - 1) / 2
	}
	return [3][]string{names[:side], names[side : nodes-side], names[nodes-side:]}
}
