package outbound

import (
	"crypto/sha256"
	"fmt"
	"net/http"

	"github.com/holdfast-io/holdfast/internal/app/wiremock"
)

// Fault is the status with which a service's gateway fails a call. It is not stored with an idempotency key.
type Fault int

// The faults. A client may rightly take 503 to mean that nothing has happened.
const (
	BeforeEffect Fault = http.StatusServiceUnavailable
	AfterEffect  Fault = http.StatusGatewayTimeout
)

func (f Fault) response() wiremock.Response {
	const format = `{"error": {"type": "api_error", "message": %q}}`
	return wiremock.JSONResponse(int(f), fmt.Sprintf(format, http.StatusText(int(f))))
}

// Inject fails the HTTP request that the next [Conn.Write] executes, and reports whether there is one.
func (c *Conn) Inject(f Fault) bool {
	c.provider.mu.Lock()
	defer c.provider.mu.Unlock()
	for _, m := range c.parsed {
		if m.call != nil && !m.call.isMail() {
			m.call.fault = f
			return true
		}
	}
	return false
}

// failedCall is a call that has got a [Fault].
type failedCall struct {
	worker     int
	host       string
	parameters [sha256.Size]byte
	// hasEffect is true until a repetition has been excused, and mayRepeat if a correct program may repeat the call.
	hasEffect, mayRepeat bool
}

// applyFaults changes an answer for the fault of this call or of an earlier one. The caller holds the mutex.
//
// A correct program may ask whether its call has arrived, but a fixed stub cannot know. If the program then repeats
// the call, the stub has denied the first effect, so the two calls count as one.
//
//	w1   POST /charges -> 504   GET /charges -> []   POST /charges -> 200
func (p *Provider) applyFaults(call *Call, s *wiremock.Stub, a answer) answer {
	switch f := p.failed; {
	case call.fault != 0:
		p.failed = &failedCall{
			worker: call.worker, host: call.host(), parameters: parametersOf(call),
			hasEffect: a.HasEffect, mayRepeat: call.IsIdempotent(),
		}
		a.Response, a.note, a.IsDefault = call.fault.response(), "", false
	case f == nil || call.isMail() || call.host() != f.host:
	case isRead(call, s) && call.worker == f.worker && !s.IsStateful():
		f.mayRepeat = true
		a.leaveUntested("what %s answers after a call has got an error status: its stub cannot know whether that call "+
			"took effect, so one repetition is allowed. Give the stubs a scenario", call.Summary())
	case a.HasEffect && f.hasEffect && f.mayRepeat && f.parameters == parametersOf(call):
		a.HasEffect, f.hasEffect = false, false
	}
	return a
}
