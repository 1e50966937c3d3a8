package secret

import (
	"regexp"
	"slices"
	"strings"
)

var (
	// nameParts make a name that of a secret wherever they are in it.
	nameParts = []string{"password", "passwd", "passphrase", "secret", "credential", "apikey", "api_key", "api-key", "accesskey", "access_key", "privatekey", "private_key"}
	// nameEnds do so as its last word.
	nameEnds = []string{"pass", "pwd", "auth", "authorization", "cookie"}
)

var (
	shortCodeName = regexp.MustCompile(`(?:^|_)(?:(?:pin|t?otp|cv[vc]2?)(?:_?code)?|passcode)$`)
	// shortCodeHints are in every name that shortCodeName matches.
	shortCodeHints = []string{"pin", "otp", "cvv", "cvc", "passcode"}
	wordBoundary   = regexp.MustCompile(`([a-z])([A-Z])|[-:.]`)
)

// words returns a name in lower case, with an underscore between its words.
func words(name string) string {
	return strings.Trim(strings.ToLower(wordBoundary.ReplaceAllString(name, "${1}_$2")), "_")
}

// isShortCode reports whether a name is that of a PIN or a similar code.
func isShortCode(name string) bool {
	return containsAny(strings.ToLower(name), shortCodeHints) && shortCodeName.MatchString(words(name))
}

// maxName is the length above which a text is taken for a value.
const maxName = 128

// IsName reports whether a key, a field or a column is named like a secret. Unlike [Redact], it
// includes a plain "token".
func IsName(name string) bool {
	if len(name) > maxName || strings.ContainsAny(name, " \"=") {
		return false
	}
	if isShortCode(name) {
		return true
	}
	name = strings.ToLower(name)
	lastWord := name[strings.LastIndexAny(name, "_-:.")+1:]
	return strings.HasSuffix(name, "token") || strings.Contains(name, "token:") || slices.Contains(nameEnds, lastWord) ||
		slices.ContainsFunc(nameParts, func(part string) bool { return strings.Contains(name, part) })
}
