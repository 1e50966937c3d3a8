package auto

import (
	"slices"
	"testing"

	"github.com/holdfast-io/holdfast/impl"
)

func TestOtherStoresGetNoRedisFaults(t *testing.T) {
	redis, other := Scenarios(impl.Spec{}), Scenarios(impl.Spec{Store: "zookeeper"})
	for name, both := range map[string]bool{"calm": true, "node-stall": true, "out-of-memory": false, "rough-weather": false} {
		if !slices.Contains(redis, name) || slices.Contains(other, name) != both {
			t.Errorf("%s: Redis gets %v, ZooKeeper %v", name, redis, other)
		}
	}
}
