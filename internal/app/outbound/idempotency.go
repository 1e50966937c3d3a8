package outbound

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"mime"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/wiremock"
)

// The rules for idempotency keys are Stripe's; see https://docs.stripe.com/error-low-level.

// keyHeaders are the headers by which providers recognize a request that they have executed before.
var keyHeaders = []string{"Idempotency-Key", "X-Idempotency-Key", "PayPal-Request-Id"}

// replayHeader marks a stored answer.
const replayHeader = "Idempotent-Replayed"

// maxKeyLength applies to a key in one of those headers.
const maxKeyLength = 255

// idempotencyKey identifies a call. A call without a key has no value.
type idempotencyKey struct {
	scope, value string
	isDeclared   bool
}

// keyOf returns a call's key. A declared key is valid for one endpoint, because it may be an ID that the charge and
// the refund of an order have in common.
func keyOf(call *Call, s *wiremock.Stub) idempotencyKey {
	switch {
	case call.isMail() || isRead(call, s):
		return idempotencyKey{}
	case s.Key != nil:
		return idempotencyKey{scope: call.Method + " " + call.Target, value: s.Key(call.request), isDeclared: true}
	}
	for _, name := range keyHeaders {
		if value := call.request.Header.Get(name); value != "" {
			return idempotencyKey{scope: call.request.Host, value: value}
		}
	}
	return idempotencyKey{}
}

var keyName = regexp.MustCompile(`(?i)idempoten\w+?[-_]?(key|token)`)

// hasUndeclaredKey reports whether the name of a header or a parameter suggests a key about which the stub is silent.
func hasUndeclaredKey(call *Call, s *wiremock.Stub) bool {
	if call.isMail() || isRead(call, s) || s.Key != nil {
		return false
	}
	content := call.content()
	texts := append(slices.Collect(maps.Keys(call.request.Header)), content[:min(len(content), maxContent)])
	return slices.ContainsFunc(texts, keyName.MatchString)
}

// execution is a service's work on a call with a key.
type execution struct {
	parameters [sha256.Size]byte
	// answer is nil while a mock works on the call. The key is in use until end.
	answer *answer
	end    time.Time
}

// reserve takes a call's key, if it has one. The returned function stores the answer. The caller holds the mutex.
func (p *Provider) reserve(call *Call, key idempotencyKey) (store func(answer)) {
	if key.value == "" {
		return func(answer) {}
	}
	x := &execution{parameters: parametersOf(call)}
	p.executed[key] = x
	return func(a answer) {
		// The end is rounded down, so that the key is free when the caller has its reply; see [Provider.after].
		x.answer, x.end = &a, time.Now().Add(roundTrip+a.delay).Truncate(time.Microsecond)
		// A decline is a result. Providers disagree about other errors, most of which come before the work begins.
		if !a.Succeeds() && a.Status != http.StatusPaymentRequired {
			delete(p.executed, key)
		}
	}
}

// answerByKey returns the answer to a call that is not executed because of its key. The caller holds the mutex.
func (p *Provider) answerByKey(call *Call, key idempotencyKey) (a answer, ok bool) {
	switch earlier := p.executed[key]; {
	case len(key.value) > maxKeyLength && !key.isDeclared:
		a = keyError(http.StatusBadRequest, "key too long")
		a.leaveUntested("whether %s accepts an idempotency key of more than %d characters: holdfast has answered 400",
			call.host(), maxKeyLength)
		return a, true
	case earlier == nil:
		return answer{}, false
	case earlier.answer == nil || time.Now().Before(earlier.end):
		a = keyError(http.StatusConflict, "key in use")
	case earlier.parameters != parametersOf(call):
		a = keyError(http.StatusBadRequest, "key reused")
	default:
		a = answer{Response: earlier.answer.Response, delay: earlier.answer.delay, note: "stored"}
		a.Header = a.Header.Clone()
		a.Header.Set(replayHeader, "true")
		a.IsDefault = earlier.answer.IsDefault
	}
	a.leaveUntested("whether %s honors idempotency keys: holdfast assumes that it does, "+
		"and has not executed a call with a repeated key", call.host())
	return a, true
}

func keyError(status int, problem string) answer {
	const format = `{"error": {"type": "idempotency_error", "code": "idempotency_%s", "message": "idempotency %s"}}`
	body := fmt.Sprintf(format, strings.ReplaceAll(problem, " ", "_"), problem)
	return answer{Response: wiremock.JSONResponse(status, body), note: problem}
}

// parametersOf identifies what a request asks for, in whatever order and spelling it has its parameters.
func parametersOf(call *Call) [sha256.Size]byte {
	body := call.request.Text
	_, attributes, _ := mime.ParseMediaType(call.request.Header.Get("Content-Type")) // there may be none
	// Clients draw a boundary for each request.
	if boundary := attributes["boundary"]; boundary != "" {
		body = strings.ReplaceAll(body, boundary, "")
	}
	return digest(call.Method, call.Target, canonical(call.request.URL.RawQuery), canonical(body))
}

// canonical sorts the fields of a JSON text or a form. It leaves a large text alone, to save memory.
func canonical(text string) string {
	const maxSize = 1 << 20
	if len(text) > maxSize {
		return text
	}
	if document, ok := wiremock.ParseJSON(text); ok {
		sorted, _ := json.Marshal(document) // it has been JSON
		return string(sorted)
	}
	if form, err := url.ParseQuery(text); err == nil {
		return form.Encode()
	}
	return text
}
