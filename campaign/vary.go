package campaign

import (
	"github.com/holdfast-io/holdfast/campaign/vary"
	"github.com/holdfast-io/holdfast/nemesis"
	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/scenarios"
	"github.com/holdfast-io/holdfast/store"
)

// Aliases for the types of package vary.
//
// Deprecated: Use the same names in package vary.
type (
	// Axis is [vary.Axis].
	Axis = vary.Axis
	// Cell is [vary.Cell].
	Cell = vary.Cell
)

// The parameters that a sweep can vary; see package vary.
//
// Deprecated: Use the same names in package vary.
const (
	AxisTTL   = vary.AxisTTL
	AxisPause = vary.AxisPause
	AxisFault = vary.AxisFault
	AxisHold  = vary.AxisHold
)

// Axes is [vary.Axes].
//
// Deprecated: Use [vary.Axes].
func Axes() []string { return vary.Axes() }

// ParseAxis is [vary.ParseAxis].
//
// Deprecated: Use [vary.ParseAxis].
func ParseAxis(text string) (vary.Axis, error) { return vary.ParseAxis(text) }

// Vary is [vary.Vary].
//
// Deprecated: Use [vary.Vary].
func Vary(s *scenarios.Scenario, j store.Job, axis string, v nemesis.Span) (*scenarios.Scenario, store.Job, error) {
	return vary.Vary(s, j, axis, v)
}

// Grid is [vary.Grid].
//
// Deprecated: Use [vary.Grid].
func Grid(s *scenarios.Scenario, locks []string, axes []vary.Axis, steps int, base store.Job, seeds int) ([]vary.Cell, error) {
	return vary.Grid(s, locks, axes, steps, base, seeds)
}

// SweepOf is [vary.SweepOf].
//
// Deprecated: Use [vary.SweepOf].
func SweepOf(s *scenarios.Scenario, axes []vary.Axis, cells []vary.Cell, runs []reports.Run) reports.Sweep {
	return vary.SweepOf(s, axes, cells, runs)
}
