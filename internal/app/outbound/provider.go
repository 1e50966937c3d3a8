package outbound

import (
	"fmt"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/wiremock"
)

// roundTrip is the virtual time of an exchange, as with a real server. Replies arrive at slot nanoseconds past a
// microsecond, which is not when anything else happens.
const roundTrip, slot = 600 * time.Microsecond, 952

// Provider is all other services of one run.
type Provider struct {
	stubs    wiremock.Stubs
	dialMock func(address string) (net.Conn, error)

	// mu guards the remaining fields, and all connections.
	mu        sync.Mutex
	calls     int
	scenarios wiremock.Scenarios
	// executed has the calls with an idempotency key, by that key.
	executed map[idempotencyKey]*execution
	// failed is the latest call with a fault, or nil.
	failed *failedCall
	// protocols has what each address has turned out to speak.
	protocols map[string]protocol
	// greeted has the addresses at which a client has got SMTP's greeting.
	greeted map[string]bool
	// arrivals has the times at which replies are on their way, in Unix nanoseconds.
	arrivals map[int64]bool
}

// NewProvider returns the services of a run. dialMock connects to a server that a stub names.
func NewProvider(stubs wiremock.Stubs, dialMock func(address string) (net.Conn, error)) *Provider {
	return &Provider{
		stubs: stubs, dialMock: dialMock, scenarios: wiremock.Scenarios{}, greeted: map[string]bool{},
		executed: map[idempotencyKey]*execution{}, protocols: map[string]protocol{}, arrivals: map[int64]bool{},
	}
}

// ExpectHTTP keeps the clients of some addresses from getting SMTP's greeting, however long they are silent.
func (p *Provider) ExpectHTTP(addresses ...string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, address := range addresses {
		p.protocols[address] = httpProtocol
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

// answer is how a service has dealt with a call.
type answer struct {
	wiremock.Response
	Result
	delay time.Duration
	// note explains a status that is not the stub's.
	note string
}

func (a *answer) leaveUntested(format string, args ...any) {
	a.Untested = append(a.Untested, fmt.Sprintf(format, args...))
}

// execute passes the answer to a call to deliver, at once unless a mock makes it. It returns an error if the call
// cannot be answered. The caller holds the mutex.
func (p *Provider) execute(call *Call, deliver func(answer)) error {
	s := p.findStub(call)
	if s.Unsupported != nil {
		return fmt.Errorf("%s: %w; see docs/calls.md#stubs", s.Name, s.Unsupported)
	}
	if call.fault == BeforeEffect {
		deliver(p.applyFaults(call, s, answer{}))
		return nil
	}
	key := keyOf(call, s)
	if a, ok := p.answerByKey(call, key); ok {
		deliver(p.applyFaults(call, s, a))
		return nil
	}
	a := answer{delay: s.Delay}
	a.IsDefault = (s == defaultStub || s == notFound) && !call.isMail()
	a.MissesEffect = s == notFound && !call.isSafe()
	if s.KeepsTags {
		a.leaveUntested("the tags in the answer of %s, which were sent as they are. "+
			`To have them filled in, add "transformers": ["response-template"] to that response`, s.Name)
	}
	if key.value == "" && hasUndeclaredKey(call, s) {
		a.leaveUntested("the idempotency key in the calls to %s: it counts only if a stub names its place "+
			"with metadata.idempotencyKey", call.host())
	}
	store := p.reserve(call, key)
	finish := func(r wiremock.Response) {
		a.Response, a.HasEffect = r, r.Succeeds() && !isRead(call, s)
		store(a)
		deliver(p.applyFaults(call, s, a))
	}
	p.calls++
	p.scenarios.Advance(s)
	if s.Mock == "" {
		finish(s.Respond(call.request, p.calls))
	} else {
		p.forward(call, s.Mock, finish)
	}
	return nil
}

func isRead(call *Call, s *wiremock.Stub) bool { return s.IsRead || call.isSafe() }

// forward lets a mock execute a call, on a connection of its own.
func (p *Provider) forward(call *Call, address string, finish func(wiremock.Response)) {
	badGateway := wiremock.Response{Status: http.StatusBadGateway}
	mock, err := p.dialMock(address)
	if err != nil { // the network makes the run fail
		finish(badGateway)
		return
	}
	_, _ = mock.Write(call.encode()) // the read reports any error
	go func() {                      // ends with the reply, which takes one round trip
		defer mock.Close()
		r, err := readResponse(mock, call.request.Request)
		if err != nil {
			r = badGateway
		}
		p.mu.Lock()
		defer p.mu.Unlock()
		finish(r)
	}()
}
