package memo

import (
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/holdfast-io/holdfast/internal/lock/bounds"
	"github.com/holdfast-io/holdfast/reports"
)

const (
	textWidth = 100
	gap       = 3
	// cellWidth is that of the longest verdict.
	cellWidth = len("none found")
)

// textTable prints the table row by row, so the widths of its columns cannot depend on the cells.
type textTable struct {
	*Memo
	nameWidth, jobsWidth int
}

func (m *Memo) newTextTable(options []*Option, asked bounds.Bounds) textTable {
	t := textTable{Memo: m}
	if asked.Failover.Lag > 0 { // not every lock can get one
		t.jobsWidth = len("15 of 18, 3 not tried")
	}
	for _, o := range options {
		t.nameWidth = max(t.nameWidth, utf8.RuneCountInString(o.Name)+len("  "))
	}
	return t
}

func (t textTable) line(name string, cells []string) string {
	line := fmt.Sprintf("%-*s", t.nameWidth+gap, name)
	for i, column := range t.Columns()[:len(cells)] {
		width := max(len(column), cellWidth)
		if isJobs := i == len(t.Bounds.Harms); isJobs {
			width = max(width, t.jobsWidth)
		}
		line += fmt.Sprintf("%-*s ", width+gap-1, cells[i])
	}
	return strings.TrimRight(line, " ") + "\n"
}

func (t textTable) header() string { return "\n" + t.line("Options", t.Columns()) }

func (t textTable) row(o *Option) string {
	name := "  " + reports.Printable(o.Name)
	if o.Missing != "" {
		indent := strings.Repeat(" ", t.nameWidth+gap)
		lines := reports.Wrap("not run: "+o.Missing, textWidth-len(indent), "")
		return t.line(name, []string{strings.Join(lines, "\n"+indent)})
	}
	var cells []string
	for _, c := range t.Cells(o) {
		cells = append(cells, c.Text)
	}
	return t.line(name, cells)
}

func (t textTable) footer() string {
	var b strings.Builder
	for _, paragraphs := range [][]string{t.Notes(), t.Summary()} {
		for _, paragraph := range paragraphs {
			fmt.Fprintln(&b, strings.Join(reports.Wrap(paragraph, textWidth, "  "), "\n"))
		}
		b.WriteByte('\n')
	}
	return strings.TrimSuffix(b.String(), "\n")
}
