package family

// The figures that the coverage check has for a run with a random nemesis.
const (
	FigureHolds       = "holds"
	FigureHeldPercent = "held_percent"
)

// FigureInjected names the number of the family's faults. The figure is missing if the family was not drawn.
func (f Family) FigureInjected() string { return "faults_" + string(f) }

// FigureMetHold names the number of the family's faults that struck a holder or its servers.
func (f Family) FigureMetHold() string { return f.FigureInjected() + "_met_hold" }

// FigureSkipped names the number of the family's faults that were impossible at their time.
func (f Family) FigureSkipped() string { return f.FigureInjected() + "_skipped" }
