package auto

import (
	"testing"

	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/lock/explore"
)

func TestAnEffortAppliesToEverySizeButQuick(t *testing.T) {
	effort := Effort{Seeds: 5, Exhaustive: true}
	for size, want := range map[Size][3]int{
		Whole: {5, 0, drawnRuns}, Explore: {5, 0, 5 * explore.DefaultDrawn}, Quick: {1, 1, drawnRuns},
	} {
		e := Search{Size: size, Effort: effort}.limited()
		if got := [3]int{size.Seeds(impl.Spec{}, effort), e.PerClass, e.Drawn}; got != want {
			t.Errorf("size %d has the seeds, plans per class and drawn plans %v, want %v", size, got, want)
		}
	}
}
