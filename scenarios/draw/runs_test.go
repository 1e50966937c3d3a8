package draw

import (
	"slices"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/core/family"
)

func TestRunsDivideTheTimeLimit(t *testing.T) {
	test := Test{
		Scenario: parse(t, "length: 30ttl"), Families: family.Random(), Seed: 7,
		TimeLimit: time.Hour, TTL: ttl, DrawsTTL: true,
	}
	var total time.Duration
	long, ttls := 0, map[time.Duration]bool{}
	runs := slices.Collect(Runs(test))
	for _, r := range runs {
		total, ttls[r.TTL] = total+r.Length, true
		if !r.IsShort {
			long++
		}
		// The command that replays a run gives its seed, its length and its TTL.
		replay := test
		replay.Seed, replay.TimeLimit, replay.TTL, replay.DrawsTTL = r.Seed, r.Length, r.TTL, false
		r.Round = 0
		if !slices.Equal(slices.Collect(Runs(replay)), []Run{r}) {
			t.Fatalf("%+v is replayed as %+v", r, slices.Collect(Runs(replay)))
		}
	}
	if total != time.Hour || runs[0].Seed != 7 || len(ttls) < 4 || long < 5 || long > len(runs)/20 {
		t.Errorf("%d runs last %v, %d of them are long, and their TTLs are %v", len(runs), total, long, ttls)
	}
}

func TestWhichRunsAreLong(t *testing.T) {
	for name, c := range map[string]struct {
		keys        string
		families    []family.Family
		short, long bool
	}{
		"a workload of its own":  {"workload: {hold: 3s}", family.Random(), true, true},
		"a written fault":        {"nemesis: [{when: {at: 20ttl}, crash: {client: c1}}]", family.Random(), false, true},
		"a coverage of each run": {"coverage: {acquires-before: 9}", family.Random(), false, true},
		"only single messages":   {"source: none", []family.Family{family.Message}, true, false},
	} {
		test := Test{Scenario: parse(t, "length: 30ttl, "+c.keys), Families: c.families, TimeLimit: time.Hour, TTL: ttl}
		has := map[bool]bool{}
		for r := range Runs(test) {
			has[r.IsShort] = true
		}
		if has[true] != c.short || has[false] != c.long {
			t.Errorf("%s: it has short runs: %t, and long ones: %t", name, has[true], has[false])
		}
	}
}
