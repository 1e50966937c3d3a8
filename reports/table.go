package reports

import (
	"fmt"
	"strings"
	"unicode/utf8"
)

// minLastColumn is the narrowest that the last column of a table may be.
const minLastColumn = 24

// table adds aligned rows, of which the first is the header. The last column is wrapped.
// If too little room is left for it, it goes below its row.
func (p *page) table(rows [][]string) {
	last := len(rows[0]) - 1
	widths := make([]int, last+1)
	for _, row := range rows {
		for i, cell := range row {
			widths[i] = max(widths[i], utf8.RuneCountInString(cell))
		}
	}
	for n, row := range rows {
		head := ""
		for i, cell := range row[:last] {
			head += fmt.Sprintf("%-*s  ", widths[i], Printable(cell))
		}
		if row[last] != "" && p.width-utf8.RuneCountInString(head) >= min(minLastColumn, widths[last]) {
			p.addWrapped(head, row[last])
			continue
		}
		if head = strings.TrimRight(head, " "); head != "" { // a further line of a row has only its last cell
			p.add(head)
		}
		if n > 0 {
			p.addWrapped("    ", row[last])
		}
	}
}

// markdownTable returns the lines of a table. The first row is the header, and the cells are
// already escaped.
func markdownTable(rows [][]string) []string {
	var lines []string
	for n, row := range rows {
		lines = append(lines, "| "+strings.Join(row, " | ")+" |")
		if n == 0 {
			lines = append(lines, strings.Repeat("|---", len(row))+"|")
		}
	}
	return lines
}

// escaped returns rows with every cell escaped for markdown.
func escaped(rows [][]string) [][]string {
	out := make([][]string, len(rows))
	for n, row := range rows {
		for _, cell := range row {
			out[n] = append(out[n], md(cell))
		}
	}
	return out
}
