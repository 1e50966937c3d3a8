// Package outbound answers an application's calls to other services, such as a payment API or a mail server.
// Everything happens in memory and in virtual time: this package opens no socket and resolves no name.
//
// A [Provider] stands for all services of one run. Its connections speak HTTP/1 or SMTP, and [Stubs] have the answers.
package outbound

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"unicode"
)

// MaxCallSize is the size of the largest request or mail.
const MaxCallSize = 16 << 20

// mailMethod is the method of a mail.
const mailMethod = "MAIL"

// Call is a complete HTTP request or mail.
type Call struct {
	// Method and Target are as in "POST pay.test/charges" or "MAIL ann@shop.test".
	Method, Target string
	// subject is a mail's subject. request and body are nil for a mail.
	subject string
	request *http.Request
	body    []byte
}

func (c *Call) isMail() bool { return c.request == nil }

// content returns what a request carries: its query and its body.
func (c *Call) content() string {
	if c.isMail() {
		return c.subject
	}
	return strings.TrimSpace(c.request.URL.RawQuery + " " + string(c.body))
}

// Line returns the call as an invariant sees it. It has no header but a mail's subject, and may have secrets.
func (c *Call) Line() string {
	const maxContent = 4096
	if c.isMail() {
		return oneLine(c.Method + " " + c.Target + " Subject: " + c.subject)
	}
	content := c.content()
	kept := strings.ToValidUTF8(content[:min(len(content), maxContent)], "?")
	if kept != content { // different calls must stay different
		sum := sha256.Sum256([]byte(content))
		kept += fmt.Sprintf(" sha256:%x", sum[:8])
	}
	return oneLine(c.Method + " " + c.Target + " " + kept)
}

// longWord matches the parts of a path that may be credentials, as in the URL of a webhook.
var longWord = regexp.MustCompile(`[\w-]{24,}`)

// Summary returns the call for reports. It lacks the query and the body, in which any value may be a secret.
func (c *Call) Summary() string {
	if c.isMail() {
		return c.Line()
	}
	host, path, _ := strings.Cut(c.Target, "/")
	path = longWord.ReplaceAllStringFunc(path, func(word string) string {
		if strings.ContainsFunc(word, unicode.IsUpper) && strings.ContainsFunc(word, unicode.IsLower) {
			return "***"
		}
		return word
	})
	return oneLine(c.Method + " " + host + "/" + path)
}

func oneLine(text string) string {
	isSeparator := func(r rune) bool { return unicode.IsSpace(r) || unicode.IsControl(r) }
	return strings.Join(strings.FieldsFunc(strings.ToValidUTF8(text, "?"), isSeparator), " ")
}

// keyHeaders are the headers by which providers recognize a request that they have executed before.
var keyHeaders = []string{"Idempotency-Key", "X-Idempotency-Key", "PayPal-Request-Id"}

// idempotencyKey returns the call's key together with its host, or "".
func (c *Call) idempotencyKey() string {
	for _, name := range keyHeaders {
		if !c.isMail() && c.request.Header.Get(name) != "" {
			return c.request.Host + " " + c.request.Header.Get(name)
		}
	}
	return ""
}

// isSafe reports whether the call's method only reads; see RFC 9110, section 9.2.1.
func (c *Call) isSafe() bool {
	return c.Method == http.MethodGet || c.Method == http.MethodHead || c.Method == http.MethodOptions
}

// IsIdempotent reports whether the call's method has the same effect however often it is repeated.
func (c *Call) IsIdempotent() bool {
	return c.Method == http.MethodPut || c.Method == http.MethodDelete
}

// Result is what has become of a call.
type Result struct {
	// HasEffect is true if the service has changed something, such as by charging a card.
	HasEffect bool
	// IsDefault is true if no stub has matched the request.
	IsDefault bool
	// IsReplayed is true if the call has got the stored response of its idempotency key.
	IsReplayed bool
}
