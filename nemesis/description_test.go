package nemesis

import (
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/checker/facts"
	"github.com/holdfast-io/holdfast/cluster"
)

// A history has the parameters of a fault only in its description, so a new wording could change verdicts.
func TestTheChecksCanReadTheDescriptions(t *testing.T) {
	type parameters struct {
		size   Span
		rate   float64
		struck facts.StruckCommand
	}
	mixed := Span{TTLs: 0.5, Fixed: 250 * time.Microsecond}
	secondSet := facts.StruckCommand{Client: "c1", Node: "n1", Name: "SET", Nth: 2}
	for _, c := range []struct {
		fault Fault
		want  parameters
	}{
		{Delay{From: c1, To: n1, By: mixed}, parameters{size: mixed}},
		{Clock{Jump: TTLs(-2)}, parameters{size: TTLs(2)}},
		{Clock{Rate: 1.1}, parameters{rate: 1.1}},
		{ClientClock{Client: "c1", Jump: seconds(90)}, parameters{size: seconds(90)}},
		{LoseReply{Client: "c1", Command: "set", Nth: 2}, parameters{struck: secondSet}},
		{
			Strike{Client: "c1", Command: "set", Nth: 2, Deed: cluster.DelayReply, By: seconds(1)},
			parameters{size: seconds(1), struck: secondSet},
		},
	} {
		effect, err := c.fault.Inject(t.Context(), Scene{Cluster: newFake(cluster.Single, 1, 1), TTL: time.Second})
		if err != nil {
			t.Fatal(err)
		}
		recorded := facts.Fault{Fault: c.fault.Kind(), On: effect.On, What: effect.What}
		var got parameters
		got.size.TTLs, got.size.Fixed, _ = recorded.Size()
		got.rate, _ = recorded.Rate()
		got.struck, _ = recorded.Struck()
		if got != c.want {
			t.Errorf("%q is read as %+v, want %+v", effect.What, got, c.want)
		}
	}
}
