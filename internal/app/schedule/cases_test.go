package schedule_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/causes"
	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/schedule"
	"github.com/holdfast-io/holdfast/internal/testkit/textcase"
)

func TestCases(t *testing.T) { textcase.Check(t, "testdata", textcase.Views{"diagram": showDiagram}) }

func showDiagram(f *facts.Facts) []string {
	diagram := schedule.Run{Facts: f, Evidence: causes.Diagnose(f).Evidence}.Diagrams().Schedule
	lines := []string{fmt.Sprintf("diagram, without %d steps:", diagram.Omitted)}
	for _, e := range diagram.Events {
		lines = append(lines, fmt.Sprintf("  %s %s %s", textcase.Time(time.Duration(e.T)), e.Who, e.What))
	}
	return lines
}
