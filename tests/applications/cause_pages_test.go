package applications

import (
	"testing"

	"github.com/holdfast-io/holdfast/internal/app/causes"
	"github.com/holdfast-io/holdfast/internal/testkit/causepage"
)

// storedExamples has the pair that gives the manual its example schedule, for each cause that has no program in
// internal/app.
var storedExamples = map[causes.ID]string{
	"shared-hold":  "gift_card",
	"old-snapshot": "refund_job",
	causes.Race:    "shop_provision",
}

func TestCausePages(t *testing.T) {
	for id, name := range storedExamples {
		t.Run(string(id), func(t *testing.T) {
			p, stored := storedPair(t, name)
			found := runWitness(t, p, p.Broken, replaying(stored.Broken)).findings[0].Violation()
			if found.Cause != string(id) {
				t.Fatalf("%s shows the cause %s", name, found.Cause)
			}
			causepage.CheckSchedule(t, root, id, found)
		})
	}
}
