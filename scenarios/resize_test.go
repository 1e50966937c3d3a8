package scenarios_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/nemesis"
	"github.com/holdfast-io/holdfast/scenarios"
)

// targetsOf returns the nodes that the steps of a scenario name, and the commands that they count.
func targetsOf(s *scenarios.Scenario) string {
	var all []string
	for _, step := range s.Nemesis.For(cluster.Independent) {
		switch f := step.Fault.(type) {
		case nemesis.Cut:
			all = append(all, fmt.Sprint(f.To))
		case nemesis.Kill:
			all = append(all, fmt.Sprint(f.Node))
		case nemesis.Pause:
			all = append(all, fmt.Sprint("command ", step.When.Nth))
		}
	}
	return strings.Join(all, " ")
}

func TestResize(t *testing.T) {
	for _, c := range []struct {
		name            string
		nodes           int
		targets, whyNot string
	}{
		{name: "crash-restart-amnesia", nodes: 3, targets: "[n3] [n1] [n2]"},
		{name: "crash-restart-amnesia", nodes: 7, targets: "[n5 n6 n7] [n1 n2 n3] [n4]"},
		{name: "crash-restart-amnesia", nodes: 4, whyNot: "an odd number"},
		{name: "crash-restart-amnesia", nodes: 1, whyNot: "at least 3"},
		{name: "extend-by-minority", nodes: 4, targets: "[n2 n3 n4]"},
		{name: "even-nodes", nodes: 6, targets: "[n4 n5 n6] [n1 n2 n3]"},
		{name: "even-nodes", nodes: 3, whyNot: "an even number"},
		{name: "pause-during-acquire", nodes: 3, targets: "command 2"},
		{name: "redlock-lost-vote", nodes: 3, targets: "[n1]"},
		{name: "silent-minority", nodes: 2, whyNot: "a minority"},
	} {
		original, err := scenarios.Load(c.name)
		if err != nil {
			t.Fatal(err)
		}
		s, before := *original, targetsOf(original)
		whyNot := s.Resize(c.nodes)
		if (whyNot == "") != (c.whyNot == "") || !strings.Contains(whyNot, c.whyNot) {
			t.Errorf("%s on %d nodes: the reason is %q, want %q", c.name, c.nodes, whyNot, c.whyNot)
		}
		if whyNot == "" && (targetsOf(&s) != c.targets || s.NodesOf(cluster.Independent) != c.nodes) {
			t.Errorf("%s on %d nodes: the targets are %s, want %s", c.name, c.nodes, targetsOf(&s), c.targets)
		}
		if targetsOf(original) != before || original.NodesOf(cluster.Independent) == c.nodes {
			t.Errorf("%s: resizing a copy has changed the original", c.name)
		}
	}
}
