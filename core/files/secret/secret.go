// Package secret keeps passwords out of printed and stored output.
//
// A user-supplied address is parsed into an [Address] immediately. It prints, compares and stores
// without its password, and only code that connects asks for the full text. New commands and reports
// are therefore safe by default.
package secret

import (
	"regexp"
	"strings"
)

// Word replaces a password.
const Word = "PASSWORD"

// Address is the address of one or more servers, or whatever text the user gave instead. It can be
// used as a flag value.
type Address struct {
	shown string
	// whole is a pointer so that %+v of an enclosing struct does not print it.
	whole *string
}

// Of returns the Address for a user's text.
func Of(text string) Address { return Address{shown: Hide(text), whole: &text} }

// String returns the address without its password.
func (a Address) String() string { return a.shown }

// Whole returns the address with its password. Use it only to connect.
func (a Address) Whole() string {
	if a.whole == nil {
		return ""
	}
	return *a.whole
}

// Set parses a flag value.
func (a *Address) Set(text string) error { *a = Of(text); return nil }

// Type returns the name of the flag's type in help text.
func (a *Address) Type() string { return "string" }

// Hide returns an address without its password, however it is written:
//
//	redis://:s/e@c@h:1,h:2/3    redis://:PASSWORD@h:1,h:2/3
//	redis://word@h              redis://PASSWORD@h    which redis-cli takes for a password
//	redis://h?password=secret   redis://h?PASSWORD
//	se:cret@h                    PASSWORD@h             "se" may not be a user name
//	h?a=s@cret                   PASSWORD               the password's extent is ambiguous
func Hide(address string) string {
	scheme, rest := "", address
	if i := strings.Index(address, "://"); i >= 0 {
		scheme, rest = address[:i+3], address[i+3:]
	}
	at, ask := strings.LastIndexByte(rest, '@'), strings.IndexByte(strings.TrimSuffix(rest, "?"), '?')
	switch {
	case ask >= 0 && ask < at:
		return scheme + Word
	case ask >= 0:
		rest = rest[:ask+1] + Word
	}
	if at < 0 {
		return scheme + rest
	}
	name, _, two := strings.Cut(rest[:at], ":")
	if two && scheme != "" {
		return scheme + name + ":" + Word + rest[at:]
	}
	return scheme + Word + rest[at:]
}

var addresses = regexp.MustCompile(`[A-Za-z][A-Za-z0-9+.-]*://\S+`)

// In hides the passwords of all URLs in an arbitrary text. It leaves plain web links unchanged, and
// also a single word before the @, which may be a user name.
func In(text string) string {
	return addresses.ReplaceAllStringFunc(text, func(address string) string {
		_, rest, _ := strings.Cut(address, "://")
		at := strings.LastIndexByte(rest, '@')
		if at >= 0 && !strings.ContainsAny(rest[:at], ":/?@") || at < 0 && strings.HasPrefix(address, "http") {
			return address
		}
		return Hide(address)
	})
}

// Without hides a known password in text, in any encoding, because drivers and servers echo what they
// were sent. A common word such as "postgres" is hidden only in the position of a password.
func Without(text, password string) string {
	if password == "" {
		return text
	}
	if isCommon(password) {
		return replace(text, merge(find(text)), "***")
	}
	return replace(text, merge(occurrences(text, []string{password})), "***")
}

// Error wraps err so that its text is filtered by [Without].
func Error(err error, password string) error {
	if err == nil || password == "" {
		return err
	}
	return &hidden{err, Without(err.Error(), password)}
}

type hidden struct {
	err  error
	text string
}

func (h *hidden) Error() string { return h.text }
func (h *hidden) Unwrap() error { return h.err }
