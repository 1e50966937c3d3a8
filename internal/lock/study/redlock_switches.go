package study

import (
	"fmt"
	"maps"
	"slices"
	"time"
)

// hazard is a threat to the lock, with the scenario that shows it when there is no countermeasure.
type hazard struct {
	Name, Scenario string
}

// The names of the hazards in the table.
const (
	pausedWrite   = "pause before the write"
	lateWrite     = "late write"
	pausedAcquire = "pause while acquiring"
	slowAnswers   = "slow answers"
	deadNodes     = "two nodes dead"
	clockSteps    = "clock steps"
	clockTooFast  = "clock too fast"
	nodeForgets   = "node forgets"
)

var hazards = []hazard{
	{Name: pausedWrite, Scenario: "kleppmann-gc-pause"},
	{Name: lateWrite, Scenario: "delayed-write"},
	{Name: pausedAcquire, Scenario: "pause-during-acquire"},
	{Name: slowAnswers, Scenario: "redlock-slow-votes"},
	{Name: deadNodes, Scenario: "partition-minority"},
	{Name: clockSteps, Scenario: "kleppmann-clock-jump"},
	{Name: clockTooFast, Scenario: "redlock-clock-rate-50"},
	{Name: nodeForgets, Scenario: "crash-restart-amnesia"},
}

// Setting is a set of assumptions. Lock implements those about the client, and the substituted
// scenarios satisfy those about the environment.
type Setting struct {
	Name, About string
	Lock        string
	Instead     map[string]string // substitutes, by the scenario that they replace
	// Early is the share of each lease that its holder does not use.
	Early float64
	// Disk is set if each command waits for a disk write, whose latency is not simulated.
	Disk bool
	// Removes lists the hazards that the setting prevents. The runs must confirm it.
	Removes []string
}

// scenario returns the scenario that the setting runs for a hazard.
func (s Setting) scenario(h hazard) string {
	if name, ok := s.Instead[h.Scenario]; ok {
		return name
	}
	return h.Scenario
}

// The scenario substitutions of each assumption.
var (
	boundedRate    = map[string]string{"redlock-clock-rate-50": "redlock-clock-rate-10"}
	noStep         = map[string]string{"kleppmann-clock-jump": "redlock-clock-slew"}
	delayedRestart = map[string]string{"crash-restart-amnesia": "delayed-restart"}
	fsyncEverySec  = map[string]string{"crash-restart-amnesia": "redlock-fsync-everysec"}
	fsyncAlways    = map[string]string{"crash-restart-amnesia": "redlock-fsync-always"}
	checksVersion  = map[string]string{
		"kleppmann-gc-pause": "check-and-set-pause", "delayed-write": "check-and-set-late-write",
	}
)

// together merges the substitutions of several assumptions.
func together(parts ...map[string]string) map[string]string {
	out := map[string]string{}
	for _, p := range parts {
		maps.Copy(out, p)
	}
	return out
}

// settings returns the rows of the tables. The first is the baseline, without any assumption.
func settings() []Setting {
	const bare, telling, early = "redlock-bare", "redlock-bare-telling", 0.1
	late := []string{pausedAcquire, slowAnswers, deadNodes} // votes that come too late
	most := append(slices.Clone(late), clockSteps, clockTooFast, nodeForgets)
	return []Setting{
		{Name: "nothing", About: "votes count however late they arrive, and a client waits up to a TTL for each node", Lock: bare},
		{Name: "elapsed time", About: "the lock checks the elapsed time after all replies have arrived, and discards late votes",
			Lock: "redlock-without-node-timeout", Removes: late},
		{Name: "node timeout", About: "a client waits at most 50 ms for each node",
			Lock: "redlock-without-elapsed-check", Removes: []string{slowAnswers, deadNodes}},
		{Name: "both of these", About: "Redlock as specified, except for the drift allowance", Lock: "redlock", Removes: late},
		{Name: "holder deadline", About: "the holder knows when its lease expires, minus a tenth for clock drift, and does not write after that",
			Lock: telling, Early: early, Removes: late},
		{Name: "bounded clock rate", About: "no clock is more than 10 percent off; otherwise one is 50 percent off", Lock: bare, Instead: boundedRate},
		{Name: "bounded rate and deadline", About: "the two rows above together",
			Lock: telling, Instead: boundedRate, Early: early, Removes: append(slices.Clone(late), clockTooFast)},
		{Name: "no clock step", About: "clocks are slewed instead of stepped", Lock: bare, Instead: noStep, Removes: []string{clockSteps}},
		{Name: "fsync every second", About: "the usual setting of Redis's append-only file", Lock: bare, Instead: fsyncEverySec},
		{Name: "fsync on every write", About: "a node replies only after writing the command to disk",
			Lock: bare, Instead: fsyncAlways, Disk: true, Removes: []string{nodeForgets}},
		{Name: "delayed restart", About: "a node stays down for 1.2 TTL after a crash", Lock: bare, Instead: delayedRestart, Removes: []string{nodeForgets}},
		{Name: "all of them", About: "all rows above, with the delayed restart and without the fsync",
			Lock: "redlock-telling", Instead: together(boundedRate, noStep, delayedRestart), Early: early, Removes: most},
		{Name: "all, and the resource checks", About: "in addition, the resource rejects a write if the version has changed since the writer read it",
			Lock: "redlock-telling", Instead: together(boundedRate, noStep, delayedRestart, checksVersion), Early: early,
			Removes: append(slices.Clone(most), pausedWrite, lateWrite)},
	}
}

