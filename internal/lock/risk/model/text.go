package model

import (
	"cmp"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/lock/risk/pauses"
	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/scenarios"
)

// known describes the source of a cause's rate.
func (p *part) known() string {
	log := p.question.Pauses
	switch {
	case p.cause == working && p.question.varied():
		work := p.log()
		return fmt.Sprintf("%s of %s holds outlast the TTL, the longest %s", formatRate(float64(work.AtLeast(p.question.TTL))), formatRate(float64(len(work.Lengths))), length(work.Longest()))
	case p.cause == working:
		return "the hold time"
	case p.cause == pausing:
		return fmt.Sprintf("%d in %s of logs, the longest %s", len(log.Lengths), length(log.Observed), length(log.Longest()))
	}
	r := p.cause.rate(&p.question.Causes)
	text := fmt.Sprintf("%s a year for each %s", formatRate(r.Yearly), p.cause.of)
	if r.Source != "" {
		text += ", ASSUMED"
	}
	return text
}

// minPrintedRate is the smallest yearly rate that is printed as a number.
const minPrintedRate = 0.001

// formatRate formats x with at least two significant digits.
func formatRate(x float64) string {
	switch {
	case x == 0:
		return "0"
	case x < minPrintedRate:
		return "<" + strconv.FormatFloat(minPrintedRate, 'f', -1, 64)
	case x >= 10:
		text := strconv.FormatFloat(math.Round(x), 'f', -1, 64)
		for i := len(text) - 3; i > 0; i -= 3 {
			text = text[:i] + "," + text[i:]
		}
		return text
	}
	digits := 1 - int(math.Floor(math.Log10(x)))
	return strings.TrimSuffix(strings.TrimRight(strconv.FormatFloat(x, 'f', digits, 64), "0"), ".")
}

// length formats a duration with at most two units: 30d, 1d12h, 2m30s, 13.3s, 303ms.
func length(d time.Duration) string {
	units := []struct {
		of   time.Duration
		name string
	}{{24 * time.Hour, "d"}, {time.Hour, "h"}, {time.Minute, "m"}, {time.Second, "s"}}
	for i, u := range units[:3] {
		if d < u.of {
			continue
		}
		text := fmt.Sprintf("%d%s", d/u.of, u.name)
		if rest := d % u.of / units[i+1].of; rest > 0 {
			text += fmt.Sprintf("%d%s", rest, units[i+1].name)
		}
		return text
	}
	if d >= time.Second {
		return d.Round(10 * time.Millisecond).String()
	}
	if d < time.Millisecond {
		return d.Round(time.Microsecond).String()
	}
	return d.Round(100 * time.Microsecond).String()
}

// String returns, for example, "4.1 (1.9 to 8.2)".
func (e Estimate) String() string {
	if e.High < minPrintedRate {
		return formatRate(e.High)
	}
	return fmt.Sprintf("%s (%s to %s)", formatRate(e.Yearly), formatRate(e.Low), formatRate(e.High))
}

// vague reports whether the interval is too wide for the point estimate to be useful.
func (e Estimate) vague() bool {
	const far = 50
	return e.High > far*max(e.Yearly, 1)
}

// sentence describes one harm. It omits a point estimate that is far below the upper bound, which
// would be falsely reassuring.
func (e Estimate) sentence(what string, isVague bool) string {
	switch {
	case isVague:
		return fmt.Sprintf("%s: these logs are too short to tell. %s to %s times a year are possible.", what, formatRate(e.Low), formatRate(e.High))
	case e.Yearly == 0:
		return fmt.Sprintf("%s: no run showed it; more than %s times a year can be ruled out.", what, formatRate(e.High))
	case e.Yearly < littleYearly:
		return fmt.Sprintf("%s less than once in 100 years, but up to %s times a year cannot be ruled out.", what, formatRate(e.High))
	case e.Yearly < 0.5:
		return fmt.Sprintf("%s about every %.0f years (%s to %s times a year).", what, 1/e.Yearly, formatRate(e.Low), formatRate(e.High))
	}
	return fmt.Sprintf("%s %s times a year (%s to %s).", what, formatRate(e.Yearly), formatRate(e.Low), formatRate(e.High))
}

// Headline returns the answer in two lines, and a third if runs failed.
func (a *Answer) Headline() []string { return a.headline(nil) }

// headline is [Answer.Headline] with the harm that a search has found, which may be nil.
func (a *Answer) headline(found *Simultaneous) []string {
	sentence := func(h Harm, e Estimate, what string) string {
		// The interval of the lost writes is also wide if one pause can lose many, however long the logs are.
		isVague := e.vague() && a.TwoHolders.vague()
		switch {
		case a.Failed > 0:
			return e.upperBound(what)
		case e.Yearly == 0 && !isVague:
			return cmp.Or(found.harmSentence(h, e, what), e.sentence(what, isVague))
		}
		return e.sentence(what, isVague)
	}
	lines := []string{
		sentence(TwoHolders, a.TwoHolders, "Two clients hold "+reports.Printable(a.Lock)+" at once"),
		sentence(LostWrite, a.LostWrite, "A write is lost"),
	}
	if a.Failed > 0 {
		lines = append(lines, fmt.Sprintf("%s failed; the upper bounds count them as harmful. Last failure: %s", count(a.Failed, "run"), reports.InLine(a.Failure)))
	}
	return lines
}

