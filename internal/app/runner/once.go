package runner

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/format"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// maxMatches bounds [trace.Invariant.Matches].
const maxMatches = 200

// matchesIn returns all matches of --once in a line. The line's color codes count only if nothing
// matches without them, because their digits would pass for a part of the text.
func (r *run) matchesIn(l printedLine) []string {
	if r.app.Once == nil {
		return nil
	}
	find := func(text string) []string {
		return slices.DeleteFunc(r.app.Once.FindAllString(text, -1), func(match string) bool { return match == "" })
	}
	text := withoutEscapes(l.text)
	found := find(text)
	if len(found) == 0 && text != l.text {
		return find(l.text)
	}
	return found
}

// coincidesWith reports whether one client has printed both lines at the same instant.
func (l printedLine) coincidesWith(other printedLine) bool {
	return l.client == other.client && l.at == other.at
}

// mirrors reports whether two lines may be one record of a logger that writes to both streams.
func (l printedLine) mirrors(other printedLine) bool {
	return l.coincidesWith(other) && l.isError != other.isError
}

// stream is the standard output or the standard error of a client.
type stream struct {
	client  *Client
	isError bool
}

func (l printedLine) stream() stream { return stream{l.client, l.isError} }

// linesOfWork returns the printed lines without the messages of exceptions, which name work that has failed. The caller
// holds the mutex.
func (r *run) linesOfWork() (work []printedLine) {
	thrown, inTraceback := map[stream]time.Duration{}, map[stream]bool{}
	for _, l := range r.printed {
		if l.event < 0 { // it is indented, and has no match
			continue
		}
		// In Python, the message follows the frames, whatever the name of the exception's class is.
		e, s := &r.Events[l.event], l.stream()
		followsFrames := inTraceback[s]
		inTraceback[s] = format.BeginsTraceback(l.text) || (followsFrames && isPartOfStackTrace(l.text))
		if e.Got(trace.Exception) || followsFrames {
			thrown[s] = l.at
			work = r.withoutHeading(work, l)
			continue
		}
		// The message with which a worker crashes may have several lines.
		at, hasThrown := thrown[s]
		isCrashDump := hasThrown && l.isError && l.at == at && r.Exit(e.Worker).Status != 0
		if !isCrashDump {
			work = append(work, l)
		}
	}
	return work
}

// withoutHeading removes the line with which a log record quotes an exception before its stack trace, as Celery's
// "Task send raised unexpected: RuntimeError('not sent')" does.
func (r *run) withoutHeading(earlier []printedLine, exception printedLine) []printedLine {
	const maxDistance = 20 // it leaves room for the lines between chained exceptions
	hasMatch := func(text string) bool { return len(r.matchesIn(printedLine{text: text})) > 0 }
	class, message, _ := strings.Cut(withoutEscapes(exception.text), ": ")
	if !hasMatch(message) {
		return earlier
	}
	// Python's repr names the class without its module, and its arguments may be spelled unlike the message.
	constructor := class[strings.LastIndex(class, ".")+1:] + "("
	for i := len(earlier) - 1; i >= max(0, len(earlier)-maxDistance); i-- {
		l := earlier[i]
		_, arguments, _ := strings.Cut(l.text, constructor)
		quotesException := strings.Contains(l.text, message) || hasMatch(arguments)
		if l.coincidesWith(exception) && l.isError == exception.isError && quotesException {
			return slices.Delete(earlier, i, i+1)
		}
	}
	return earlier
}

// checkOnce sets Broken if a match of --once was printed twice. Servers, request commands and calls are counted
// apart, because an access log repeats the response, and a log may repeat a call.
func (r *run) checkOnce() {
	if r.app.Once == nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	type source struct {
		match            string
		isWorker, isCall bool
	}
	seen, reported := map[source][]printedLine{}, map[int]bool{}
	for _, l := range r.linesOfWork() {
		for _, match := range r.matchesIn(l) {
			key := source{match, l.client.isWorker(), l.isCall}
			reported[r.Events[l.event].Worker] = true
			before := seen[key]
			seen[key] = append(before, l)
			switch {
			case len(before) == 0:
				r.noteMatch(l, match)
			case l.isCall:
				r.noteRepeatedCall(before[0], l)
				return
			case len(before) > 1 || !l.mirrors(before[0]):
				r.Repeated, r.Match = l.event, l.client.normalizeLocked(withoutEscapes(match))
				const twice = "%q was printed twice"
				r.verbatim = fmt.Sprintf(twice, r.hideDir(match))
				r.Broken = fmt.Sprintf(twice, r.app.redactPart(r.hideDir(l.text), r.hideDir(match)))
				return
			}
		}
	}
	r.Unmatched = len(seen) == 0
	for _, c := range r.clients {
		if r.app.Check == nil && !reported[c.Worker] {
			r.Unreported = append(r.Unreported, c.Worker)
		}
	}
}

// noteRepeatedCall breaks the invariant. Its message shows the call in the place of the match, which may be a part of
// the body. The caller holds the mutex.
func (r *run) noteRepeatedCall(first, second printedLine) {
	r.Events[first.event].Outcome |= trace.Duplicate
	r.Events[second.event].Outcome |= trace.Duplicate
	r.Repeated, r.Match = second.event, r.Events[second.event].Shown
	r.Broken = fmt.Sprintf("%q took effect twice", r.Match)
}

// noteMatch adds a match, which [run.describeMatches] completes. The caller holds the mutex.
func (r *run) noteMatch(l printedLine, text string) {
	if c := l.client; r.Calm && len(r.Matches) < maxMatches {
		text = c.normalizeLocked(text)
		shown := r.app.redactPart(c.normalizeLocked(l.text), text)
		if l.isCall {
			shown = r.Events[l.event].Shown
		}
		r.Matches = append(r.Matches, trace.Match{Worker: c.Worker, Shown: shown})
		r.matchTexts = append(r.matchTexts, text)
	}
}
