package secret

import (
	"slices"
	"strings"
)

var (
	// nameParts make a name that of a secret wherever they are in it.
	nameParts = []string{"password", "passwd", "passphrase", "secret", "credential", "apikey", "api_key", "api-key", "accesskey", "access_key", "privatekey", "private_key"}
	// nameEnds do so as its last word.
	nameEnds = []string{"pass", "pwd", "pin", "otp", "cvv", "auth", "authorization", "cookie"}
)

// maxName is the length above which a text is taken for a value.
const maxName = 128

// IsName reports whether a key, a field or a column is named like a secret. Unlike [Redact], it
// includes a plain "token".
func IsName(name string) bool {
	if len(name) > maxName || strings.ContainsAny(name, " \"=") {
		return false
	}
	name = strings.ToLower(name)
	lastWord := name[strings.LastIndexAny(name, "_-:.")+1:]
	return strings.HasSuffix(name, "token") || strings.Contains(name, "token:") || slices.Contains(nameEnds, lastWord) ||
		slices.ContainsFunc(nameParts, func(part string) bool { return strings.Contains(name, part) })
}
