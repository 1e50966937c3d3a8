package reports

import (
	"cmp"
	"io"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/history"
)

// Brief is what the output of a failed test says of a run.
type Brief struct {
	Run     Run
	History *history.History
	// Causes are those to tell; nil is all of the run.
	Causes []Cause
	// Short is for a further mistake of the same lock: it leaves out the picture, and
	// what can be read in the report. Line is one line, for when much was told.
	Short, Line bool
	// Where says where the whole report is.
	Where string
}

// briefWidth is that of the text: go test puts it behind an indentation.
const briefWidth = 110

// Text tells the cause, the line of code, what followed, and how to see it again, on
// one screen.
func (b Brief) Text(w io.Writer) error {
	p := newPage(TextOptions{Width: briefWidth})
	causes := b.Causes
	if causes == nil {
		causes = Causes(b.Run)
	}
	if len(causes) == 0 {
		return Text(w, b.Run, b.History, TextOptions{})
	}
	c := causes[0]
	if b.Line {
		words := []string{"VIOLATION  " + Printable(c.Name())}
		if c.Line() != "" {
			words = append(words, Printable(c.Line()))
		}
		p.add(strings.Join(append(words, "(run this test alone to read more)"), "   "))
		return p.flush(w)
	}
	p.add("VIOLATION  " + Printable(strings.TrimSuffix(c.Name()+", "+c.Harm(), ", ")) + "   in " + Printable(b.Run.Scenario))
	p.calls(c.calls())
	if b.Short {
		p.say("  ", c.Found.Summary)
	} else {
		p.say("  ", sentence(c.Found))
	}
	// What followed in the run itself comes next, in its own words.
	if s := howShown(c.Found); s != "" && !b.Short && (c.Found.Shown.Tried != "" || len(c.LedTo) == 0) {
		p.say("  ", s)
	}
	for _, r := range b.Run.Checks {
		if r.Name == c.Check {
			p.stack(r)
		}
	}
	if len(c.LedTo) > 0 && !b.Short {
		p.say("  Then: ", led(c.LedTo))
	}
	if s := c.Advice(); s != "" {
		p.say("  Do:   ", s)
	}
	for _, other := range causes[1:] {
		if b.Short {
			p.say("  Also: ", other.Name())
			continue
		}
		p.say("  Also: ", other.Name()+": "+firstLine(other.Found.Summary))
	}
	if b.Short {
		return p.flush(w)
	}
	if b.History != nil && len(b.History.Events) > 0 {
		p.add(drawn(&picture{facts: checker.Gather(tame(b.History)), terse: true}, b.Run.Checks, p.width, false)...)
	}
	p.add("  Again:  " + Printable(repeatOf(b.Run)))
	if b.Where != "" {
		p.say("  Report: ", b.Where)
	}
	return p.flush(w)
}

// upper begins a sentence, unless that is with the name of a client or a node.
func upper(s string) string {
	if word, _, _ := strings.Cut(s, " "); word == "" || strings.ContainsAny(word, "0123456789") {
		return s
	}
	return strings.ToUpper(s[:1]) + s[1:]
}

// led names what followed from a cause, with the sentence of the worst.
func led(results []checker.Result) string {
	var names []string
	for _, r := range results {
		names = append(names, kindPhrase(r))
	}
	text := strings.Join(names, ", ")
	worst := slices.MinFunc(results, func(a, b checker.Result) int { return cmp.Compare(Gravity(a.Name), Gravity(b.Name)) })
	if s := told(worst).Summary; s != "" {
		text += ". " + upper(firstLine(s))
	}
	return text
}
