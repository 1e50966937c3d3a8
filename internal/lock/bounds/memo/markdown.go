package memo

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/reports"
)

// markdown is a memo while it is written.
type markdown struct {
	*Memo
	strings.Builder
}

// WriteMarkdown writes the whole memo. picture is the address of the picture that [Memo.Draw] draws, or "".
func (m *Memo) WriteMarkdown(w io.Writer, picture string) error {
	d := &markdown{Memo: m}
	d.block("# " + reports.InMarkdown(strings.Replace(m.Headline(), "  ", ": ", 1)))
	if len(m.Options) > 0 {
		d.list(m.Summary())
	}
	d.paragraph("Your bounds: " + m.Deployment() + ".")
	if len(m.Options) > 0 {
		d.writeOptions(picture)
	}
	d.writeChanges()
	d.block("## Causes")
	d.block(reports.CodeBlock(m.HarmText()))
	d.block("## Not tried")
	d.block(reports.CodeBlock(m.CaveatText()))
	d.writeCommands()
	_, err := io.WriteString(w, strings.TrimSuffix(d.String(), "\n"))
	return err
}

func (d *markdown) block(text string) { d.WriteString(text + "\n\n") }

func (d *markdown) paragraph(text string) { d.block(reports.InMarkdown(text)) }

func (d *markdown) list(items []string) {
	for _, item := range items {
		d.WriteString("- " + reports.InMarkdown(item) + "\n")
	}
	d.WriteByte('\n')
}

// table writes rows, of which the first is the header.
func (d *markdown) table(rows [][]string) {
	for i, row := range rows {
		for _, cell := range row {
			fmt.Fprintf(d, "| %s ", reports.InMarkdown(cell))
		}
		d.WriteString("|\n")
		if i == 0 {
			d.WriteString(strings.Repeat("|---", len(row)) + "|\n")
		}
	}
	d.WriteByte('\n')
}

func (d *markdown) writeOptions(picture string) {
	d.block("## Options")
	rows := [][]string{slices.Insert(d.Columns(), 0, "option")}
	for _, o := range d.Options {
		row := []string{fmt.Sprintf("%s (%s)", o.Name, o.About)}
		if o.Missing != "" {
			rows = append(rows, append(row, "not run: "+o.Missing))
			continue
		}
		for _, c := range d.Cells(o) {
			row = append(row, c.Text)
		}
		rows = append(rows, row)
	}
	d.table(rows)
	d.list(d.Notes())
	if picture != "" {
		d.block(fmt.Sprintf("![%s](%s)", PictureTitle, picture))
	}
}

func (d *markdown) writeChanges() {
	if d.RemedyHeading(0) == "" {
		if limits := d.ChangeText(); limits != "" {
			d.block("## Limits")
			d.block(reports.CodeBlock(limits))
		}
		return
	}
	d.block("## Changes")
	if len(d.Remedies) == 0 {
		d.paragraph(d.RemedyHeading(0) + ".")
	}
	for i, table := range d.RemedyTables() {
		rows := [][]string{{d.RemedyHeading(i), "yours", "needed"}}
		for _, c := range table {
			rows = append(rows, []string{c.What, c.Yours, c.Needed})
		}
		d.table(rows)
	}
}

func (d *markdown) writeCommands() {
	if slices.ContainsFunc(d.Options, func(o *Option) bool { return o.Command != "" }) {
		d.block("## Repeat a row")
	}
	for _, o := range d.Options {
		if o.Command == "" {
			continue
		}
		introduction := o.Name + "."
		for _, assumption := range o.Assumed() {
			introduction += " Assumed: " + assumption + "."
		}
		d.paragraph(introduction)
		d.block(reports.CodeBlock(o.Command))
	}
}
