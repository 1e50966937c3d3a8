package reports

import (
	"io"

	"github.com/holdfast-io/holdfast/history"
	"github.com/holdfast-io/holdfast/internal/pipeline/judge"
)

// Brief prints the causes of one run.
//
// Deprecated: Use [Gate.Text], which prints each cause once over all runs.
type Brief struct {
	Run     Run
	History *history.History
	// Causes are the causes to print; nil prints all of the run's.
	Causes []Cause
	// Short omits the schedule. Line, together with Short, prints one line per cause.
	Short, Line bool
	// Where is the path of the full report.
	Where string
}

// Text prints each cause with its source line, schedule, fix and replay command.
func (b Brief) Text(w io.Writer) error {
	if b.Causes == nil {
		b.Causes = Causes(b.Run)
	}
	if len(b.Causes) == 0 {
		return Text(w, b.Run, b.History, TextOptions{})
	}
	p := newPage(TextOptions{})
	for _, c := range b.Causes {
		d := judge.NewDefect(c, &Case{Scenario: b.Run.Scenario, Repeat: repeatOf(b.Run)})
		if b.Short {
			d.Violation.Schedule = nil
		}
		if b.Line {
			p.add(Printable("VIOLATION  " + c.Name() + "   " + c.Line()))
		} else {
			p.defect(d)
		}
	}
	if b.Where != "" {
		p.addWrapped("  Report: ", b.Where)
	}
	return p.flush(w)
}