// switchCases returns the cases that the tables need.
func switchCases() []Case {
	var out []Case
	for _, s := range settings() {
		for _, h := range hazards {
			out = append(out, Case{Scenario: s.scenario(h), Lock: s.Lock})
		}
	}
	return append(out, calmCases()...)
}

// calmCases returns the cases that measure the cost of the safeguards without faults.
func calmCases() []Case {
	all := settings()
	return []Case{{Scenario: "calm", Lock: all[0].Lock}, {Scenario: "calm", Lock: all[len(all)-1].Lock}}
}

// seldomGranted marks a cell with runs that were harmless for the wrong reason.
const seldomGranted = "†"

// switchTable writes how many runs each hazard harmed under each setting.
func (p *page) switchTable(b Book) {
	head := []string{"assumption"}
	for _, h := range hazards {
		head = append(head, fmt.Sprintf("[%s](../../scenarios/%s.yaml)", h.Name, h.Scenario))
	}
	var rows [][]string
	for _, s := range settings() {
		row := []string{s.Name}
		for _, h := range hazards {
			row = append(row, harmed(b[Case{Scenario: s.scenario(h), Lock: s.Lock}].Ask(Harm)))
		}
		rows = append(rows, row)
	}
	p.table(head, rows)
}

// harmed formats a cell of that table.
func harmed(a Answer) string {
	mark := ""
	if a.Silent > 0 {
		mark = " " + seldomGranted
	}
	if a.Hits == 0 {
		return "**0**" + mark
	}
	return fmt.Sprintf("%d%s", a.Hits, mark)
}

// costTable writes the cost of each setting. Settings with equal costs share a row.
func (p *page) costTable(b Book) {
	var rows [][]string
	for _, s := range settings() {
		dead := b[Case{Scenario: "partition-minority", Lock: s.Lock}]
		crash := b[Case{Scenario: s.scenario(hazard{Scenario: "crash-restart-amnesia"}), Lock: s.Lock}]
		row := []string{
			s.Name, waits(dead), fmt.Sprintf("%.1f", dead.GrantsPerTTL()), ttls(dead.LongestGap()), ttls(crash.LongestGap()),
			fmt.Sprintf("%.0f %%", 100*(1-s.Early)),
		}
		at := slices.IndexFunc(rows, func(r []string) bool { return slices.Equal(r[1:], row[1:]) })
		if at >= 0 {
			rows[at][0] += ", " + s.Name
			continue
		}
		rows = append(rows, row)
	}
	p.table([]string{
		"assumption", "two nodes dead: an acquire takes", "grants per TTL", "longest time without a grant",
		"a node crashes: longest time without a grant", "usable part of a lease",
	}, rows)
}

// waits formats the median and the 99th percentile of acquire latency.
func waits(e *Evidence) string {
	return fmt.Sprintf("%s / %s", short(e.Quantile(0.5)), short(e.Quantile(0.99)))
}

// short formats a latency with only the digits that matter for comparison.
func short(d time.Duration) string {
	switch {
	case d == 0:
		return "never granted"
	case d < 100*time.Millisecond:
		return fmt.Sprintf("%.1f ms", d.Seconds()*1000)
	}
	return fmt.Sprintf("%.2f s", d.Seconds())
}

func ttls(x float64) string { return fmt.Sprintf("%.1f TTL", x) }
