package outbound

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"

	"github.com/holdfast-io/holdfast/internal/app/wiremock"
)

// defaultStub answers mails, and the requests that no stub matches.
var defaultStub = &wiremock.Stub{Response: wiremock.JSONResponse(http.StatusOK, "{}")}

// findStub returns the stub that answers a call, and the stub that WireMock would choose. The caller holds the mutex.
func (p *Provider) findStub(call *Call) (chosen, wireMocks *wiremock.Stub) {
	if !call.isMail() {
		chosen, wireMocks = p.stubs.Find(call.request, p.scenarios)
	}
	if chosen == nil {
		return defaultStub, defaultStub
	}
	return chosen, wireMocks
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
