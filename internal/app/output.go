package app

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
)

// printed is a line of a worker's, exactly as it was printed. The trace has a normalized form.
type printed struct {
	client *Client
	at     time.Duration
	text   string
	// isError is true for a line of the standard error.
	isError bool
	// event is its index in the trace, or -1.
	event int
}

// escape matches the codes that color text or move the cursor of a terminal.
var escape = regexp.MustCompile(`\x1b(?:\[[0-?]*[ -/]*[@-~]|\(B)`)

// plain returns text as a terminal shows it.
func plain(text string) string {
	if !strings.Contains(text, "\x1b") {
		return text
	}
	return escape.ReplaceAllString(text, "")
}

// Print records a line of output.
func (c *Client) Print(line string) {
	if c.Worker == 0 {
		line = c.normalize(plain(strings.TrimRight(line, "\r")))
		c.output, c.verbatim = append(c.output, c.run.app.redact(line)), append(c.verbatim, line)
	} else if !c.Ended() && !c.isErrorPage(line) {
		c.print(printed{text: line}, true)
	}
}

func (c *Client) addErrorPage(part []byte) {
	const maxSize = 1 << 20
	c.run.mu.Lock()
	defer c.run.mu.Unlock()
	c.errorPages = append(c.errorPages, part[:min(len(part), maxSize-len(c.errorPages))]...)
}

// isErrorPage reports whether a request command prints a line of a server's debug page. That quotes
// the source, and so matches whatever the handler's response does.
func (c *Client) isErrorPage(line string) bool {
	const minSize = 2000 // more than a plain message with its headers
	c.run.mu.Lock()
	defer c.run.mu.Unlock()
	return len(c.errorPages) > minSize && bytes.Contains(c.errorPages, []byte("\n"+line+"\n"))
}

// PrintError records a line of the standard error. Lines in which a runtime quotes the program's
// source are left out, because a print statement matches whatever its output does.
func (c *Client) PrintError(line string) {
	switch {
	case c.Worker == 0:
		c.Print(line)
	case !c.Ended():
		c.printError(line)
	}
}

// beforeSource matches the lines after which Python and node quote the source.
var beforeSource = regexp.MustCompile(`^[\s|>]*File ".*", line \d+|^\S+\.py:\d+: \w*Warning: |^(/|file:|node:|\[eval\])\S*:\d+$`)

func (c *Client) printError(text string) {
	line := plain(text)
	indented := strings.HasPrefix(line, "  ")
	isSource := c.quoting && (indented || c.sourceFollows)
	begins := beforeSource.MatchString(line)
	c.quoting = begins || isSource
	c.sourceFollows = begins && !strings.Contains(line, " ") // node does not indent it
	if !isSource {
		c.print(printed{text: text, isError: true}, !indented)
	}
}

// print records a worker's line. The trace gets it if it is to be shown, or matches --once.
func (c *Client) print(l printed, show bool) {
	r := c.run
	l.client, l.at, l.text, l.event = c, r.now(), strings.TrimRight(l.text, "\r"), -1
	if show || len(r.matches(l)) > 0 {
		l.event = r.record(Event{Worker: c.caller(Event{Kind: Output}).Worker, Kind: Output, Text: c.normalize(plain(l.text))})
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.printed = append(r.printed, l)
}

// SetUnfinished notes what follows the last newline of the standard output and error. It counts
// as a line if the worker is killed or stopped.
func (c *Client) SetUnfinished(out, errs []byte) {
	c.run.mu.Lock()
	defer c.run.mu.Unlock()
	if !c.Ended() {
		c.unfinishedOut, c.unfinishedErr = out, errs
	}
}

func (c *Client) printUnfinished() {
	if len(c.unfinishedOut) > 0 {
		c.print(printed{text: string(c.unfinishedOut)}, true)
	}
	if len(c.unfinishedErr) > 0 {
		c.printError(string(c.unfinishedErr))
	}
}

// matches returns all matches of --once in a line. Its color codes count only if nothing matches
// without them: their digits would otherwise pass for a part of the text.
func (r *run) matches(l printed) []string {
	if r.app.Once == nil {
		return nil
	}
	find := func(text string) []string {
		return slices.DeleteFunc(r.app.Once.FindAllString(text, -1), func(match string) bool { return match == "" })
	}
	text := plain(l.text)
	found := find(text)
	if len(found) == 0 && text != l.text {
		return find(l.text)
	}
	return found
}

// isJudged reports whether the invariant sees a line.
func (r *run) isJudged(l printed) bool { return r.readOutput || len(r.matches(l)) > 0 }

// mirrors reports whether two lines may be one record of a logger that writes to both streams.
func (l printed) mirrors(o printed) bool {
	return l.client == o.client && l.at == o.at && l.isError != o.isError
}

// checkOnce sets Broken if a match of --once was printed twice. Servers and request commands are
// counted apart, because an access log repeats the response.
func (r *run) checkOnce() {
	type source struct {
		match    string
		isWorker bool
	}
	seen, reported := map[source][]printed{}, map[int]bool{}
	for _, l := range r.printed {
		for _, match := range r.matches(l) {
			key := source{match, l.client.isWorker()}
			reported[r.Events[l.event].Worker] = true
			before := seen[key]
			seen[key] = append(before, l)
			switch {
			case len(before) == 0:
				r.noteMatch(l.client, match)
			case len(before) > 1 || !l.mirrors(before[0]):
				r.Repeated, r.Match = l.event, l.client.normalize(plain(match))
				r.Broken = fmt.Sprintf("%q was printed twice", r.hideDir(match))
				return
			}
		}
	}
	r.Unmatched = r.app.Once != nil && len(seen) == 0
	for _, c := range r.clients {
		if r.app.Once != nil && r.app.Check == nil && !reported[c.Worker] {
			r.Unreported = append(r.Unreported, c.Worker)
		}
	}
}

// exitTime is longer than a runtime takes to exit once it has flushed its output.
const exitTime = 500 * time.Millisecond

// mayBeBuffered reports whether all that the invariant saw of the output was printed after its
// worker's last request, although the worker made writes at which it could crash.
func (r *run) mayBeBuffered() bool {
	writes, last := map[int]int{}, map[int]int{}
	for i, e := range r.Events {
		if e.Request > 0 {
			last[e.Worker] = i
		}
		if e.Write {
			writes[e.Worker]++
		}
	}
	late, held := false, findLocks(&r.Trace, &r.setting.Profile)
	for _, l := range r.printed {
		w := l.client.Worker
		i, ok := last[w]
		if !ok || !r.isJudged(l) || r.Served {
			continue
		}
		// A line that follows a write at once, long before the exit, has waited in no buffer.
		prompt := held.isWork(&r.Trace, i) && l.at == r.Events[i].Answered && r.Exits[w-1].At > l.at+exitTime
		if l.at <= r.Events[i].At || prompt {
			return false
		}
		late = late || writes[w] > 1 // one takes the lock
	}
	return late
}
