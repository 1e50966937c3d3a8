// Package wiremock reads stubs in WireMock's format, and finds the response to a request.
//
// A mistake in a file is an error. A stub with a feature of WireMock that this package lacks is loaded all the same,
// because a team's directory has many stubs that a test never reaches; see [Stub.Unsupported].
//
// The stubs of a directory are all *.json below its subdirectory mappings, or else below the directory itself, in the
// order of their paths. A JSON file may have comments. The files of bodyFileName are in the directory __files beside
// the stubs or beside mappings.
//
// The package shares WireMock's peculiarities. For example, formParameters need the content type of a form, and
// "charset=utf-8" arrives as "charset=UTF-8". It differs in these ways:
//
//   - The body of the 404 for a call that no stub matches does not describe the closest stub.
//   - A jsonBody gets the content type of JSON. Its fields are sorted, like the fields of an object that a template
//     quotes.
//   - A method may be in lower case, a host may have a port, and a text may stand for a pattern with equalTo.
package wiremock

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"net/http"
	"net/url"
	"time"
)

// Request is an HTTP request with its whole body.
type Request struct {
	*http.Request
	Text    string
	UsesTLS bool
}

// form returns the parameters in the body, as far as they are valid.
func (r *Request) form() url.Values {
	values, _ := url.ParseQuery(r.Text)
	return values
}

// Response is a complete HTTP response.
type Response struct {
	Status int
	Header http.Header
	Body   string
}

// JSONResponse returns a response whose body is a JSON text.
func JSONResponse(status int, body string) Response {
	return Response{status, http.Header{"Content-Type": {"application/json"}}, body}
}

// Succeeds reports whether the status is no error.
func (r Response) Succeeds() bool { return r.Status < http.StatusBadRequest }

// Stub is the response to the requests that meet some conditions.
type Stub struct {
	// Name is as in "mapping 2 of stubs.json".
	Name string
	// Response may have placeholders, which [Stub.Respond] fills in.
	Response
	Delay time.Duration
	// IsRead is true if the call changes nothing, whatever its method is.
	IsRead bool
	// Key returns a request's idempotency key, or "". It is nil unless the stub declares where the key is.
	Key func(*Request) string
	// KeepsTags is true if the response has tags, but is no template. WireMock has an option that makes it one.
	KeepsTags bool
	// Mock is the address of the server that answers, or "".
	Mock string
	// Unsupported is why the stub cannot answer, or nil. A condition that cannot be tested counts as met.
	Unsupported error

	priority   int
	conditions []func(*Request) bool
	path       pathTemplate
	// expressions has the template's expressions by their text.
	expressions                       map[string]expression
	scenario, requiredState, newState string
}

// unsupported is the error for a valid feature of WireMock that this package lacks.
type unsupported string

func (feature unsupported) Error() string { return string(feature) + " is not supported" }

// refuse ends the test of a condition or the filling of a template, if this package does not know what WireMock makes
// of the request. That is rare, and an error would have to pass through every matcher, so it is a panic.
func refuse(feature unsupported) { panic(feature) }

// refusalOf calls f, and returns the error with which that has called [refuse], or nil.
func refusalOf(f func()) (err error) {
	defer func() {
		switch problem := recover().(type) {
		case nil:
		case unsupported:
			err = problem
		default:
			panic(problem)
		}
	}()
	f()
	return nil
}

// tolerate notes the error of an unsupported feature, and returns any other error.
func (s *Stub) tolerate(err error) error {
	if _, ok := errors.AsType[unsupported](err); !ok {
		return err
	}
	s.Unsupported = cmp.Or(s.Unsupported, err)
	return nil
}

// IsStateful reports whether the stub's answer may depend on earlier calls.
func (s *Stub) IsStateful() bool { return s.Mock != "" || s.requiredState != "" }

// match returns nil if the stub cannot answer a request. If the answer is not known, it returns a copy with the reason.
func (s *Stub) match(r *Request, states Scenarios) *Stub {
	const initialState = "Started"
	if s.requiredState != "" && s.requiredState != cmp.Or(states[s.scenario], initialState) {
		return nil
	}
	var refusal error
	for _, holds := range s.conditions {
		isMet := true
		refusal = cmp.Or(refusal, refusalOf(func() { isMet = holds(r) }))
		if !isMet {
			return nil
		}
	}
	if s.Unsupported == nil && refusal == nil && len(s.expressions) > 0 {
		refusal = refusalOf(func() { s.Respond(r, 0) })
	}
	if s.Unsupported != nil || refusal == nil {
		return s
	}
	refused := *s
	refused.Unsupported = refusal
	return &refused
}

// Scenarios has the state of each scenario that has left its initial state.
type Scenarios map[string]string

// Advance notes that a stub has answered.
func (states Scenarios) Advance(s *Stub) {
	if s.newState != "" {
		states[s.scenario] = s.newState
	}
}

// Stubs are the stubs of a file or a directory. The zero value has none.
type Stubs struct {
	// all is sorted by priority, and otherwise in the order of reading.
	all []*Stub
	// IsGiven is false for the zero value, but true for a file without stubs.
	IsGiven bool
	// Digest changes with the content of any file that the stubs have been read from.
	Digest [sha256.Size]byte
}

// Find returns the stub that answers a request, or nil. As in WireMock, that is the last of those with the lowest
// priority.
func (s Stubs) Find(r *Request, states Scenarios) (found *Stub) {
	for _, candidate := range s.all {
		if found != nil && candidate.priority > found.priority {
			break
		}
		found = cmp.Or(candidate.match(r, states), found)
	}
	return found
}

// Mocks returns the addresses of the servers to which stubs forward their requests.
func (s Stubs) Mocks() (addresses []string) {
	for _, each := range s.all {
		if each.Mock != "" {
			addresses = append(addresses, each.Mock)
		}
	}
	return addresses
}
