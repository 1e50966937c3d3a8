package facts_test

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/testkit/textcase"
)

func TestRows(t *testing.T) {
	textcase.Check(t, "testdata/rows", textcase.Views{
		"rows": showRows, "changes": showChanges, "data": showData, "evidence": storeViews["evidence"],
		"overlap": showOverlap,
	})
}

func showRows(f *facts.Facts) (lines []string) {
	for _, e := range f.Events {
		for _, row := range e.Rows {
			line := fmt.Sprintf("%s w%d %s %s", textcase.Time(e.At), e.Worker, row.Change, row.Shown)
			for _, c := range row.Columns {
				line += fmt.Sprintf(" %s=%s>%s", c.Name, describeValue(f, c.Old), describeValue(f, c.New))
			}
			if row.Fate != trace.Uncommitted {
				line += fmt.Sprintf(", %s at %s", row.Fate, textcase.Time(f.Events[row.EndedBy].At))
			}
			lines = append(lines, line)
		}
	}
	return lines
}

func describeValue(f *facts.Facts, v trace.Value) string {
	switch {
	case v.IsNull():
		return "NULL"
	case v.IsTime():
		return "@" + textcase.Time(f.TimeOf(v))
	}
	return cmp.Or(v.Shown, "?")
}

func showChanges(f *facts.Facts) (lines []string) {
	for _, e := range f.Events {
		change := cmp.Or(strings.Join(e.Written, ", "), "unknown")
		if e.NoEffect {
			change = "nothing"
		}
		lines = append(lines, fmt.Sprintf("%s w%d changes %s", textcase.Time(e.At), e.Worker, change))
	}
	return lines
}

// showOverlap compares the rows of the first two uses of a table.
func showOverlap(f *facts.Facts) []string {
	switch uses := f.Data()[0]; {
	case f.ChangeSameRow(uses[0], uses[1]):
		return []string{"the same row"}
	case f.ChangeOtherRows(uses[0], uses[1]):
		return []string{"unrelated rows"}
	}
	return []string{"rows that may be related"}
}