// Headline returns the headline of the answer, the harmful combinations of faults, and the warnings about its inputs.
// The receiver is a value because Report has always had the method of its embedded Answer.
func (r Report) Headline() []string {
	lines := r.Answer.headline(r.Simultaneous)
	lines = append(lines, r.Simultaneous.headline(lines)...)
	if r.ignoresTokens() {
		lines = append(lines, "Assumed: the resource ignores the lock's fencing tokens; if it checks them, "+
			"write resource: guarded in the risk file.")
	}
	for _, in := range r.Inputs {
		if in.Warning != "" {
			lines = append(lines, reports.Printable(fmt.Sprintf("Check %s: %s.", cmp.Or(in.File, "the input"), in.Warning)))
		}
	}
	return lines
}

// ignoresTokens reports whether the lock has fencing tokens that the resource does not check.
func (a *Answer) ignoresTokens() bool {
	hasTokens := len(a.parts) > 0 && slices.Contains(a.parts[0].lock.Abilities, impl.AbilityFence)
	return hasTokens && a.Resource == scenarios.Plain
}

// upperBound describes one harm when failed runs make the point estimate unreliable.
func (e Estimate) upperBound(what string) string {
	return fmt.Sprintf("%s up to %s times a year (at least %s); some runs failed, so the rate is unknown.", what, formatRate(e.High), formatRate(e.Low))
}

// SoFar returns an intermediate answer in one line. Unlike [Answer.Headline], it does not
// blame the logs for an interval that is wide for lack of runs.
func (a *Answer) SoFar() string {
	return fmt.Sprintf("two holders %v times a year, lost writes %v%s", a.TwoHolders, a.LostWrite, a.failures())
}

// failures is the suffix that marks an answer with failed runs.
func (a *Answer) failures() string {
	if a.Failed == 0 {
		return ""
	}
	return " [" + count(a.Failed, "run") + " failed]"
}

// Tables returns the rows of the two tables, each starting with its header.
func (r *Report) Tables() (causes, changes [][]string) {
	causes = [][]string{{"cause", "during a hold", "two holders", "lost writes", "based on"}}
	for _, c := range r.Causes {
		causes = append(causes, []string{c.Cause, formatRate(c.Strikes), c.TwoHolders.String(), c.LostWrite.String(), c.Known})
	}
	changes = [][]string{{"alternative", "two holders", "lost writes", "wait after a crash"}}
	row := func(what string, a *Answer) {
		changes = append(changes, []string{what + a.failures(), a.TwoHolders.String(), a.LostWrite.String(), "up to " + length(a.TTL)})
	}
	for _, c := range r.Changes {
		row(c.What, c.Answer)
	}
	for _, a := range r.TTLs {
		if a != r.Answer {
			row("a TTL of "+length(a.TTL), a)
		} else {
			row("(current: "+length(a.TTL)+")", a)
		}
	}
	return causes, changes
}

// Remarks returns what was read and the caveats that go with the numbers.
func (r *Report) Remarks() []string {
	var out []string
	for _, in := range r.Inputs {
		out = append(out, describe(in))
	}
	q := r.question
	// An event that was not seen in some period occurs fewer than 3.69 times per such
	// period, with 97.5% confidence.
	const unseen = 3.69
	switch unlogged := unseen * float64(Year) / float64(q.Pauses.Observed); {
	case q.Pauses.Observed < 24*time.Hour:
		out = append(out, fmt.Sprintf("The logs cover only %s of process time, too little to show a weekly pause. Use logs of several days or many processes.", length(q.Pauses.Observed)))
	case unlogged > 1:
		out = append(out, fmt.Sprintf("The logs cover %s of process time. A pause longer than any in them could still hit each client up to %s times a year; the intervals allow for that. More logs narrow them.",
			length(q.Pauses.Observed), formatRate(unlogged)))
	}
	if n := len(q.work.Lengths); n > 0 {
		out = append(out, fmt.Sprintf("The table has %s. A hold longer than any of them could still occur up to %s times a year; the intervals allow for that.",
			count(n, "hold"), formatRate(min(unseen/float64(n), 1)*float64(Year)/float64(q.Use.Every))))
	}
	switch {
	case r.Interrupted:
		out = append(out, "The estimate was interrupted; these are partial results.")
	case r.anyTTLFailed():
		out = append(out, "No TTL is recommended, because some runs failed.")
	case len(r.TTLs) == 1: // the lock has a fixed TTL
	case r.TwoHolders.vague():
		out = append(out, "These logs are too short to choose a TTL.")
	case r.Enough > 0 && len(r.Simultaneous.combinations()) > 0:
		out = append(out, fmt.Sprintf("The estimates alone show no benefit from a TTL above %s.", length(r.Enough)))
	case r.Enough > 0:
		out = append(out, fmt.Sprintf("These logs show no benefit from a TTL above %s, and a longer TTL means a longer wait after a holder crashes.", length(r.Enough)))
	default:
		out = append(out, "No TTL is recommended, because a longer one than could be tried might still reduce the risk.")
	}
	if len(r.TTLs) > 0 && r.TTLs[0].TTL <= q.Use.Hold {
		out = append(out, fmt.Sprintf("With a TTL of %s or less, work finishes in time only if the lock renews its lease. Abandoned work is not counted.", length(q.Use.Hold)))
	}
	if r.Resource == scenarios.Plain {
		out = append(out, "The resource accepts every write, unless an alternative says otherwise. One late write "+
			"can lose all that were made since its read, and each of them counts.")
	}
	out = append(out, r.Simultaneous.remarks()...)
	for _, p := range r.parts {
		if rate := p.cause.rate; rate != nil && rate(&q.Causes).Source != "" {
			out = append(out, fmt.Sprintf("Assumed for %s: %s.", p.cause.name, rate(&q.Causes).Source))
		}
	}
	if r.Nodes > 0 {
		out = append(out, fmt.Sprintf("The lock has %s.", count(r.Nodes, "node")))
	}
	if len(r.parts) > 0 && r.parts[0].lock.Store != "" {
		const remark = "On %s, a restarted node keeps its data, and no replica that lags takes over."
		out = append(out, fmt.Sprintf(remark, r.parts[0].lock.Store))
	}
	return append(out, "All rates are per year, with 95% intervals. Not simulated: three faults at once, "+
		"two of one kind, late messages and clocks that run fast; see docs/tools.md.")
}

