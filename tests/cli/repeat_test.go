//go:build integration

package cli

import (
	"encoding/json"
	"testing"

	"github.com/holdfast-io/holdfast/reports"
)

// A seed gives the same history whatever GODEBUG is, and so however the program was built. In these
// runs go-redis and the locks use math/rand.
func TestSameSeedSameBytes(t *testing.T) {
	for _, c := range []struct{ scenario, lock string }{
		{"node-refuses", "basic"}, {"calm", "redsync"}, {"renewal-blip", "service"},
	} {
		seen := map[string]string{} // hash to the setting
		for _, setting := range []string{"", "randseednop=1", "randseednop=0", "randseednop=1"} {
			r := program(t, []string{"GODEBUG=" + setting}, "run", c.scenario, "--lock", c.lock, "--seed", "1", "--out", "", "--format", "json")
			var d reports.Document
			if err := json.Unmarshal([]byte(r.out), &d); err != nil || len(d.Runs) != 1 || d.Runs[0].HistorySHA256 == "" {
				t.Fatalf("%s of %s with GODEBUG=%s: %v\n%.500s%.500s", c.scenario, c.lock, setting, err, r.out, r.errs)
			}
			seen[d.Runs[0].HistorySHA256] = setting
		}
		if len(seen) != 1 {
			t.Errorf("%s of %s has %d histories: %v", c.scenario, c.lock, len(seen), seen)
		}
	}
}
