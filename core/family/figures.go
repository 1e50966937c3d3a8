package family

import "sync"

// The figures that the coverage check has for a run with a random nemesis.
const (
	FigureHolds       = "holds"
	FigureHeldPercent = "held_percent"
	// FigureUnwritten counts the holds that began an update and did not get its write applied.
	FigureUnwritten = "holds_without_write"
	// FigureRejected counts the writes that the resource has rejected.
	FigureRejected = "rejected_writes"
	// FigureUncontended is 1 if no client asked for the lock while another held it.
	FigureUncontended = "uncontended"
)

// Figures returns the names of all those figures.
var Figures = sync.OnceValue(func() []string {
	names := []string{FigureHolds, FigureHeldPercent, FigureUnwritten, FigureRejected, FigureUncontended}
	for _, f := range All() {
		names = append(names, f.FigureInjected(), f.FigureMetHold(), f.FigureSkipped())
	}
	return names
})

// FigureInjected names the number of the family's faults. The figure is missing if the family was not drawn.
func (f Family) FigureInjected() string { return "faults_" + string(f) }

// FigureMetHold names the number of the family's faults that struck a holder or its servers.
func (f Family) FigureMetHold() string { return f.FigureInjected() + "_met_hold" }

// FigureSkipped names the number of the family's faults that were impossible at their time.
func (f Family) FigureSkipped() string { return f.FigureInjected() + "_skipped" }
