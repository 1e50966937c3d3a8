package trace

import (
	"strings"
	"unicode"
)

// QueryLog returns the lines that quote their worker's previous or next request. What comes between a quotation and its
// request belongs to it, as the parameters of a statement do.
func (t *Trace) QueryLog() map[int]bool {
	isLog := map[int]bool{}
	previous, waiting := map[int]string{}, map[int][]int{}
	quotes := func(line int, opening string) bool {
		return opening != "" && strings.Contains(joinWords(wordsOf(t.Events[line].Shown)), opening)
	}
	for i := range t.Events {
		switch e := &t.Events[i]; {
		case e.Kind.IsStore():
			opening, isQuoted := openingOf(e.Shown), false
			for _, line := range waiting[e.Worker] {
				isQuoted = isQuoted || quotes(line, opening)
				isLog[line] = isQuoted
			}
			if e.Got(Failed) { // a line that quotes it may be the error
				opening = ""
			}
			previous[e.Worker], waiting[e.Worker] = opening, nil
		case e.Kind != Output, e.Got(Exception | ErrorMessage):
		case quotes(i, previous[e.Worker]):
			isLog[i] = true
		default:
			waiting[e.Worker] = append(waiting[e.Worker], i)
		}
	}
	return isLog
}

// openingOf returns the first words of a request, such as " UPDATE seats ".
func openingOf(request string) string {
	const length = 2
	words := wordsOf(request)
	return joinWords(words[:min(len(words), length)])
}

// wordsOf leaves out all punctuation, because a log may quote or escape a request in its own way.
func wordsOf(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return !unicode.In(r, unicode.Letter, unicode.Digit) })
}

func joinWords(words []string) string { return " " + strings.Join(words, " ") + " " }
