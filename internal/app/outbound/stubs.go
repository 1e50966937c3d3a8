package outbound

import (
	"cmp"
	"fmt"
	"net/http"
	"regexp"
	"strings"

	"github.com/holdfast-io/holdfast/internal/app/wiremock"
)

// defaultStub answers mails, and all requests if the user has given no stubs.
var defaultStub = &wiremock.Stub{Response: wiremock.JSONResponse(http.StatusOK, "{}")}

// notFound answers the requests that none of the user's stubs matches, as WireMock does.
var notFound = &wiremock.Stub{Response: wiremock.Response{
	Status: http.StatusNotFound, Header: http.Header{"Content-Type": {"text/plain"}}, Body: "Request was not matched",
}}

// findStub returns the stub that answers a call. The caller holds the mutex.
func (p *Provider) findStub(call *Call) *wiremock.Stub {
	if call.isMail() || !p.stubs.IsGiven {
		return defaultStub
	}
	return cmp.Or(p.stubs.Find(call.request, p.scenarios), notFound)
}

// ExampleStub returns the text of a file with a stub for a request, given its [Call.Summary].
func ExampleStub(summary string) string {
	method, target, _ := strings.Cut(summary, " ")
	host, path, _ := strings.Cut(target, "/")
	host, _, _ = strings.Cut(host, ":")
	match := fmt.Sprintf(`"urlPath": %q`, "/"+path)
	if before, _, isHidden := strings.Cut(path, "***"); isHidden {
		match = fmt.Sprintf(`"urlPathPattern": %q`, "/"+regexp.QuoteMeta(before)+".*")
	}
	const format = `{"mappings": [{"request": {"method": %q, "host": %q, %s}, "response": {"jsonBody": {"id": "7"}}}]}`
	return fmt.Sprintf(format, method, host, match)
}
