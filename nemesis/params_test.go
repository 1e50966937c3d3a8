package nemesis

import (
	"reflect"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/history"
)

// An older history has only the descriptions, so those must give the same parameters.
func TestAFaultRecordsItsParameters(t *testing.T) {
	type params = history.Params
	for _, c := range []struct {
		fault Fault
		want  params
	}{
		{Delay{From: c1, To: n1, By: Span{0.5, time.Microsecond}}, params{Size: &history.Size{TTLs: 0.5, Fixed: 1000}}},
		{Clock{Jump: TTLs(-2)}, params{Size: &history.Size{TTLs: -2}}},
		{Clock{Rate: 1.1}, params{Rate: 1.1}},
		{ClientClock{Client: "c1", Jump: seconds(90)}, params{Size: &history.Size{Fixed: 90 * time.Second}}},
		{LoseReply{Client: "c1", Command: "set", Nth: 2}, params{Command: "SET", Nth: 2}},
		{Strike{Client: "c1", Deed: cluster.LoseRequest}, params{Nth: 1}},
		{
			Strike{Client: "c1", Command: "set", Nth: 2, Deed: cluster.DelayReply, By: seconds(1)},
			params{Size: &history.Size{Fixed: time.Second}, Command: "SET", Nth: 2},
		},
		{Cut{From: c1, To: n1, Mode: cluster.Reset}, params{Resets: true}},
		{Cut{From: c1, To: n1, Mode: cluster.Drop}, params{}},
		{Kill{Node: n1}, params{Keeps: history.AllKeys}},
		{Kill{Node: n1, Data: cluster.Fsynced}, params{Keeps: history.SyncedKeys}},
		{Kill{Node: n1, Data: cluster.Lose}, params{Keeps: history.NoKeys}},
		{Flush{Node: n1}, params{Keeps: history.NoKeys}},
		{Flush{Node: n1, Scripts: true}, params{Keeps: history.AllKeys}},
		{Failover{Alive: true}, params{KeepsOldPrimary: true}},
		{Failover{}, params{}},
	} {
		scene := Scene{Cluster: newFake(cluster.Replicated, 2, 1), TTL: time.Second}
		effect, err := c.fault.Inject(t.Context(), scene)
		if err != nil {
			t.Fatal(err)
		}
		recorded := *effect.start(1, c.fault.Kind(), "", 0).Nemesis
		if !reflect.DeepEqual(*recorded.Params, c.want) {
			t.Errorf("%q has %+v, want %+v", effect.What, *recorded.Params, c.want)
		}
		older := recorded
		older.Params, older.Deed = nil, ""
		if got := older.Migrated(); !reflect.DeepEqual(got, recorded) {
			t.Errorf("%q is read as %+v, %q", effect.What, *got.Params, got.Deed)
		}
	}
}
