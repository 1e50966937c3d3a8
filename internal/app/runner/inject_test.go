package runner

import (
	"testing"

	"github.com/holdfast-io/holdfast/internal/app/plan"
)

func TestEveryKindIsInjected(t *testing.T) {
	for _, kind := range plan.Kinds() {
		if row := injections[kind]; row.effect == 0 || row.moment == 0 || row.action == nil {
			t.Errorf("injections needs a row for %s, with an effect, a moment and an action", kind)
		}
	}
	if len(injections) != len(plan.Kinds()) {
		t.Errorf("injections has %d rows for the %d kinds of package plan", len(injections), len(plan.Kinds()))
	}
}