// describe summarizes an input file.
func describe(in pauses.Input) string {
	covered := length(in.Covered) + " covered"
	switch {
	case in.Covered == 0:
		covered = "time covered unknown"
	case in.Processes > 1:
		covered += fmt.Sprintf(" by %d processes", in.Processes)
	}
	skipped := count(in.Skipped, "line") + " skipped"
	if in.Skipped > 0 {
		skipped += fmt.Sprintf(" as damaged (first: line %d), so %s may be missing", in.FirstSkipped, in.Of)
	}
	if in.Unrelated > 0 {
		skipped += ", " + count(in.Unrelated, "unrelated line") + " ignored"
	}
	text := fmt.Sprintf("Read %s (%s): %s, total %s, longest %s, %s, %s", cmp.Or(in.File, "input"), in.Format,
		count(in.Count, strings.TrimSuffix(in.Of, "s")), length(in.Total), length(in.Longest), covered, skipped)
	return reports.Printable(strings.Join(append([]string{text}, in.Notes...), "; ")) + "."
}

// count writes a number with its noun.
func count(n int, noun string) string {
	if n != 1 {
		noun += "s"
	}
	return formatRate(float64(n)) + " " + noun
}

func (r *Report) title() string {
	u := r.question.Use
	hold := length(u.Hold)
	if r.question.varied() {
		hold += " on average"
	}
	return fmt.Sprintf("%s with a TTL of %s, taken every %s for %s by %d clients, seed %d", reports.Printable(r.Lock), length(r.TTL), length(u.Every), hold, u.Clients, r.Seed)
}

// Text writes the report for a terminal of the given width.
func (r *Report) Text(w io.Writer, columns int) error {
	var b strings.Builder
	for _, line := range r.Headline() {
		b.WriteString(line + "\n")
	}
	causes, changes := r.Tables()
	for _, rows := range [][][]string{causes, changes} {
		b.WriteString("\n" + table(rows))
	}
	b.WriteString("\n" + r.title() + "\n")
	for _, text := range r.Remarks() {
		b.WriteString(strings.Join(reports.Wrap("- "+text, columns, "  "), "\n") + "\n")
	}
	_, err := io.WriteString(w, b.String())
	return err
}

func table(rows [][]string) string {
	wide := make([]int, len(rows[0]))
	for _, r := range rows {
		for i := range r {
			wide[i] = max(wide[i], len(r[i]))
		}
	}
	var b strings.Builder
	for _, r := range rows {
		line := ""
		for i, word := range r {
			line += fmt.Sprintf("%-*s  ", wide[i], word)
		}
		b.WriteString(strings.TrimRight(line, " ") + "\n")
	}
	return b.String()
}

// Markdown writes the report as Markdown.
func (r *Report) Markdown(w io.Writer) error {
	var b strings.Builder
	fmt.Fprintf(&b, "# %s\n\n%s\n", reports.InMarkdown(r.title()), reports.InMarkdown(strings.Join(r.Headline(), " ")))
	causes, changes := r.Tables()
	for _, rows := range [][][]string{causes, changes} {
		b.WriteString("\n")
		for i, row := range rows {
			for _, c := range row {
				b.WriteString("| " + reports.InMarkdown(c) + " ")
			}
			b.WriteString("|\n")
			if i == 0 {
				b.WriteString(strings.Repeat("|---", len(row)) + "|\n")
			}
		}
	}
	b.WriteString("\n")
	for _, text := range r.Remarks() {
		b.WriteString("- " + reports.InMarkdown(text) + "\n")
	}
	_, err := io.WriteString(w, b.String())
	return err
}
