package scenarios

import (
	"fmt"
	"time"

	"github.com/holdfast-io/holdfast/internal/family"
	"github.com/holdfast-io/holdfast/nemesis"
)

// Random is a nemesis that draws its faults from the seed of the run. Its keys are named after Jepsen's flags.
type Random struct {
	// Nemesis lists the families of faults: partition, failover, clock, pause, kill and slow. Default all.
	Nemesis []string `yaml:"nemesis"`
	// Interval is the mean wait of a family between healing a fault and injecting the next. Default 2ttl.
	Interval nemesis.Span `yaml:"nemesis-interval"`
	// TimeLimit is the total time for each lock. The commands run and gate divide it into independent runs, each of
	// at most the scenario's Length. Default 0: one run.
	TimeLimit nemesis.Span `yaml:"time-limit"`
}

// MostTimeLimit is the longest total time of a random nemesis.
const MostTimeLimit = 30 * 24 * time.Hour

func (d *decoder) checkRandom(f *document) {
	const at = "/random"
	r := f.Random
	if r == nil {
		return
	}
	if d.has(at+"/nemesis") && len(r.Nemesis) == 0 {
		d.fail(at+"/nemesis", "list at least one family of faults, or omit this key to use all")
	}
	for i, name := range r.Nemesis {
		d.word(fmt.Sprintf("%s/nemesis/%d", at, i), name, family.Words())
	}
	if d.has(at + "/nemesis-interval") {
		d.positive(at+"/nemesis-interval", r.Interval)
	}
	if limit := r.TimeLimit; d.has(at+"/time-limit") && (limit.Fixed < time.Second || limit.Fixed > MostTimeLimit) {
		d.fail(at+"/time-limit", "%v is not a valid time limit: use a value from 1s to %.0fh, such as 10m",
			limit, MostTimeLimit.Hours())
	}
	if len(f.Expect) > 0 {
		d.fail("/expect", "a scenario with random faults has no expected result: remove expect, and use --fail-on or a baseline")
	}
	if !f.Final.Heal {
		d.fail("/final/heal", "random faults are always healed at the end: remove heal")
	}
}
