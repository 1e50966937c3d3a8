package chart

import (
	"math"
	"slices"
	"strconv"
)

// Tick is a mark on an axis. A minor tick has no label.
type Tick struct {
	Value float64
	Label string
}

// RoundTicks returns ticks at round numbers.
func RoundTicks(low, high float64) []Tick {
	span := high - low
	if !(span > 0) || math.IsInf(span, 0) {
		return []Tick{{Value: low, Label: Number(low)}}
	}
	unit := math.Pow(10, math.Floor(math.Log10(span/6)))
	step := 10 * unit
	for _, m := range []float64{1, 2, 5} {
		if m*unit >= span/6 {
			step = m * unit
			break
		}
	}
	var out []Tick
	for k := math.Ceil(low/step - 1e-9); k*step <= high+step*1e-9; k++ {
		out = append(out, Tick{Value: k * step, Label: Number(k * step)})
	}
	return out
}

// Number formats the value of a tick.
func Number(v float64) string {
	if v == 0 { // and not -0
		return "0"
	}
	return strconv.FormatFloat(v, 'g', 6, 64)
}

// wholeTicks returns ticks at integers.
func wholeTicks(low, high float64) []Tick {
	return slices.DeleteFunc(RoundTicks(low, high), func(t Tick) bool { return t.Value != math.Trunc(t.Value) })
}

// decadeTicks returns ticks for a logarithmic time axis, labeled at powers of ten, and at 2 and 5 times
// those on a short axis.
func decadeTicks(low, high float64) []Tick {
	var out []Tick
	short := high/low < 300
	for e := math.Floor(math.Log10(low)); e <= math.Ceil(math.Log10(high)); e++ {
		for m := 1.0; m < 10; m++ {
			t := Tick{Value: m * math.Pow(10, e)}
			if t.Value < low*0.999 || t.Value > high*1.001 {
				continue
			}
			if m == 1 || short && (m == 2 || m == 5) {
				t.Label = Duration(t.Value)
			}
			out = append(out, t)
		}
	}
	return out
}

// Duration formats s seconds in a suitable unit.
func Duration(s float64) string {
	switch {
	case s < 0.95e-3:
		return Number(math.Round(s*1e7)/10) + " \u00b5s"
	case s < 0.95:
		return Number(math.Round(s*1e4)/10) + " ms"
	}
	return Number(s) + " s"
}
