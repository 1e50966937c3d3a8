package outbound

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net"
	"strconv"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/incremental"
	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/app/wire"
)

type protocol int

const (
	unknownProtocol protocol = iota
	httpProtocol
	smtpProtocol
	otherProtocol
)

var usualProtocols = map[string]protocol{
	"80": httpProtocol, "443": httpProtocol, "8000": httpProtocol, "8080": httpProtocol, "8443": httpProtocol,
	"25": smtpProtocol, "465": smtpProtocol, "587": smtpProtocol, "1025": smtpProtocol, "2525": smtpProtocol,
}

// greetingDelay is how long a client on another port must be silent to be taken for one that waits for SMTP's greeting.
const greetingDelay = 10 * time.Millisecond

// ErrOtherProtocol means that a client speaks neither HTTP nor SMTP.
var ErrOtherProtocol = errors.New("the protocol is neither HTTP nor SMTP")

var errTooLarge = fmt.Errorf("a call of more than %d MiB is not supported", MaxCallSize>>20)

// Observer learns what happens on a connection. Its methods must not use the provider.
type Observer interface {
	// Called is called when a call has arrived. The returned function is called when the service has answered it.
	Called(*Call) func(Result)
	// Failed is called when the service hangs up, because it cannot follow the client.
	Failed(error)
	// SentWrongGreeting is called when a client that has got SMTP's greeting turns out to speak HTTP.
	SentWrongGreeting()
}

// Conn is a connection to a service. It is also its own [wire.Decoder]: [Conn.Request] parses the client's bytes, and
// [Conn.Write] executes them unless a fault has lost them in between.
type Conn struct {
	net.Conn // nil: its users need no addresses or deadlines
	// Worker identifies the client. It must be set before the first request.
	Worker   int
	provider *Provider
	address  string
	observer Observer
	arrived  chan struct{}

	// The provider's mutex guards the remaining fields.

	protocol protocol
	parser   *incremental.Parser
	mail     mailSession
	// parsed has the messages that have not been executed.
	parsed               []message
	usesTLS, mayStartTLS bool
	// queue has the replies that are not on their way yet, and lastArrival is when the others will have arrived.
	queue       []*reply
	lastArrival time.Time
	inbox       []byte
	isOver      bool
	// undecoded has the replies that [Conn.Replies] has not seen whole.
	undecoded []reply
}

// message is what a client has sent: a call, another command with its reply, or something that is not understood.
type message struct {
	call  *Call
	reply reply
	err   error
}

type reply struct {
	bytes []byte
	// status is what the trace shows, or "" unless the reply answers a call.
	status    string
	delay     time.Duration
	closes    bool
	isPending bool
}

// Dial returns a connection to the service at an address, or nil if that has turned out to have another protocol.
func (p *Provider) Dial(address string, o Observer) *Conn {
	p.mu.Lock()
	defer p.mu.Unlock()
	c := &Conn{provider: p, address: address, observer: o, arrived: make(chan struct{}, 1)}
	_, port, _ := net.SplitHostPort(address)
	if c.protocol = p.protocols[address]; c.protocol == unknownProtocol {
		c.protocol = usualProtocols[port]
	}
	switch c.protocol {
	case otherProtocol:
		return nil
	case smtpProtocol:
		c.greet()
	case unknownProtocol:
		p.after(greetingDelay, func() {
			if c.protocol == unknownProtocol && p.protocols[address] != httpProtocol && !c.isOver {
				c.greet()
			}
		})
	}
	c.parser = incremental.New(c.parse)
	return c
}

func (c *Conn) greet() {
	c.protocol, c.provider.greeted[c.address] = smtpProtocol, true
	c.send(&reply{bytes: []byte("220 holdfast ESMTP\r\n")})
}

// StartTLS reports whether the client may begin a TLS handshake now, and notes that it does.
func (c *Conn) StartTLS(isFirstWrite bool) bool {
	c.provider.mu.Lock()
	defer c.provider.mu.Unlock()
	c.usesTLS = isFirstWrite || c.mayStartTLS
	return c.usesTLS
}

// parse turns the client's bytes into messages.
func (c *Conn) parse(input io.Reader) {
	limited := &io.LimitedReader{R: input, N: MaxCallSize}
	r, read := bufio.NewReader(limited), c.readCommand
	if c.protocol == smtpProtocol && c.provider.protocols[c.address] != smtpProtocol {
		if verb, err := r.Peek(len("EHLO")); err == nil && !isFirstCommand(string(verb)) {
			c.protocol = unknownProtocol
		}
	}
	if c.protocol != smtpProtocol {
		c.protocol, read = httpProtocol, c.readRequest
	}
	var err error
	for err == nil {
		limited.N = MaxCallSize
		err = read(r)
	}
	switch {
	case limited.N == 0:
		err = errTooLarge
	case errors.Is(err, errHTTP2), errors.Is(err, errTunnel), errors.Is(err, errUpgrade):
	case c.provider.protocols[c.address] == httpProtocol: // the parser's own error may quote a credential
		err = errors.New("the request is not valid HTTP/1")
	default:
		err = ErrOtherProtocol
	}
	c.parsed = append(c.parsed, message{err: err})
}

