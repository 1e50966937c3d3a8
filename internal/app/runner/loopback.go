package runner

import (
	"fmt"
	"net"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/format"
	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/app/wire"
)

// localHosts are the names of this machine besides the loopback addresses.
var localHosts = sync.OnceValue(func() []string {
	name, _ := os.Hostname() // without it, that name is refused like any other
	addresses, _ := net.InterfaceAddrs()
	hosts := []string{"localhost", name}
	for _, a := range addresses {
		host, _, _ := strings.Cut(a.String(), "/")
		hosts = append(hosts, host)
	}
	return hosts
})

// isLocal reports whether a host is this machine.
func isLocal(host string) bool {
	return net.ParseIP(host).IsLoopback() || slices.Contains(localHosts(), host)
}

// ownPort returns the port of an address at which the actor has listened, or 0.
func (c *Client) ownPort(address string) int {
	host, text, _ := net.SplitHostPort(address)
	port, _ := strconv.Atoi(text)
	if c.listensOn(port) && (isLocal(host) || host == c.HostName(c.Worker)) {
		return port
	}
	return 0
}

// dialLocal connects to a port of the actor itself, of a request's replica, or of another worker.
func (c *Client) dialLocal(to *Client, port int) (net.Conn, error) {
	r := c.run
	near, far := newLoopback(c, to)
	switch {
	case to == c, c.isAuxiliary:
	case c.Worker == 0:
		observeCall(near, far)
	case to == c.replica: // a shared replica works for the request's own worker
		observeRequests(c.Worker, near, far)
	default:
		observeRequests(to.Worker, near, far)
	}
	// Delay the server's first write or close until the dial has returned. If both happened at the same
	// instant, goroutine scheduling would decide whether a close looks like a refused connection.
	established := make(chan struct{})
	far.previous = established
	defer time.AfterFunc(time.Nanosecond, func() { close(established) })
	time.Sleep(untilSlot(c.slot(), 0)) // the actor may still be writing
	time.Sleep(time.Until(r.nextArrival()))
	if to != c {
		r.attribution.wake(c.Worker)
	}
	server, ok := to.running().(Server)
	if !ok || to.Ended() || !server.Accept(port, far) {
		return nil, fmt.Errorf("connect to port %d: %w", port, syscall.ECONNREFUSED)
	}
	resumes := arrivalSlot + c.Worker + 1
	if c.replica != nil && !c.Serves() { // its replica may dial too, and may get several requests
		resumes = c.slot()
	}
	time.Sleep(untilSlot(resumes, loopbackLatency))
	return near, nil
}

const loopbackLatency = 50 * time.Microsecond

// nextArrival returns when something that is sent now arrives. Nothing else happens at that instant.
func (r *run) nextArrival() time.Time {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.arrival = instant(arrivalSlot, max(loopbackLatency, time.Until(r.arrival)+2*sameWake))
	return r.arrival
}

// loopback is one end of a connection within a machine. Its writes never block.
type loopback struct {
	net.Conn // for reading
	out      net.Conn
	client   *Client
	// sent and arrived observe what is written to this end.
	sent, arrived func([]byte)
	// closed, if not nil, is called when this end is closed.
	closed func()

	mu sync.Mutex
	// previous is closed when the peer has read the previous write.
	previous chan struct{}
}

func newLoopback(from, to *Client) (near, far *loopback) {
	ignore := func([]byte) {}
	near = &loopback{client: from, sent: ignore, arrived: ignore}
	far = &loopback{client: to, sent: ignore, arrived: ignore}
	near.Conn, far.out = net.Pipe()
	far.Conn, near.out = net.Pipe()
	return near, far
}

// enqueue calls deliver after the latency, and after earlier deliveries.
func (l *loopback) enqueue(deliver func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	previous, done := l.previous, make(chan struct{})
	l.previous = done
	time.AfterFunc(time.Until(l.client.run.nextArrival()), func() {
		defer close(done)
		if previous != nil {
			<-previous
		}
		deliver()
	})
}

func (l *loopback) Write(b []byte) (int, error) {
	if l.client.acting().Ended() {
		return 0, net.ErrClosed
	}
	b = slices.Clone(b)
	isObserved := l.client.kept.Load() == nil // the connection of a worker may outlive it
	if isObserved {
		l.sent(b)
	}
	l.enqueue(func() {
		if isObserved {
			l.arrived(b)
		}
		_, _ = l.out.Write(b) // the peer may have closed its end
	})
	return len(b), nil
}

func (l *loopback) Close() error {
	if l.closed != nil {
		l.closed()
	}
	l.enqueue(func() { _ = l.out.Close() }) // a pipe has no such error
	return l.Conn.Close()
}

// keptBodyLength is far more than a report shows, so that no secret is cut before it is recognized.
const keptBodyLength = 4096

// observeRequests records the HTTP requests that a worker's replica receives, and its responses.
func observeRequests(worker int, sender, replica *loopback) {
	c, r := sender.client, sender.client.run
	var mu sync.Mutex
	decoder, failed := wire.NewResponseDecoder(keptBodyLength), false
	// response is the index of the latest response, and shown is how much of its body the trace has.
	response, shown := -1, 0
	sender.arrived = func(b []byte) {
		mu.Lock()
		defer mu.Unlock()
		r.attribution.wake(worker)
		if request := decoder.Request(b); request.Text != "" {
			r.record(message(worker, trace.Received, "receives "+c.show(request.Shown)))
		}
	}
	replica.sent = func(b []byte) {
		mu.Lock()
		defer mu.Unlock()
		for _, reply := range decoder.Replies(b) {
			r.attribution.responds(worker)
			o := message(worker, trace.Response, "responds "+reply.Text)
			o.raw.reply = reply.Text
			o.Status, _ = strconv.Atoi(reply.Text) // the decoder accepts only digits
			response, shown = r.record(o), 0
			c.mark(reply.Text)
			failed = o.Status >= http.StatusInternalServerError
		}
		if body := decoder.Body(); r.Calm && len(body) > shown {
			// A secret may begin on the line after its name.
			oneLine := strings.Join(strings.Fields(r.app.redact(c.normalize(string(body)))), " ")
			text := format.Body(r.app.redact(oneLine))
			r.update(response, func(e *trace.Event, _ *rawEvent) { e.Body = text })
			shown = len(body)
		}
		if failed {
			c.addErrorPage(b)
		}
	}
}
