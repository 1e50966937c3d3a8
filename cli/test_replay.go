package cli

import (
	"slices"
	"strconv"
	"strings"

	"github.com/holdfast-io/holdfast/campaign/runs"
	"github.com/holdfast-io/holdfast/internal/app"
	"github.com/holdfast-io/holdfast/reports"
)

// replay returns the command that runs a plan, or with nil the whole search.
func (f *testFlags) replay(plan *app.Plan) string {
	secrets := f.Secrets()
	words := []string{testVerb}
	add := func(flag, quoted string, given bool) {
		if given {
			words = append(words, "--"+flag, quoted)
		}
	}
	hide := func(word string) string { return quoteWithout(word, secrets.Find(word), secrets) }
	add("workers", strconv.Itoa(f.workers), f.workers != app.DefaultWorkers)
	add("setup", hide(f.Setup), f.Setup != "")
	for _, command := range f.Requests {
		add("request", hide(command), true)
	}
	add("check", hide(f.Check), f.Check != "")
	add("once", quoteWithout(f.Once, secrets.FindKnown(f.Once), secrets), f.Once != "") // "password: .*" has none
	add("for", runs.Quote(f.stop.String()), f.stop != 0)
	for _, url := range f.Real {
		add("real", hide(url), true)
	}
	for _, address := range f.redisAddresses {
		add("redis", runs.Quote(address), true)
	}
	for _, pattern := range f.lockKeys {
		add("lock-key", quoteWithout(pattern, secrets.FindKnown(pattern), secrets), true)
	}
	add("topology", runs.Quote(f.topology), f.topology != "")
	add("server", runs.Quote(f.server), f.server != "")
	add("seed", strconv.FormatUint(f.seed, 10), f.seed != 1)
	add("fail-on", "limit", f.fenced)
	if f.outputs.allInFull {
		words = append(words, "--show-limits")
	}
	if plan != nil {
		add("plan", runs.Quote(plan.String()), true)
	} else { // these only choose plans
		add("orders", strconv.Itoa(f.orders), f.orders != app.DefaultOrders)
		add("faults", strconv.Itoa(f.faults), f.faults > 1)
		add("grace", runs.Quote(f.grace.String()), f.grace != 0)
	}
	return reports.Program() + " " + strings.Join(slices.Concat(words, []string{"--"}, quoteCommand(f.Command, secrets)), " ")
}
