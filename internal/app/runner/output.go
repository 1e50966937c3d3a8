package runner

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// printedLine is a worker's line, exactly as it was printed. The trace has a normalized form.
type printedLine struct {
	client *Client
	at     time.Duration
	text   string
	// isError is true for a line of the standard error.
	isError bool
	// event is the line's index in the trace, or -1.
	event int
	// isCall is true if the line stands for a call that has taken effect. The event is then its request.
	isCall bool
	// frame is the innermost line of the user's code in the stack trace that this line ends, or "".
	frame string
}

// printedLines returns the lines so far. The caller must not change them.
func (r *run) printedLines() []printedLine {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clip(r.printed)
}

// escape matches the codes that color text or move the cursor of a terminal.
var escape = regexp.MustCompile(`\x1b(?:\[[0-?]*[ -/]*[@-~]|\(B)`)

// withoutEscapes returns a text as a terminal shows it.
func withoutEscapes(text string) string {
	if !strings.Contains(text, "\x1b") {
		return text
	}
	return escape.ReplaceAllString(text, "")
}

// Print records a line of output.
func (c *Client) Print(line string) {
	if c.Worker == 0 || c.isAuxiliary {
		c.printForCommand(line)
	} else if !c.Ended() && !c.isErrorPage(line) {
		c.noteFrame(line)
		c.print(printedLine{text: line}, true)
	}
}

// printForCommand records a line of the setup or the check.
func (c *Client) printForCommand(line string) {
	line = c.normalize(withoutEscapes(strings.TrimRight(line, "\r")))
	c.run.mu.Lock()
	defer c.run.mu.Unlock()
	c.log.output = append(c.log.output, c.run.app.redact(line))
	c.log.verbatim = append(c.log.verbatim, line)
}

func (c *Client) addErrorPage(part []byte) {
	const maxSize = 1 << 20
	c.run.mu.Lock()
	defer c.run.mu.Unlock()
	c.errorPages = append(c.errorPages, part[:min(len(part), maxSize-len(c.errorPages))]...)
}

// isErrorPage reports whether a line that a request command prints is part of a server's debug page. Such a
// page quotes the handler's source code, which --once would mistake for the handler's output.
func (c *Client) isErrorPage(line string) bool {
	const minSize = 2000 // more than a plain message with its headers
	c.run.mu.Lock()
	defer c.run.mu.Unlock()
	return len(c.errorPages) > minSize && bytes.Contains(c.errorPages, []byte("\n"+line+"\n"))
}

// PrintError records a line of the standard error. Lines in which a runtime quotes the program's source are
// left out, because --once would mistake a quoted print statement for its output.
func (c *Client) PrintError(line string) {
	switch {
	case c.Worker == 0 || c.isAuxiliary:
		c.printForCommand(line)
	case !c.Ended():
		c.printError(line)
	}
}

func (c *Client) printError(text string) {
	c.noteFrame(text)
	line := withoutEscapes(text)
	var isSource bool
	c.run.locked(func() { isSource = c.quotation.includes(line) })
	if !isSource {
		c.print(printedLine{text: text, isError: true}, !isIndented(line))
	}
}

func isIndented(line string) bool { return strings.HasPrefix(line, "  ") }

// beforeSource matches the lines after which Python and node quote the source.
var beforeSource = regexp.MustCompile(
	`^[\s|>]*File ".*", line \d+|^\S+\.py:\d+: \w*Warning: |^(/|file:|node:|\[eval\])\S*:\d+$`)

// quotation finds the lines of the standard error in which a runtime quotes the source.
type quotation struct {
	// continues is true if the next line is source code provided that it is indented. certain is true if the
	// next line is source code even without indentation.
	continues, certain bool
}

// includes takes the next line, and reports whether it is source.
func (q *quotation) includes(line string) bool {
	looksLikeSource := isIndented(line) || q.certain
	isSource := q.continues && looksLikeSource
	begins := beforeSource.MatchString(line)
	q.continues = begins || isSource
	q.certain = begins && !strings.Contains(line, " ") // node does not indent the source
	return isSource
}

// print records a worker's line. The trace gets the line if it is to be shown, or matches --once.
func (c *Client) print(l printedLine, show bool) {
	r := c.run
	l.client, l.at, l.event = c, r.now(), -1
	l.text = strings.TrimRight(l.text, "\r")
	if show || len(r.matchesIn(l)) > 0 {
		o := observation{Event: trace.Event{Kind: trace.Output}}
		o.Worker = c.caller(&o).Worker // the text is set afterwards, so that it cannot affect a guess
		o.raw.text = c.normalize(withoutEscapes(l.text))
		l.event = r.record(o)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if !isPartOfStackTrace(l.text) {
		l.frame, c.frame = c.frame, ""
	}
	r.printed = append(r.printed, l)
	if len(r.printed) >= maxLines {
		r.abortAtLimit()
	}
}

// maxLines also counts the lines that are no events. It leaves room for the frames of many stack traces.
const maxLines = 10 * trace.MaxEvents

// SetUnfinished notes what follows the last newline of the standard output and error. That text
// counts as a line if the worker is killed or stopped.
func (c *Client) SetUnfinished(out, errs []byte) {
	c.run.mu.Lock()
	defer c.run.mu.Unlock()
	if !c.Ended() {
		c.unfinishedOut, c.unfinishedErr = out, errs
	}
}

func (c *Client) printUnfinished() {
	var out, errs string
	c.run.locked(func() { out, errs = string(c.unfinishedOut), string(c.unfinishedErr) })
	if out != "" {
		c.print(printedLine{text: out}, true)
	}
	if errs != "" {
		c.printError(errs)
	}
}
