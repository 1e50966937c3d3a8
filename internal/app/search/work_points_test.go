package search

import (
	"testing"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/testkit/textcase"
)

func TestEndOfWork(t *testing.T) {
	showEnds := func(f *facts.Facts) (lines []string) {
		for _, p := range (point{Facts: f}).endsOfWork(f.ProgramOf(1), 0) {
			lines = append(lines, textcase.Event(f, p.event))
		}
		return lines
	}
	textcase.Check(t, "testdata/work", textcase.Views{"ends": showEnds})
}