// reply adds the reply to a command that is no call.
func (c *Conn) reply(line string) {
	c.parsed = append(c.parsed, message{reply: reply{bytes: []byte(line + "\r\n")}})
}

// Request implements [wire.Decoder].
func (c *Conn) Request(b []byte) (r wire.Request) {
	c.provider.mu.Lock()
	defer c.provider.mu.Unlock()
	c.parser.Feed(b)
	for _, m := range c.parsed {
		if m.call != nil {
			effect, verb := c.provider.effectOf(m.call)
			r.AddCall(m.call.Method+" "+m.call.Target, m.call.Summary(), m.call.content(), effect, verb)
		}
	}
	return r
}

// effectOf returns what a call is expected to do.
func (p *Provider) effectOf(call *Call) (wire.Effect, trace.Verb) {
	switch s := p.findStub(call); {
	case s.IsRead:
		return wire.Reads, 0
	case call.isSafe(), !s.Succeeds():
		return wire.MayWrite, 0
	case call.IsIdempotent(), keyOf(call, s).value != "":
		return wire.Writes, trace.Idempotent
	}
	return wire.Writes, trace.Add
}

// Write executes what [Conn.Request] has parsed.
func (c *Conn) Write(b []byte) (int, error) {
	c.provider.mu.Lock()
	defer c.provider.mu.Unlock()
	if c.isOver {
		return 0, net.ErrClosed
	}
	for _, m := range c.parsed {
		switch {
		case m.call != nil:
			c.execute(m.call)
		case m.err != nil:
			c.fail(m.err)
		default:
			c.send(&m.reply)
		}
	}
	c.parsed = nil
	return len(b), nil
}

func (c *Conn) execute(call *Call) {
	if c.provider.greeted[c.address] && !call.isMail() {
		c.observer.SentWrongGreeting()
	}
	done, out := c.observer.Called(call), &reply{isPending: true}
	c.send(out)
	deliver := func(a answer) {
		a.IsHTTP = !call.isMail()
		done(a.Result)
		*out = a.replyTo(call)
		c.flush()
	}
	if err := c.provider.execute(call, deliver); err != nil {
		*out = reply{}
		c.fail(err)
	}
}

func (a answer) replyTo(call *Call) reply {
	if call.isMail() {
		return reply{bytes: []byte("250 Queued\r\n"), status: "250"}
	}
	r := reply{status: strconv.Itoa(a.Status), delay: a.delay, closes: call.request.Close}
	r.bytes = encodeResponse(a.Response, call.request.Request)
	if a.note != "" {
		r.status += " (" + a.note + ")"
	}
	return r
}

func (c *Conn) fail(err error) {
	if p := c.provider; errors.Is(err, ErrOtherProtocol) && p.protocols[c.address] == unknownProtocol {
		p.protocols[c.address] = otherProtocol
	}
	c.observer.Failed(err)
	c.send(&reply{closes: true})
}

func (c *Conn) send(r *reply) {
	c.queue = append(c.queue, r)
	c.flush()
}

// flush sends the replies that are complete, in the order of their requests.
func (c *Conn) flush() {
	for ; len(c.queue) > 0 && !c.queue[0].isPending; c.queue = c.queue[1:] {
		r := *c.queue[0]
		c.lastArrival = c.provider.after(max(roundTrip+r.delay, time.Until(c.lastArrival)), func() {
			if !c.isOver {
				c.inbox, c.undecoded = append(c.inbox, r.bytes...), append(c.undecoded, r)
				c.notify()
			}
		})
		if r.closes { // at the reply's instant, scheduling would decide whether the program sees both at once
			c.lastArrival = c.provider.after(time.Until(c.lastArrival), c.end)
		}
	}
}

func (c *Conn) end() {
	c.isOver = true
	c.notify()
}

func (c *Conn) notify() {
	select {
	case c.arrived <- struct{}{}:
	default:
	}
}

func (c *Conn) Read(b []byte) (int, error) {
	for {
		c.provider.mu.Lock()
		n, isOver := copy(b, c.inbox), c.isOver
		c.inbox = c.inbox[n:]
		c.provider.mu.Unlock()
		if n > 0 {
			return n, nil
		}
		if isOver {
			return 0, io.EOF
		}
		<-c.arrived
	}
}

// Replies implements [wire.Decoder]. Like that of package wire, it reports a reply as soon as it begins.
func (c *Conn) Replies(b []byte) (replies []wire.Reply) {
	c.provider.mu.Lock()
	defer c.provider.mu.Unlock()
	for len(b) > 0 && len(c.undecoded) > 0 {
		r := &c.undecoded[0]
		if r.status != "" {
			replies = append(replies, wire.StatusReply(r.status))
		}
		n := min(len(b), len(r.bytes))
		b, r.bytes, r.status = b[n:], r.bytes[n:], ""
		if len(r.bytes) == 0 {
			c.undecoded = c.undecoded[1:]
		}
	}
	return replies
}

// Close implements [net.Conn].
func (c *Conn) Close() error {
	c.provider.mu.Lock()
	defer c.provider.mu.Unlock()
	c.parser.Stop()
	c.parsed, c.inbox = nil, nil
	c.end()
	return nil
}
