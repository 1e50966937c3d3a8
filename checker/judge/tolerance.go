package judge

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
)

// ToleranceCheck is the check of a baseline's entry that records a [Tolerance], and of the finding that it has shrunk.
const ToleranceCheck = "tolerance"

// NoSize is the size of a fault that does harm however mild it is.
const NoSize = "none"

// Tolerance is the harshest value of one bound at which a lock avoids one harm, without any other fault.
type Tolerance struct {
	Harm  string `json:"harm"`
	Bound string `json:"bound"`
	// IsMinorityPrompt means that no node of a quorum lock was silent: a minority refused the holder at once.
	IsMinorityPrompt bool `json:"prompt_minority,omitempty"`
	// Size is a duration, a percentage or [NoSize]. It is empty if it is unknown, for the given Reason.
	Size   string `json:"size,omitempty"`
	Reason string `json:"reason,omitempty"`
	// IsMinimum means that a smaller value is harsher, as with a downtime.
	IsMinimum bool `json:"minimum,omitempty"`
	// IsEndOfRange means that no harsher value was searched.
	IsEndOfRange bool `json:"end_of_range,omitempty"`
	// Slack is the difference that does not count as a change, in seconds or as a fraction.
	Slack float64 `json:"slack"`
}

// parseSize returns a size in seconds or as a fraction.
func parseSize(size string) (float64, error) {
	if percent, isRate := strings.CutSuffix(size, "%"); isRate {
		value, err := strconv.ParseFloat(percent, 64)
		return value / 100, err
	}
	d, err := time.ParseDuration(size)
	return d.Seconds(), err
}

// toleranceKind matches the kinds of the entries that record a tolerance.
var toleranceKind = regexp.MustCompile(`^(two-holders|lost-update) by (work|pause|clock-step|late-message|cut-off|` +
	`clock-rate|crash-downtime|failover-lag|failover-downtime)( if no node is silent)?$`)

// CheckTolerance returns an error if a baseline's entry for a tolerance is invalid. A misspelled one would be compared
// with nothing.
func CheckTolerance(f Finding) error {
	switch {
	case f.Check != ToleranceCheck && f.Tolerates != "":
		return fmt.Errorf("it tolerates a size, so its check must be %q", ToleranceCheck)
	case f.Check != ToleranceCheck:
		return nil
	case !toleranceKind.MatchString(f.Kind):
		return fmt.Errorf("its kind %q names no harm and bound, as %q does", f.Kind, "lost-update by pause")
	case f.Tolerates == NoSize:
		return nil
	}
	if value, err := parseSize(f.Tolerates); err != nil || !(value >= 0) {
		return fmt.Errorf("it tolerates %q: use a duration, a percentage or %q", f.Tolerates, NoSize)
	}
	return nil
}

// strength orders the sizes of the tolerance's bound: a lock that tolerates more has a greater one.
func (t Tolerance) strength(size string) float64 {
	value, err := parseSize(size)
	switch {
	case err != nil:
		return math.Inf(-1)
	case t.IsMinimum:
		return -value
	}
	return value
}

// entry returns the baseline's entry that records a tolerance of a case.
func (t Tolerance) entry(c *Case) Finding {
	kind := t.Harm + " by " + t.Bound + t.Condition()
	return Finding{Lock: c.Lock, Scenario: c.Scenario, Check: ToleranceCheck, Kind: kind, Tolerates: t.Size}
}

// Condition returns the end of a phrase about a tolerance that does not always hold, or "".
func (t Tolerance) Condition() string {
	if t.IsMinorityPrompt {
		return " if no node is silent"
	}
	return ""
}

// recorded returns the size that a baseline has for a tolerance of a case, or "". If go test and the command line have
// each recorded one, the lesser counts.
func (t Tolerance) recorded(c *Case, baseline []Finding) (size string) {
	for _, f := range baseline {
		if f.accepts(t.entry(c)) && (size == "" || t.strength(f.Tolerates) < t.strength(size)) {
			size = f.Tolerates
		}
	}
	return size
}

// ShrunkFrom returns the value that a baseline has for a tolerance of a case, and reports whether it is now less.
func (t Tolerance) ShrunkFrom(c *Case, baseline []Finding) (recorded float64, hasShrunk bool) {
	size := t.recorded(c, baseline)
	recorded, _ = parseSize(size) // nothing shrinks from a size that is missing or none
	return recorded, t.Size != "" && !t.IsEndOfRange && t.strength(t.Size) < t.strength(size)-t.Slack
}

