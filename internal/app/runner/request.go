package runner

import (
	"strings"

	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/app/wire"
)

// request returns the event of the worker's next request.
func (c *Client) request(kind trace.Kind, op trace.Op, text, location string) observation {
	r := c.run
	o := observation{Event: trace.Event{Kind: kind, Op: op}, raw: rawEvent{text: c.normalize(text)}}
	o.Thread, o.Line, o.PackageLine = splitLocation(location)
	o.Line = c.sourceLine(o.Line)
	caller := c.caller(&o)
	o.Worker, o.Request = caller.Worker, max(caller.Requests(), 1)
	if r.isNumbered(op.Verb) {
		o.Request = int(caller.requests.Add(1))
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.Calm && !r.HandlesSIGTERM && c.instance != nil {
		r.HandlesSIGTERM = c.instance.HandlesTermination()
	}
	return o
}

// splitLocation splits a location, whose parts are separated by tabs. The last may be missing.
func splitLocation(location string) (thread, line, packageLine string) {
	thread, line, _ = strings.Cut(location, "\t")
	line, packageLine, _ = strings.Cut(line, "\t")
	return thread, line, packageLine
}

// isNumbered reports whether the plan counts a request. If it does not, the request shares the number of its
// predecessor, suffers no fault, and takes no turn in an order.
func (r *run) isNumbered(verb trace.Verb) bool {
	return !verb.Has(trace.Directory) || r.plan.Directories || r.plan.IsCalm()
}

// locate returns the location that came with a request, or else the location that the instance knows.
func (c *Client) locate(location string) string {
	if l, ok := c.running().(interface{ Location() string }); ok && location == "" {
		return l.Location()
	}
	return location
}

// show returns a phrase as a report has it.
func (c *Client) show(p wire.Phrase) string { return c.normalize(p.Render(c.run.app.redact)) }

// FileAccesses has the words for each kind of access to a file.
var FileAccesses = map[trace.Verb]string{
	0:                                "open",
	trace.Read:                       "read",
	trace.Overwrite:                  "write",
	trace.Read | trace.Embedded:      "read from",
	trace.Overwrite | trace.Embedded: "write to",
	trace.Commit | trace.Embedded:    "COMMIT",

	trace.Read | trace.Directory:                     "list",
	trace.Overwrite | trace.Directory:                "rename",
	trace.Overwrite | trace.Directory | trace.Delete: "remove",
}

// File records an access to a data file, and applies the fault that is planned for it. The verb is
// [trace.Read], [trace.Overwrite], or 0 for a file that is opened for both. SQLite's reads, writes
// and commits also have [trace.Embedded], and the operations on a directory have [trace.Directory].
func (c *Client) File(verb trace.Verb, name, location string) {
	c = c.acting()
	r, prefix := c.run, FileAccesses[verb]+" "
	c.mark(prefix + name)
	if !c.isWorker() || c.Ended() {
		c.noteUnordered()
		isOutput := name == outputFile || name == responsesFile
		r.locked(func() {
			c.log.readOutput = c.log.readOutput || (isOutput && verb == trace.Read)
			c.log.read.files = c.log.read.files || !isOutput
		})
		return
	}
	op := trace.Op{Verb: verb, Write: verb.Has(trace.Overwrite | trace.Commit)}
	o := c.request(trace.File, op, prefix+name, c.locate(location))
	o.Objects = []string{strings.TrimPrefix(o.raw.text, prefix)}
	complete := func(event int) {
		r.update(event, func(e *trace.Event, _ *rawEvent) {
			e.Answered = e.At
			r.fastForward.observe(event)
		})
	}
	if !r.isNumbered(verb) {
		complete(r.record(o))
		return
	}
	c.pauseIfDue(o.isTarget) // the access is made after the pause
	if event, _ := c.admit(o); event >= 0 {
		complete(event)
		needsNoConnection := func(f plan.Fault) bool {
			return o.isTarget(f) && strikesAt(afterSending, f)
		}
		c.injectAt(afterSending, r.strike(event, needsNoConnection), target{})
	}
}
