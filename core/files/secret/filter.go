package secret

import (
	"regexp"
	"slices"
	"strings"
)

// filter reports whether a slow pattern may match a text, given the result of [fold]. It must be true for every
// match. A job queue sends thousands of messages that have the "@" of a host name, and no secret.
type filter func(folded string) bool

// fold returns a text in lower case. A pattern that ignores case also takes the long s for an s.
func fold(text string) string { return strings.ReplaceAll(strings.ToLower(text), "\u017f", "s") }

func hasAny(parts ...string) filter {
	return func(folded string) bool { return containsAny(folded, parts) }
}

func containsAny(text string, parts []string) bool {
	return slices.ContainsFunc(parts, func(part string) bool { return strings.Contains(text, part) })
}

// Each match of the fragments secretName and secretHeader has one of these.
var (
	secretNameHints = []string{
		"pass", "pwd", "secret", "credential", "auth", "token",
		"api", "access", "private", "encryption", "sig", "?key", "&key",
	}
	secretHeaderHints = []string{"authorization", "token", "signature", "session"}
)

// These patterns are quick, because they begin with a literal.
var (
	hostAfterAt = regexp.MustCompile(`@[\w.-]+(?::\d|\()`)
	// All JSON in Base64 begins like a JWT, but has no dot.
	jwtHeader = regexp.MustCompile(`eyj[\w-]{8,}\.`)
)

// mayHaveName and mayHaveBasic are the filters of [findFields] and [findBasic].
var (
	mayHaveName  = hasAny(slices.Concat(nameParts, nameEnds, shortCodeHints, []string{"token"})...)
	mayHaveBasic = hasAny("basic")
)

var tokenHints = []string{
	"k_live_", "k_test_", "whsec_", "ghp_", "gho_", "ghu_", "ghs_", "ghr_", "github_pat_", "glpat-", "xox",
	"akia", "asia", "aiza", "sk-",
}

// mayHaveToken is the filter of issuedToken.
func mayHaveToken(folded string) bool {
	return containsAny(folded, tokenHints) || jwtHeader.MatchString(folded)
}
