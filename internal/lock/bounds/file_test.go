package bounds

import (
	"encoding/json"
	"errors"
	"maps"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/internal/testkit/golden"
	"github.com/holdfast-io/holdfast/scenarios"
)

const everyKey = `ttl: 20s, nodes: 3, topology: sentinel, resource: plain, work: 5s, clock-rate: 0.5%,
 at-once: 3, pause: 4s, client-timeout: 300ms,
 clock-step: {by: 2s, nodes: 2}, late-message: 20ms, cut-off: 3s, crash: {nodes: 2, aof: none, down-at-least: 12s},
 failover: {lag: 100ms, down-at-least: 6s}, harm: lost-update`

func TestEveryKeyArrives(t *testing.T) {
	want := Bounds{
		TTL: 20 * time.Second, Nodes: 3, Topology: cluster.Sentinel, Resource: scenarios.Plain, Work: 5 * time.Second,
		ClockRate: 0.005, AtOnce: 3, Pause: 4 * time.Second, ClockStep: Step{By: 2 * time.Second, Nodes: 2},
		LateMessage: 20 * time.Millisecond, CutOff: 3 * time.Second, ClientTimeout: 300 * time.Millisecond,
		Crash:    Crash{Nodes: 2, AOF: "none", DownAtLeast: 12 * time.Second},
		Failover: Failover{Lag: 100 * time.Millisecond, DownAtLeast: 6 * time.Second}, Harms: []Harm{LostUpdate},
	}
	if got := parse(t, everyKey); !reflect.DeepEqual(got, want) {
		t.Errorf("\n got %+v\nwant %+v", got, want)
	}
}

func TestFileIsReadBack(t *testing.T) {
	for _, flow := range []string{everyKey, "work: 1m30s", "work: 1500us, resource: issuing, at-once: 0"} {
		want := parse(t, flow)
		if got, err := Parse("bounds.yaml", []byte(want.File())); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%v\n got %+v\nwant %+v", err, got, want)
		}
	}
}

func TestUnlistedFaultsDoNotHappen(t *testing.T) {
	want := Default()
	want.Work = time.Second
	for _, file := range []string{"work: 1s", want.File()} {
		got, err := Parse("bounds.yaml", []byte(file))
		if err != nil || !reflect.DeepEqual(got, want) || got.HasFaults() || got.TTL != 0 {
			t.Errorf("%v\n got %+v\nwant %+v", err, got, want)
		}
	}
}

func TestExample(t *testing.T) {
	if b, err := Load(ExampleName); err != nil || b.MostFaults() != 4 {
		t.Errorf("%+v, %v", b, err)
	}
}

func TestSchemaHasTheKeysOfTheLoader(t *testing.T) {
	var published struct{ Properties map[string]any }
	if err := json.Unmarshal(Schema(), &published); err != nil {
		t.Fatal(err)
	}
	var keys []string
	for field := range reflect.TypeFor[document]().Fields() {
		keys = append(keys, field.Tag.Get("yaml"))
	}
	slices.Sort(keys)
	if got := slices.Sorted(maps.Keys(published.Properties)); !slices.Equal(got, keys) {
		t.Errorf("the schema has %v, and the loader %v", got, keys)
	}
}

func TestErrorsHaveTheirPlace(t *testing.T) {
	for name, file := range map[string]string{
		"empty":                "",
		"no work":              "ttl: 5s\n",
		"misspelled key":       "work: 1s\npuase: 2s\n",
		"duration in TTLs":     "work: 0.5ttl\n",
		"negative":             "work: 1s\npause: -1s\n",
		"too long":             "work: 1s\ncrash: {aof: none, down-at-least: 2h}\n",
		"short TTL":            "work: 1s\nttl: 5ms\n",
		"zero TTL":             "work: 1s\nttl: 0\n",
		"rate without percent": "work: 1s\nclock-rate: 0.1\n",
		"rate out of range":    "work: 1s\nclock-rate: NaN%\n",
		"too many nodes":       "work: 1s\nnodes: 10\n",
		"step without a size":  "work: 1s\nclock-step: {nodes: 2}\n",
		"crash without aof":    "work: 1s\ncrash: {nodes: 1}\n",
		"crash of no node":     "work: 1s\ncrash: {nodes: 0, aof: none}\n",
		"unknown aof":          "work: 1s\ncrash: {aof: everysecond}\n",
		"failover without lag": "work: 1s\nfailover: {down-at-least: 5s}\n",
		"unknown harm":         "work: 1s\nharm: [two-holders, deadlock]\n",
		"no harm":              "work: 1s\nharm: []\n",
	} {
		t.Run(name, func(t *testing.T) {
			_, err := Parse("bounds.yaml", []byte(file))
			golden.Error(t, err)
			if _, ok := errors.AsType[*scenarios.Error](err); !ok {
				t.Errorf("%v has no position", err)
			}
		})
	}
}

func TestScale(t *testing.T) {
	want := parse(t, `ttl: 20s, nodes: 3, topology: sentinel, resource: plain, work: 10s, clock-rate: 1%,
 at-once: 3, pause: 8s,
 clock-step: {by: 4s, nodes: 2}, late-message: 40ms, cut-off: 6s, client-timeout: 300ms,
 crash: {nodes: 2, aof: none, down-at-least: 6s},
 failover: {lag: 200ms, down-at-least: 3s}, harm: lost-update`)
	if got := parse(t, everyKey).Scale(1); !reflect.DeepEqual(got, want) {
		t.Errorf("\n got %+v\nwant %+v", got, want)
	}
}
