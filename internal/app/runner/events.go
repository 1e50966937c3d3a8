package runner

import (
	"cmp"
	"fmt"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// rawEvent has an event's data with its secrets, which the trace must not have.
type rawEvent struct {
	// text and reply are normalized. The replies of a pipeline are joined by spaces.
	text, reply string
	// commands are the parsed commands of a Redis request. They link the accesses that the server reports to
	// this request, and are cleared when a fault drops the request or its reply.
	commands [][]string
	// address is what the connection has dialed, and database is the database of Redis that it has selected.
	address  string
	database int
	// mayHaveEffect and omitsRows collect what the replies of a pipeline show about changed data.
	mayHaveEffect, omitsRows bool
	times                    sentTimes
}

// observation is an event that has not been recorded yet.
type observation struct {
	trace.Event
	raw rawEvent
}

// message returns an event that is no request, and whose text has no secrets.
func message(worker int, kind trace.Kind, text string) observation {
	event := trace.Event{Kind: kind, Caller: trace.Caller{Worker: worker}, Shown: text}
	return observation{Event: event, raw: rawEvent{text: text}}
}

// note returns a note about a worker, or with 0 about a server.
func note(worker int, verb trace.Verb, text string) observation {
	o := message(worker, trace.Note, text)
	o.Verb = verb
	return o
}

// faultNote returns the note of a fault. Stored digests cover the "FAULT: " prefix, so it must not change.
func faultNote(worker int, text string) observation {
	o := note(worker, trace.Inject, text)
	o.raw.text = "FAULT: " + text
	return o
}

// noteFault records the note of a fault.
func (r *run) noteFault(worker int, format string, args ...any) {
	r.record(faultNote(worker, fmt.Sprintf(format, args...)))
}

// record adds an event at the present time, and returns its index.
func (r *run) record(o observation) (index int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	o.At = r.now()
	return r.appendEvent(o)
}

// appendEvent decodes an event and adds it to the trace. It is the only way to add one, so it enforces the limit.
// The caller holds the mutex.
func (r *run) appendEvent(o observation) (index int) {
	r.Events, r.rawEvents = append(r.Events, o.Event), append(r.rawEvents, o.raw)
	index = len(r.Events) - 1
	r.decoder.decodeEvent(&r.Events[index], &r.rawEvents[index])
	r.resolveMoments(&r.Events[index], &r.rawEvents[index].times)
	r.fastForward.observe(index)
	if len(r.Events) >= trace.MaxEvents || r.loopsUntilLimit(&r.Events[index]) {
		r.abortAtLimit()
	}
	return index
}

// abort ends all workers, and leaves the run without a verdict. The caller holds the mutex.
func (r *run) abort(reason string) {
	r.Unknown = cmp.Or(r.Unknown, reason)
	for _, c := range r.clients {
		c.endLocked(trace.Exit{Killed: true})
	}
}

// update changes a recorded event.
func (r *run) update(index int, change func(*trace.Event, *rawEvent)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	change(&r.Events[index], &r.rawEvents[index])
}

// hashedText returns the text that an event's hashes cover. A line of output counts without its
// secrets, and any other event with them.
func hashedText(e *trace.Event, raw *rawEvent) string {
	if e.Kind == trace.Output {
		return e.Shown
	}
	return raw.text
}
