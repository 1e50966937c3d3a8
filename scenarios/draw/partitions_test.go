package draw

import (
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/nemesis"
	"github.com/holdfast-io/holdfast/scenarios"
)

// reached returns the nodes that each party reaches during a partition, including itself.
func reached(g *generator, f nemesis.Fault) map[string][]string {
	cut := nemesis.Grudge(f.(nemesis.Partition).Groups, false)
	all := map[string][]string{}
	for _, party := range append(g.nodeNames(), g.clientNames()...) {
		all[party] = slices.DeleteFunc(g.nodeNames(), func(node string) bool {
			return slices.Contains(cut, cluster.Link{From: party, To: node})
		})
	}
	return all
}

func fiveNodes(seed uint64) *generator {
	g := newGenerator(&scenarios.Scenario{Clients: 4}, options(seed, cluster.Independent))
	g.source = newSource(seed, "test")
	g.fixDeployment()
	return g
}

func TestPartitionShapes(t *testing.T) {
	for _, c := range []struct {
		name string
		draw func(*generator) (nemesis.Fault, nemesis.Trigger)
		// The numbers of nodes that the nodes and the clients reach, in ascending order.
		nodes, clients []int
		// views is the number of different sets of nodes that the clients reach.
		views int
	}{
		{"halves", (*generator).halves, []int{2, 2, 3, 3, 3}, []int{2, 2, 3, 3}, 2},
		{"bridge", (*generator).bridge, []int{3, 3, 3, 3, 5}, []int{3, 3, 3, 3}, 2},
		{"ring", (*generator).majoritiesRing, []int{3, 3, 3, 3, 3}, []int{3, 3, 3, 3}, 4},
	} {
		for seed := range uint64(20) {
			g := fiveNodes(seed)
			fault, _ := c.draw(g)
			var nodes, clients []int
			views := map[string]bool{}
			for party, seen := range reached(g, fault) {
				if strings.HasPrefix(party, "n") {
					nodes = append(nodes, len(seen))
					continue
				}
				clients = append(clients, len(seen))
				views[strings.Join(seen, " ")] = true
			}
			slices.Sort(nodes)
			slices.Sort(clients)
			if !slices.Equal(nodes, c.nodes) || !slices.Equal(clients, c.clients) || len(views) != c.views {
				t.Fatalf("%s %v: nodes reach %v, clients %v in %d views", c.name, fault, nodes, clients, len(views))
			}
		}
	}
}
