package bounds

import (
	"fmt"
	"strings"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/text"
)

// Label returns the harm as a noun phrase.
func (h Harm) Label() string { return strings.ReplaceAll(string(h), "-", " ") }

func (h Harm) withArticle() string {
	if h == LostUpdate {
		return "a " + h.Label()
	}
	return h.Label()
}

// Label returns the dimension as a noun phrase.
func (d Dimension) Label() string {
	switch d {
	case TTL:
		return "TTL"
	case CutOff:
		return string(d)
	}
	return strings.ReplaceAll(string(d), "-", " ")
}

// Headline returns the verdict in one line.
func (r *Result) Headline() string {
	subject := r.Lock + " on " + text.Nodes(r.Nodes)
	isObvious := r.Topology == cluster.Single || r.Topology == cluster.Independent || string(r.Topology) == r.Lock
	if !isObvious {
		subject += fmt.Sprintf(" (%s)", r.Topology)
	}
	harms := func(v Verdict, phrase func(Harm) string, conjunction string) string {
		var phrases []string
		for _, a := range r.Answers {
			if a.Verdict == v {
				phrases = append(phrases, phrase(a.Harm))
			}
		}
		return strings.Join(phrases, conjunction)
	}
	switch r.Verdict {
	case Unsafe:
		verbs := map[Harm]string{TwoHolders: "have two holders", LostUpdate: "lose an update"}
		can := harms(Unsafe, func(h Harm) string { return verbs[h] }, " and ")
		return fmt.Sprintf("UNSAFE  %s can %s within your bounds.", subject, can)
	case NoProgress:
		return fmt.Sprintf("NO PROGRESS  %s cannot finish a job of %s, even without a fault.",
			subject, text.Duration(r.Bounds.Work))
	case NoHarmFound:
		showed := harms(NoHarmFound, Harm.withArticle, " or ")
		return fmt.Sprintf("NO HARM FOUND within your bounds: no run of %s showed %s.", subject, showed)
	}
	return fmt.Sprintf("UNKNOWN  the search for %s is incomplete.", subject)
}

// Phrase returns a limit that was found as "at most 2.9s" or "at least 11.1s".
func (l Limit) Phrase() string {
	if l.Bound.IsMinimum() {
		return "at least " + l.Bound.Format(l.Value)
	}
	return "at most " + l.Bound.Format(l.Value)
}

// Cell returns the verdict for a table whose columns are harms.
func (v Verdict) Cell() string {
	return map[Verdict]string{Unsafe: "yes", NoHarmFound: "none found", Unknown: "unknown"}[v]
}

// Cell is [Verdict.Cell], and tells what was not tried from what is unknown for another reason.
func (a Answer) Cell() string {
	if a.IsUntried {
		return "not tried"
	}
	return a.Verdict.Cell()
}

// Story returns the set-up and the faults as one phrase.
func (w *Witness) Story() string { return strings.Join(append([]string{w.Setup}, w.Steps...), "; ") }

func capitalize(phrase string) string { return strings.ToUpper(phrase[:1]) + phrase[1:] }

// joinWithAnd returns "a", "a and b" or "a, b and c".
func joinWithAnd(phrases []string) string {
	last := len(phrases) - 1
	if last < 1 {
		return strings.Join(phrases, "")
	}
	return strings.Join(phrases[:last], ", ") + " and " + phrases[last]
}
