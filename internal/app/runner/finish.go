package runner

import (
	"cmp"
	"crypto/sha1"
	"crypto/sha256"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// finish fills in what only the whole run shows, and returns the trace without the raw texts.
func (r *run) finish() *trace.Trace {
	r.mu.Lock()
	defer r.mu.Unlock()
	verbatim := cmp.Or(r.verbatim, r.Broken)
	r.Message = trace.Message{Content: trace.HashOf(verbatim), Shape: trace.HashOf(pattern(verbatim))}
	r.markDuplicates()
	r.locateExceptions()
	r.Broken = r.app.redact(r.Broken)
	if r.Repeated >= 0 {
		r.Match = r.app.redactPart(r.rawEvents[r.Repeated].text, r.Match)
	}
	r.noteMergedServers()
	r.relinkByReply()
	r.markRetries()
	r.identifyScripts()
	r.normalizeKeys()
	r.describeMatches()
	if r.Calm && r.setting.Fresh {
		r.Constants = r.constants()
	}
	r.Digest = r.digest()
	t := r.Trace
	return &t
}

// digest identifies everything that happened, with its times. Stored results contain it, so its
// input must not change.
func (r *run) digest() string {
	h := sha256.New()
	for i := range r.Events {
		e, raw := &r.Events[i], &r.rawEvents[i]
		fmt.Fprintf(h, "%d %d %s %q %q %d\n", e.At, e.Worker, e.Kind, hashedText(e, raw), raw.reply, e.Answered)
	}
	fmt.Fprintln(h, r.Broken)
	return fmt.Sprintf("%x", h.Sum(nil))
}

// markDuplicates marks the lines that contain the text which was printed twice.
func (r *run) markDuplicates() {
	if !r.PrintedTwice() || r.Events[r.Repeated].IsRequest() {
		return
	}
	for i := range r.Events {
		if e := &r.Events[i]; e.Kind == trace.Output && strings.Contains(r.rawEvents[i].text, r.Match) {
			e.Outcome |= trace.Duplicate
		}
	}
}

// markRetries marks the requests and commands whose script was missing, and was then sent again.
func (r *run) markRetries() {
	for i := range r.Events {
		e := &r.Events[i]
		if e.Got(trace.NoScript) && r.isRetried(i, e.Shown) {
			e.Outcome |= trace.Retried
		}
		for k := range e.Parts {
			if part := &e.Parts[k]; part.Got(trace.NoScript) && r.isRetried(i, part.Shown) {
				part.Outcome |= trace.Retried
			}
		}
	}
}

// identifyScripts sets [trace.Hashes.Script].
func (r *run) identifyScripts() {
	if !r.Had(trace.Restarted) {
		return
	}
	isScript := func(words []string) bool { return len(words) > 1 && r.decoder.redisVerb(words[0]).Has(trace.Script) }
	for i, raw := range r.rawEvents {
		k := slices.IndexFunc(raw.commands, isScript)
		if k < 0 {
			continue
		}
		digest := strings.ToLower(raw.commands[k][1])
		if !strings.HasPrefix(raw.commands[k][0], "EVALSHA") {
			digest = fmt.Sprintf("%x", sha1.Sum([]byte(raw.commands[k][1])))
		}
		r.Events[i].Script = trace.HashOf(digest)
	}
}

// isRetried reports whether the worker of an event went on to run a script with the same arguments.
func (r *run) isRetried(event int, shown string) bool {
	first := &r.Events[event]
	_, arguments, _ := strings.Cut(shown, " ")
	for i := event + 1; i < min(len(r.Events), event+trace.MaxLookback); i++ {
		e := &r.Events[i]
		followsSoon := e.IsRequest() && e.Worker == first.Worker && e.At-first.At < time.Second
		if followsSoon && !e.Got(trace.NoScript) && strings.Contains(e.Shown, arguments) {
			return true
		}
	}
	return false
}

// accidental matches the parts of a line that seldom identify a unit of work: a time of day with seconds, a
// Unix time, a random ID, a process ID, and the name of a worker.
var accidental = regexp.MustCompile(`(?i)\d\d:\d\d:\d\d([.,]\d+)?|\d{10,}\.\d+|\b[0-9a-f]{8,}(-[0-9a-f]{4,})*\b|` +
	`<pid [\d.]+>|\b(w|worker|instance|replica|pod)[-_ =#:]?\d+\b`)

// describeMatches compares the matches of --once with the data that the workers were given.
func (r *run) describeMatches() {
	if len(r.Matches) == 0 {
		return
	}
	given, givenWords := r.given(), map[string]bool{}
	for _, word := range alphanumeric.FindAllString(given, -1) {
		givenWords[word] = true
	}
	isInvented := func(word string) bool { return variable.MatchString(word) && !givenWords[word] }
	keepIfGiven := func(part string) string {
		if strings.Contains(given, part) {
			return part
		}
		return "#"
	}
	for i, text := range r.matchTexts {
		m := &r.Matches[i]
		m.Content = trace.HashOf(text)
		m.Work = trace.HashOf(accidental.ReplaceAllStringFunc(text, keepIfGiven))
		m.Invented = slices.ContainsFunc(alphanumeric.FindAllString(text, -1), isInvented)
	}
}

// given returns the run's keys and replies as one text. An ID of a unit of work is likely to occur there.
func (r *run) given() string {
	var parts []string
	for _, access := range r.rawAccesses {
		parts = append(parts, access.key)
	}
	for _, event := range r.rawEvents {
		parts = append(parts, event.reply)
	}
	return strings.Join(parts, "\n")
}
