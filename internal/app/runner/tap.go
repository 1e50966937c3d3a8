package runner

import (
	"cmp"
	"io"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/outbound"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/app/wire"
)

// tap is a connection that records requests and injects faults. All that a worker writes before it next
// blocks counts as one request.
type tap struct {
	net.Conn
	client *Client
	kind   trace.Kind
	// server is the name of a real Redis server or the address of a model, and address is [trace.Event.Server].
	server, address string
	// dialed is the address of the server as the program has it, or "" for another worker.
	dialed string
	// service is nil unless holdfast answers in the server's place. latest is the index of the latest request.
	service *outbound.Conn
	latest  atomic.Int64
	// isNegotiating is true from a request for TLS that is granted until the handshake.
	isNegotiating atomic.Bool
	// stalled is true during a slow call, and wasSlow from then until the next read.
	stalled, wasSlow atomic.Bool
	isClosed         atomic.Bool
	// hasSent is true once a request of a worker has gone to the server.
	hasSent atomic.Bool
	// cutAt is when a partition of a lock has cut this connection, or nil.
	cutAt atomic.Pointer[time.Time]

	mu      sync.Mutex
	decoder wire.Decoder
	// rows is nil unless the server reports rows.
	rows *rowReader
	// location has the source location of the next Write. If that Write combines several writes of the
	// program, there is one line for each.
	location string
	// first is the index of the connection's first request, or nil.
	first   *int
	pending []pendingRequest
	// awaiting is the worker that waits for a handshake's next message, or 0.
	awaiting int
}

// pendingRequest is a request that waits for replies.
type pendingRequest struct {
	event, worker int
	// replies counts the replies that are still to come.
	replies int
	// fault is the fault to inject at this request, if any. It affects only the first reply.
	fault plan.Fault
}

// answer is one reply to a request.
type answer struct {
	pendingRequest
	wire.Reply
}

// SetLocation sets the source location of the next write.
func (t *tap) SetLocation(location string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.location = location
}

func (t *tap) Write(b []byte) (int, error) {
	c := t.client.acting()
	if c.Ended() {
		return 0, net.ErrClosed
	}
	t.noteNegotiation(b)
	if !c.isWorker() {
		c.noteUnordered()
		t.noteRead(b)
		_, err := t.Conn.Write(c.run.spareState(b))
		return len(b), err
	}
	request, location := t.decodeRequest(b)
	if request.Text == "" {
		if t.holdBytes(b) {
			return len(b), nil
		}
		return t.forward(0, b)
	}
	o := t.observe(request, location)
	c.cutOffIfDue(&o)
	t.cutIfOnLock(&o)
	if t.holdRequest(o, request, b) {
		return len(b), nil
	}
	return t.send(o, request, b)
}

// send records a worker's request, and sends it with its fault.
func (t *tap) send(o observation, request wire.Request, b []byte) (int, error) {
	c := t.client.acting()
	paused := c.pauseIfDue(func(f plan.Fault) bool { return strikesAt(beforeRecording, f) && o.isTarget(f) })
	if c.Ended() {
		return 0, net.ErrClosed
	}
	event, delayed := c.admit(o)
	if event < 0 {
		return 0, net.ErrClosed
	}
	if paused || delayed {
		// Let the reply arrive before the worker resumes, or its timeout would fire first.
		defer c.sleep(trace.ReplyTime)
		t.clearWriteDeadline()
	}
	t.noteConnection(event)
	t.hasSent.Store(true)
	t.latest.Store(int64(event))
	fault := c.run.strike(event, o.isTarget)
	at := target{tap: t, worker: o.Worker, event: event}
	if isLost := c.injectAt(beforeSending, fault, at); isLost {
		return len(b), t.Conn.Close()
	}
	c.injectAt(atService, fault, at)
	t.expect(pendingRequest{event: event, worker: o.Worker, replies: request.Replies, fault: fault})
	_, err := t.forward(o.Worker, c.run.spareKeys(event, b))
	c.injectAt(afterSending, fault, at)
	if err != nil {
		return 0, err
	}
	return len(b), nil
}

// noteRead notes the data that a request of the setup or the check reads, and where it stores a database's clock.
func (t *tap) noteRead(b []byte) {
	t.mu.Lock()
	request := t.decoder.Request(b)
	t.mu.Unlock()
	r := t.client.run
	r.inspectMigration(b)
	r.locked(func() {
		log := &t.client.acting().log
		log.read.add(t.kind, request)
		if t.kind.IsSQL() && request.Effect != wire.Reads {
			log.written = append(log.written, request.Op.Objects...)
		}
		r.stamped = wire.AddColumns(r.stamped, request.Clock.Stamped...)
	})
}

func (t *tap) decodeRequest(b []byte) (request wire.Request, location string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.awaiting, _ = t.client.run.attribution.woken(sameWake)
	return t.decoder.Request(b), t.location
}