// Phrase returns, for example, "pause up to 4.9s".
func (t Tolerance) Phrase() string {
	switch bound := spelledOut(t.Bound); {
	case t.Size == "":
		return "an unknown " + bound
	case t.Size == NoSize && t.IsMinimum:
		return "no " + strings.TrimSuffix(bound, " downtime") + " (whatever its downtime)"
	case t.Size == NoSize:
		return "no " + bound
	case t.IsMinimum:
		return bound + " from " + t.Size
	case t.IsEndOfRange:
		return bound + " of " + t.Size + " (the most tried)"
	default:
		return bound + " up to " + t.Size
	}
}

// rateTolerances returns a new finding for each tolerance of a case that is less than the baseline records.
func (r *Report) rateTolerances(c *Case) (all []rating) {
	var changes []string
	for _, t := range c.Margin.Tolerances {
		if _, hasShrunk := t.ShrunkFrom(c, r.accepted()); !hasShrunk {
			continue
		}
		changes = append(changes, fmt.Sprintf("Without %s%s, it tolerates %s; the baseline has %s.",
			HarmNoun(t.Harm), t.Condition(), t.Phrase(), t.recorded(c, r.accepted())))
		f := t.entry(c)
		f.Tolerates = ""
		all = append(all, rating{Finding: f, State: New})
	}
	if shown := c.Margin.Shrinkage; shown != nil {
		changes = append(changes, shown.Summary)
	}
	replayed := violationOfHarm(*c.Run)
	for i := range all {
		v := checker.Found{
			Kind: all[i].Kind, Summary: strings.Join(changes, " "), Severity: cmp.Or(replayed.Severity, checks.Limit),
			Title: "the lock tolerates less than its baseline records",
			Fix: "Undo the change to the lock or to its bounds. To accept the new sizes, use --update-baseline, " +
				"or HOLDFAST_ACCEPT=1 in go test.",
		}
		if i == 0 {
			v.Ops, v.Calls, v.Source, v.Schedule = replayed.Ops, replayed.Calls, replayed.Source, replayed.Schedule
		}
		all[i].Violation, all[i].Severity = v, v.Severity
	}
	return all
}

// toleranceGaps returns the tolerances of a case that are unknown. One that the baseline records could have shrunk.
func (r *Report) toleranceGaps(c *Case) (gaps []Gap) {
	for _, t := range c.Margin.Tolerances {
		if t.Size != "" {
			continue
		}
		reason := "the tolerated " + spelledOut(t.Bound) + " is unknown: " + t.Reason
		gap := Gap{Lock: c.Lock, Scenario: c.Scenario, Reason: reason, State: Tolerated, Runs: 1, Repeat: c.Repeat}
		if t.recorded(c, r.accepted()) != "" {
			gap.State = New
		}
		gaps = append(gaps, gap)
	}
	return gaps
}

// measuredTolerances returns an entry for each tolerance that was searched, even in vain.
func (r *Report) measuredTolerances() (entries []Finding) {
	for i := range r.Cases {
		if c := &r.Cases[i]; c.Margin != nil {
			for _, t := range c.Margin.Tolerances {
				entries = append(entries, t.entry(c))
			}
		}
	}
	return entries
}

// changedTolerances returns an entry for each tolerance that the baseline lacks, or has with another size. A lock
// whose runs differ keeps the least that it has shown.
func (r *Report) changedTolerances() (entries []Finding) {
	varies := slices.ContainsFunc(r.Cases, func(c Case) bool { return c.Varies })
	for i := range r.Cases {
		c := &r.Cases[i]
		if c.Margin == nil {
			continue
		}
		for _, t := range c.Margin.Tolerances {
			recorded := t.recorded(c, r.accepted())
			_, hasShrunk := t.ShrunkFrom(c, r.accepted())
			hasGrown := !varies && t.strength(t.Size) > t.strength(recorded)+t.Slack
			if t.Size != "" && (recorded == "" || hasShrunk || hasGrown) {
				entries = append(entries, t.entry(c))
			}
		}
	}
	return entries
}

// LacksTolerances reports whether the report has a baseline that does not record every size of a case.
func (r *Report) LacksTolerances(c *Case) bool {
	isUnrecorded := func(t Tolerance) bool { return t.Size != "" && t.recorded(c, r.accepted()) == "" }
	return r.Baseline != nil && slices.ContainsFunc(c.Margin.Tolerances, isUnrecorded)
}
