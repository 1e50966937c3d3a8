package reports

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/holdfast-io/holdfast/reports/soak"
)

// randomColumn is a column of the table of a random test. Neighbors with the same group share it as a heading.
type randomColumn struct {
	group, name string
	cell        func(*soak.Lock) string
}

// randomColumns returns the columns that the locks of a report need.
func randomColumns(r *soak.Report) []randomColumn {
	differs := func(of func(*soak.Lock) string) bool {
		return slices.ContainsFunc(r.Locks, func(l *soak.Lock) bool { return of(l) != of(r.Locks[0]) })
	}
	number := func(of func(*soak.Lock) int) func(*soak.Lock) string {
		return func(l *soak.Lock) string {
			if l.Runs == 0 {
				return "-"
			}
			return strconv.Itoa(of(l))
		}
	}
	var all []randomColumn
	if scenario := func(l *soak.Lock) string { return clip(l.Scenario) }; differs(scenario) {
		all = append(all, randomColumn{name: "scenario", cell: scenario})
	}
	all = append(all, randomColumn{name: "lock", cell: func(l *soak.Lock) string { return clip(l.Name) }})
	if hasTwoTopologies(r) {
		all = append(all, randomColumn{name: "topology", cell: func(l *soak.Lock) string { return l.Topology }})
	}
	all = append(all,
		randomColumn{"", "bugs", number((*soak.Lock).BugCount)},
		randomColumn{"holds", "all", number(func(l *soak.Lock) int { return l.Holds })},
		randomColumn{"holds", "no write", number(func(l *soak.Lock) int { return l.Unwritten })},
	)
	for _, o := range r.Origins(soak.LostUpdates, soak.LateHolder, soak.Servers) {
		count := number(func(l *soak.Lock) int { return l.Count(soak.LostUpdates, o) })
		all = append(all, randomColumn{"lost updates", string(o), count})
	}
	if slices.ContainsFunc(r.Locks, (*soak.Lock).HasTokens) {
		all = append(all, randomColumn{"writes", "rejected", ifFenced(func(l *soak.Lock) int { return l.Rejected })})
		for _, o := range r.Origins(soak.BackwardTokens, soak.Servers) {
			count := ifFenced(func(l *soak.Lock) int { return l.Count(soak.BackwardTokens, o) })
			all = append(all, randomColumn{"backward tokens", string(o), count})
		}
	}
	return append(all, randomColumn{name: "linearizable", cell: (*soak.Lock).Linearizable})
}

// hasTwoTopologies reports whether a lock has two rows in one scenario.
func hasTwoTopologies(r *soak.Report) bool {
	rows := map[[2]string]bool{}
	for _, l := range r.Locks {
		rows[[2]string{l.Scenario, l.Name}] = true
	}
	return len(rows) < len(r.Locks)
}

func ifFenced(count func(*soak.Lock) int) func(*soak.Lock) string {
	return func(l *soak.Lock) string {
		if !l.HasTokens() {
			return "-"
		}
		return strconv.Itoa(count(l))
	}
}

// randomRows returns the names of the columns, and a row for each lock.
func randomRows(r *soak.Report, columns []randomColumn) [][]string {
	rows := make([][]string, 1+len(r.Locks))
	for _, c := range columns {
		rows[0] = append(rows[0], c.name)
		for i, l := range r.Locks {
			rows[1+i] = append(rows[1+i], Printable(c.cell(l)))
		}
	}
	return rows
}

// randomLegend explains the columns whose names are not enough.
const randomLegend = "no write: the lease ended, or the resource refused the token at the read or the write. " +
	"late: a holder or its write came after the end of its lease. " +
	"servers: data loss, a failover or a clock jump."

// randomTable prints one line for each lock, below two lines of headings, and what the table shows.
func (p *page) randomTable(r *soak.Report) {
	columns := randomColumns(r)
	rows := randomRows(r, columns)
	lines := make([]string, 1+len(rows))
	for i, c := range columns {
		if i == 0 || c.group != columns[i-1].group {
			padToLongest(lines)
			lines[0] += c.group
		}
		padToLongest(lines[1:])
		for n, row := range rows {
			lines[1+n] += row[i]
		}
	}
	p.add("")
	for _, line := range lines {
		p.add(strings.TrimRight(line, " "))
	}
	p.add("")
	for _, sentence := range []string{Printable(r.WithinSummary()), randomLegend, r.FencingSummary(), randomFaults(r)} {
		if sentence != "" {
			p.addWrapped("", sentence)
		}
	}
}

// padToLongest ends a column: it makes all lines as long as the longest, with a gap. Empty lines stay empty.
func padToLongest(lines []string) {
	width := 0
	for _, line := range lines {
		if line = strings.TrimRight(line, " "); line != "" {
			width = max(width, utf8.RuneCountInString(line)+2)
		}
	}
	for i, line := range lines {
		lines[i] = fmt.Sprintf("%-*s", width, line)
	}
}

// randomFaults returns a sentence with the counts of each family, or "".
func randomFaults(r *soak.Report) string {
	var families []string
	for _, f := range r.Faults {
		families = append(families, fmt.Sprintf("%s %d of %d", f.Family, f.MetHold, f.Injected))
	}
	if len(families) == 0 {
		return ""
	}
	return "Faults that met a hold: " + strings.Join(families, ", ") + "."
}

// randomBlock is the table for a Markdown summary.
func (g *Gate) randomBlock() block {
	r := soak.Summarize(g.Report)
	if r == nil {
		return block{}
	}
	columns := randomColumns(r)
	for i, c := range columns {
		if c.group != "" {
			columns[i].name = c.group + ": " + c.name
		}
	}
	table := markdownTable(escaped(randomRows(r, columns)))
	sentences := r.WithinSummary() + " " + randomLegend + " " + r.FencingSummary() + " " + randomFaults(r)
	notes := strings.Join(strings.Fields(sentences), " ")
	heading := []string{"### Random faults", "", md(notes), ""}
	return block{lines: append(heading, table[:2]...), rows: table[2:], what: "table", row: "lock"}
}