// observe returns the event of the worker's next request.
func (t *tap) observe(request wire.Request, location string) observation {
	c := t.client
	locations := strings.Split(location, "\n")
	o := c.request(t.kind, request.Op, request.Text, c.locate(locations[len(locations)-1]))
	o.Shown, o.Server, o.Clock = c.show(request.Shown), t.address, request.Clock
	o.Parameters, o.Arguments = trace.Hash(request.Parameters), wire.RedisArguments(request.Commands)
	o.Moments, o.raw.times.isLocal = request.Moments, request.IsLocal
	o.raw.commands, o.raw.address, o.raw.database = request.Commands, t.dialed, request.Database
	if request.ComparesClock {
		c.run.noteClockComparison(t.kind)
	}
	n := len(request.Parts)
	if isShortPipeline := n > 1 && n <= wire.MaxParts && n == request.Replies; !isShortPipeline {
		return o
	}
	for i, part := range request.Parts {
		o.Parts = append(o.Parts, trace.Part{Op: part.Op, Shown: c.show(part.Shown)})
		if len(locations) == n {
			_, line, _ := splitLocation(locations[i])
			o.Parts[i].Line = c.sourceLine(line)
		}
	}
	return o
}

// clearWriteDeadline removes the deadline that a worker had set before it was held up. Only
// connections to Redis have deadlines.
func (t *tap) clearWriteDeadline() {
	if t.kind == trace.Redis {
		_ = t.SetWriteDeadline(time.Time{}) // the write reports a closed connection
	}
}

// noteConnection sets [trace.Event.Connection].
func (t *tap) noteConnection(event int) {
	t.mu.Lock()
	t.first = cmp.Or(t.first, &event)
	first := *t.first
	t.mu.Unlock()
	t.client.run.update(event, func(e *trace.Event, _ *rawEvent) { e.Connection = first })
}

// expect notes that a request waits for replies, if it gets any.
func (t *tap) expect(p pendingRequest) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if p.replies > 0 {
		t.pending = append(t.pending, p)
	}
}

// receive reads from the server, and records the replies.
func (t *tap) receive(b []byte) (int, error) {
	c := t.client
	if t.wasSlow.Swap(false) && c.run.Shared { // the replies for other workers have queued up behind the slow one
		c.sleepToSlot(2 * sameWake)
	}
	n, err := t.Conn.Read(b)
	if n == 0 {
		return n, err
	}
	t.holdReply()
	if !c.acting().isWorker() {
		t.match(b[:n]) // the decoder must follow the conversation
		return n, err
	}
	if t.isAwaited() {
		c.noteReply(b[:n])
	}
	answers, awaiting := t.match(b[:n])
	t.recordChanges(answers)
	if len(answers) == 0 {
		c.run.attribution.wake(awaiting)
	}
	for _, a := range answers {
		at := target{tap: t, worker: a.worker, event: a.event, inTransaction: a.InTransaction}
		if isLost := c.injectAt(beforeReply, a.fault, at); isLost { // all replies in these bytes are lost
			_ = t.Conn.Close() // the reader gets an error anyway
			return 0, io.EOF
		}
	}
	for i, a := range answers {
		c.run.attribution.wake(a.worker)
		isLast := i == len(answers)-1 || answers[i+1].event != a.event
		t.recordAnswer(a, isLast)
	}
	return n, err
}

// isAwaited reports whether a request waits for its reply.
func (t *tap) isAwaited() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return len(t.pending) > 0
}

// match pairs the replies that b completes with their requests.
func (t *tap) match(b []byte) (answers []answer, awaiting int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	awaiting, t.awaiting = t.awaiting, 0
	for _, reply := range t.decoder.Replies(b) {
		if len(t.pending) == 0 {
			break
		}
		p := &t.pending[0]
		answers = append(answers, answer{*p, reply})
		p.fault = plan.Fault{}
		p.replies--
		if p.replies == 0 {
			t.pending = t.pending[1:]
		}
	}
	return answers, awaiting
}

// recordAnswer adds a reply to its request. Decoding after every reply of a long pipeline would take
// quadratic time, so it waits for the request's last reply in this read.
func (t *tap) recordAnswer(a answer, isLast bool) {
	c, r := t.client, t.client.run
	text, shown := c.normalize(a.Text), c.show(a.Shown)
	r.update(a.event, func(e *trace.Event, raw *rawEvent) {
		raw.reply, e.ShownReply = appendReply(raw.reply, text), appendReply(e.ShownReply, shown)
		e.Answered, e.InTransaction = r.now(), a.InTransaction
		if a.Denied {
			e.Outcome |= trace.Denied
		}
		if a.RealTime != "" {
			r.noteRealTime(e, a.RealTime)
		}
		r.checkTriggers(e, a.Reply)
		if a.Deadlock {
			e.Outcome |= trace.Deadlock
		}
		if len(e.Parts) > 0 {
			part := &e.Parts[len(e.Parts)-a.replies]
			part.ShownReply = shown
			if e.Kind == trace.Redis {
				part.Outcome, _ = wire.RedisOutcome(text)
			}
		}
		if isLast {
			r.decoder.decodeReply(e, raw)
			r.fastForward.observe(a.event)
		}
	})
}

// maxReplies is the length after which the further replies of a pipeline are not recorded.
const maxReplies = 2000

func appendReply(replies, next string) string {
	if len(replies) > maxReplies {
		return replies
	}
	return strings.TrimSpace(replies + " " + next)
}
