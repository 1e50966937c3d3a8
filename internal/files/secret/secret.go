// Package secret keeps passwords out of what is shown and stored.
//
// An address that a user gives is an [Address] from the first moment on. Whoever
// prints, compares or stores it gets one without a password; only who connects
// asks for the whole. So a new verb, page or file cannot tell what it does not
// have.
package secret

import (
	"regexp"
	"strings"
)

// Word stands where a password was.
const Word = "PASSWORD"

// Address of one server or several, or any other text that was given in its
// place. It is a value for a flag of the command line.
type Address struct {
	shown string
	// whole is behind a pointer, since %+v of a struct that has an address shows
	// every field.
	whole *string
}

// Of makes an address of what a user wrote.
func Of(text string) Address { return Address{shown: Hide(text), whole: &text} }

// String is the address without its password.
func (a Address) String() string { return a.shown }

// Whole is the address with its password: for who connects, and nobody else.
func (a Address) Whole() string {
	if a.whole == nil {
		return ""
	}
	return *a.whole
}

// Set reads a flag.
func (a *Address) Set(text string) error { *a = Of(text); return nil }

// Type is what the help calls the flag's value.
func (a *Address) Type() string { return "string" }

// Hide gives an address without its password, in whatever way it is written:
//
//	redis://:s/e@c@h:1,h:2/3    redis://:PASSWORD@h:1,h:2/3
//	redis://word@h              redis://PASSWORD@h    which redis-cli takes for a password
//	redis://h?password=secret   redis://h?PASSWORD
//	se:cret@h                   PASSWORD@h            nothing says that "se" is a user
//	h?a=s@cret                  PASSWORD              where it ends cannot be told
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

// In gives a text without the passwords of the addresses in it: for texts of which
// nobody knows what they quote. Links to pages stay as they are, and so does a
// word alone before the @: it may be the name of a user that was meant to be seen.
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

// Without gives a text without a password that is known, however it is encoded
// there: drivers and servers repeat what they were sent. A common word such as "postgres"
// is hidden only in the position of a password.
func Without(text, password string) string {
	if password == "" {
		return text
	}
	if isCommon(password) {
		return replace(text, merge(find(text)), "***")
	}
	return replace(text, merge(occurrences(text, []string{password})), "***")
}

// Error is an error whose text goes through [Without].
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
