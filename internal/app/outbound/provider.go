package outbound

import (
	"net"
	"net/http"
	"sync"
	"time"
)

// roundTrip is the virtual time of an exchange, as with a real server. Replies arrive at slot nanoseconds past a
// microsecond, which is not when anything else happens.
const roundTrip, slot = 600 * time.Microsecond, 952

// Provider is all other services of one run.
type Provider struct {
	stubs    Stubs
	dialMock func(address string) (net.Conn, error)

	// mu guards the remaining fields, and all connections.
	mu    sync.Mutex
	calls int
	// executed has the calls with an idempotency key, by that key.
	executed map[string]*execution
	// protocols has what each address has turned out to speak.
	protocols map[string]protocol
	// arrivals has the times at which replies are on their way, in Unix nanoseconds.
	arrivals map[int64]bool
}

// NewProvider returns the services of a run. dialMock connects to a server that a stub names.
func NewProvider(stubs Stubs, dialMock func(address string) (net.Conn, error)) *Provider {
	return &Provider{
		stubs: stubs, dialMock: dialMock,
		executed: map[string]*execution{}, protocols: map[string]protocol{}, arrivals: map[int64]bool{},
	}
}

// after calls f with the mutex held, after a delay and at an instant of its own. The caller holds the mutex.
func (p *Provider) after(delay time.Duration, f func()) (at time.Time) {
	at = time.Now().Add(delay).Truncate(time.Microsecond).Add(slot)
	for p.arrivals[at.UnixNano()] || !at.After(time.Now()) {
		at = at.Add(time.Microsecond)
	}
	p.arrivals[at.UnixNano()] = true
	time.AfterFunc(time.Until(at), func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		delete(p.arrivals, at.UnixNano())
		f()
	})
	return at
}

// execution is a service's work on a call.
type execution struct {
	line string
	// response is nil while a mock works on the call. Then waiting has the functions that get the response.
	response *response
	waiting  []func(response)
}

func (x *execution) await(deliver func(response)) {
	if x.response == nil {
		x.waiting = append(x.waiting, deliver)
	} else {
		deliver(*x.response)
	}
}

func (x *execution) finish(r response) {
	x.response = &r
	for _, deliver := range x.waiting {
		deliver(r)
	}
}

// keyReused is the response to a call that has the idempotency key of another call.
var keyReused = jsonResponse(http.StatusBadRequest,
	`{"error": {"type": "idempotency_error", "message": "the idempotency key was used for another request"}}`)

// execute passes the response to a call to deliver, at once unless a mock makes it. The caller holds the mutex.
func (p *Provider) execute(call *Call, s *stub, deliver func(response, Result)) {
	key := call.idempotencyKey()
	isRead := s.isRead || call.isSafe()
	if earlier := p.executed[key]; earlier != nil && !isRead {
		if earlier.line != call.Line() {
			deliver(keyReused, Result{})
			return
		}
		earlier.await(func(r response) { deliver(r, Result{IsReplayed: true, IsDefault: s == defaultStub}) })
		return
	}
	x := &execution{line: call.Line()}
	if key != "" && !isRead {
		p.executed[key] = x
	}
	x.await(func(r response) {
		if !r.succeeds() && !isRead {
			delete(p.executed, key)
		}
		deliver(r, Result{HasEffect: r.succeeds() && !isRead, IsDefault: s == defaultStub && !call.isMail()})
	})
	p.calls++
	if s.mock == "" {
		x.finish(s.respond(p.calls))
	} else {
		p.forward(call, s.mock, x)
	}
}

// forward lets a mock execute a call, on a connection of its own.
func (p *Provider) forward(call *Call, address string, x *execution) {
	badGateway := response{status: http.StatusBadGateway}
	mock, err := p.dialMock(address)
	if err != nil { // the network makes the run fail
		x.finish(badGateway)
		return
	}
	_, _ = mock.Write(call.encode()) // the read reports any error
	go func() {                      // ends with the reply, which takes one round trip
		defer mock.Close()
		r, err := readResponse(mock, call.request)
		if err != nil {
			r = badGateway
		}
		p.mu.Lock()
		defer p.mu.Unlock()
		x.finish(r)
	}()
}
