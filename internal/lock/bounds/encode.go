package bounds

import (
	"fmt"
	"strings"

	"github.com/holdfast-io/holdfast/core/text"
)

// File returns the text of a bounds file that [Parse] reads as b.
func (b Bounds) File() string {
	var file strings.Builder
	add := func(isSet bool, format string, args ...any) {
		if isSet {
			fmt.Fprintf(&file, format+"\n", args...)
		}
	}
	var harms []string
	for _, harm := range b.Harms {
		harms = append(harms, string(harm))
	}
	add(b.TTL > 0, "ttl: %s", text.Duration(b.TTL))
	add(true, "nodes: %d", b.Nodes)
	add(b.Topology != "", "topology: %s", b.Topology)
	add(true, "resource: %s", b.Resource)
	add(b.ClientTimeout > 0, "client-timeout: %s", text.Duration(b.ClientTimeout))
	add(true, "work: %s", text.Duration(b.Work))
	add(b.ClockRate > 0, "clock-rate: %s", ClockRate.Format(b.ClockRate))
	add(b.AtOnce < MaxAtOnce, "at-once: %d", b.AtOnce)
	add(b.Pause > 0, "pause: %s", text.Duration(b.Pause))
	add(b.ClockStep.By > 0, "clock-step: {by: %s, nodes: %d}", text.Duration(b.ClockStep.By), b.ClockStep.Nodes)
	add(b.LateMessage > 0, "late-message: %s", text.Duration(b.LateMessage))
	add(b.CutOff > 0, "cut-off: %s", text.Duration(b.CutOff))
	add(b.Crash.Nodes > 0, "crash: {nodes: %d, aof: %s, down-at-least: %s}",
		b.Crash.Nodes, b.Crash.AOF, text.Duration(b.Crash.DownAtLeast))
	add(b.Failover.Lag > 0, "failover: {lag: %s, down-at-least: %s}",
		text.Duration(b.Failover.Lag), text.Duration(b.Failover.DownAtLeast))
	add(true, "harm: [%s]", strings.Join(harms, ", "))
	return file.String()
}
