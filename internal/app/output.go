package app

import (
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
	// event is its index in the trace, or -1.
	event int
}

// Print records a line of output.
func (c *Client) Print(line string) {
	if c.Worker == 0 {
		c.output = append(c.output, c.run.app.redact(c.normalize(strings.TrimRight(line, "\r"))))
	} else if !c.Ended() {
		c.print(line, true)
	}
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

func (c *Client) printError(line string) {
	indented := strings.HasPrefix(line, "  ")
	isSource := c.quoting && (indented || c.sourceFollows)
	begins := beforeSource.MatchString(line)
	c.quoting = begins || isSource
	c.sourceFollows = begins && !strings.Contains(line, " ") // node does not indent it
	if !isSource {
		c.print(line, !indented)
	}
}

// print records a worker's line. The trace gets it if it is to be shown, or matches --once.
func (c *Client) print(line string, show bool) {
	r := c.run
	l := printed{client: c, at: r.now(), text: strings.TrimRight(line, "\r"), event: -1}
	if show || len(r.matches(l)) > 0 {
		l.event = r.record(Event{Worker: c.Worker, Kind: Output, Text: c.normalize(l.text)})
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
		c.print(string(c.unfinishedOut), true)
	}
	if len(c.unfinishedErr) > 0 {
		c.printError(string(c.unfinishedErr))
	}
}

// matches returns all matches of --once in a line.
func (r *run) matches(l printed) []string {
	if r.app.Once == nil {
		return nil
	}
	return slices.DeleteFunc(r.app.Once.FindAllString(l.text, -1), func(match string) bool { return match == "" })
}

// isJudged reports whether the invariant sees a line.
func (r *run) isJudged(l printed) bool { return r.readOutput || len(r.matches(l)) > 0 }

// checkOnce sets Broken if a match of --once was printed twice.
func (r *run) checkOnce() {
	seen := map[string]bool{}
	for _, l := range r.printed {
		for _, match := range r.matches(l) {
			if seen[match] {
				r.Repeated, r.Match = l.event, l.client.normalize(match)
				r.Broken = fmt.Sprintf("%q was printed twice", r.hideDir(match))
				return
			}
			seen[match] = true
		}
	}
	r.Unmatched = r.app.Once != nil && len(seen) == 0
}

// mayBeBuffered reports whether all that the invariant saw of the output was printed after its
// worker's last request, although the worker made writes at which it could crash.
func (r *run) mayBeBuffered() bool {
	writes, last := map[int]int{}, map[int]time.Duration{}
	for _, e := range r.Events {
		if e.Request > 0 {
			last[e.Worker] = e.At
		}
		if e.Write {
			writes[e.Worker]++
		}
	}
	late := false
	for _, l := range r.printed {
		if w := l.client.Worker; r.isJudged(l) {
			if l.at <= last[w] {
				return false
			}
			late = late || writes[w] > 1 // one takes the lock
		}
	}
	return late
}
