// Package outbound answers an application's calls to other services, such as a payment API or a mail server.
// Everything happens in memory and in virtual time: this package opens no socket and resolves no name.
//
// A [Provider] stands for all services of one run. Its connections speak HTTP/1 or SMTP, and stubs have the answers.
//
// Idempotency keys follow Stripe's rules. These calls have no effect:
//
//   - One whose key was used with the same parameters, in any order, gets the stored answer with the header
//     "Idempotent-Replayed: true".
//   - One whose key was used with other parameters gets 400.
//   - One whose key belongs to a call in progress gets 409. A call takes 0.6 ms and the stub's delay.
//   - One whose key is in a standard header, and has more than 255 characters, gets 400.
//
// A success and a decline (402) are stored with the key, and never expire. After any other error, the key can be used
// again. Providers differ there. Stripe's API v1 also stores a 500, and may remove a key after 24 hours. Zuora answers
// 422 to other parameters (https://developer.zuora.com/docs/guides/idempotent-requests).
package outbound

import (
	"bufio"
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"unicode"

	"github.com/holdfast-io/holdfast/internal/app/wiremock"
)

// MaxCallSize is the size of the largest request or mail.
const MaxCallSize = 16 << 20

// mailMethod is the method of a mail.
const mailMethod = "MAIL"

// Call is a complete HTTP request or mail.
type Call struct {
	// Method and Target are as in "POST pay.test/charges" or "MAIL ann@shop.test".
	Method, Target string
	// subject is a mail's subject. request is nil for a mail.
	subject string
	request *wiremock.Request
	// worker has sent the request, and fault is 0 unless it is to fail.
	worker int
	fault  Fault
}

func (c *Call) isMail() bool { return c.request == nil }

func (c *Call) host() string { return (&url.URL{Host: c.request.Host}).Hostname() }

// content returns what a request carries: its query and its body.
func (c *Call) content() string {
	if c.isMail() {
		return c.subject
	}
	if c.request.URL.RawQuery == "" { // a large body is not copied
		return strings.TrimSpace(c.request.Text)
	}
	return strings.TrimSpace(c.request.URL.RawQuery + " " + c.request.Text)
}

// maxContent is how much of its content the line of a call has.
const maxContent = 4096

// Line returns the call as an invariant sees it. It has no header but a mail's subject, and may have secrets.
func (c *Call) Line() string {
	if c.isMail() {
		return oneLine(c.Method + " " + c.Target + " Subject: " + c.subject)
	}
	content := c.content()
	kept := strings.ToValidUTF8(content[:min(len(content), maxContent)], "?")
	if kept != content { // different calls must stay different
		sum := digest(content)
		kept += fmt.Sprintf(" sha256:%x", sum[:8])
	}
	return oneLine(c.Method + " " + c.Target + " " + kept)
}

// SplitLine splits a [Call.Line] into what the call does and what it carries. The subject of a mail is what it does.
func SplitLine(line string) (action, content string) {
	words := strings.SplitN(line, " ", 3)
	if len(words) < 3 || words[0] == mailMethod {
		return line, ""
	}
	return words[0] + " " + words[1], words[2]
}

// digest returns the hash of some texts with line breaks between them, without a copy of a whole text.
func digest(texts ...string) [sha256.Size]byte {
	hash := sha256.New()
	w := bufio.NewWriter(hash)
	for i, text := range texts {
		if i > 0 {
			_ = w.WriteByte('\n') // a hash does not fail
		}
		_, _ = w.WriteString(text)
	}
	_ = w.Flush()
	return [sha256.Size]byte(hash.Sum(nil))
}

var (
	// longWord matches the parts of a path that may be credentials, as in the URL of a webhook.
	longWord = regexp.MustCompile(`[\w-]{20,}`)
	// plainName matches words and short numbers with separators between them, as in v2_payment_method_domains.
	plainName = regexp.MustCompile(`^(?:(?:[a-z]{1,19}\d{0,2}|\d{0,10})(?:[-_]|$))+$`)
)

// mayBeSecret reports whether a long word looks generated.
func mayBeSecret(word string) bool {
	const minLetters = 24 // a shorter word without digits is rather a name such as createPaymentSession
	if len(word) < minLetters && !strings.ContainsFunc(word, unicode.IsDigit) {
		return false
	}
	if word == strings.ToUpper(word) {
		word = strings.ToLower(word)
	}
	return !plainName.MatchString(word)
}

// Summary returns the call for reports. It lacks the query and the body, in which any value may be a secret.
func (c *Call) Summary() string {
	if c.isMail() {
		return c.Line()
	}
	host, path, _ := strings.Cut(c.Target, "/")
	path = longWord.ReplaceAllStringFunc(path, func(word string) string {
		if mayBeSecret(word) {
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
	// IsHTTP is false for a mail.
	IsHTTP bool
	// IsDefault is true if no stub has matched the request.
	IsDefault bool
	// MissesEffect is true if the call has no effect only because no stub has matched it.
	MissesEffect bool
	// Untested has what the answer has assumed about the service, as phrases for NOT TESTED.
	Untested []string
}
