package secret

import (
	"net"
	"net/url"
	"regexp"
	"strings"
)

// A name alone does not show whether a setting holds a credential: STRIPE_KEY does, and STOCK_KEY
// names a Redis key. These patterns match a name's [words].
var (
	// credentialName holds a secret, whatever its value looks like.
	credentialName = regexp.MustCompile(`(?:crypto?|cipher|aes|hmac|jwt|licen[cs]e|webhook|` +
		`(?:^|_)(?:master|auth|admin|deploy|ssh|stripe|paypal|braintree|twilio|sendgrid|mailgun|slack|github|gitlab|` +
		`openai|anthropic|aws|azure|gcp|google|firebase|algolia|datadog))_?keys?$`)
	// keyName holds a secret if its value looks generated.
	keyName = regexp.MustCompile(
		`(?:keys?|secrets?|tokens?|passw(?:or)?ds?|credentials?|creds|cookie|salt|pepper|(?:^|_)pat)(?:_|$)`)
	// dataKeyName holds a key under which data is stored, or a key that is no secret.
	dataKeyName = regexp.MustCompile(`(?:^|_)(?:(?:red)?lock|mutex|lease|leader|semaphore|advisory|fencing|cache|` +
		`partition|shard(?:ing)?|sort|routing|idempotency|dedupe?|queue|stream|job|counter|object|public)` +
		`_?(?:keys?|token)(?:_|$)`)
	// propertyName holds a property of a secret, such as the path of its file.
	propertyName = regexp.MustCompile(
		`_(?:file|path|dir|prefix|suffix|pattern|format|name|id|url|uri|endpoint|header|ttl)$`)
	// endpointName holds an address that may be enough to use a service.
	endpointName = regexp.MustCompile(`(?:hooks?|dsn)(?:_|$)`)
)

var (
	// word matches a part of a value that a person has chosen: "jobs", "dailyReport", "EU", "v2" or "3600".
	word = regexp.MustCompile(`^(?:(?:[A-Z]?[a-z]{1,15}(?:[A-Z][a-z]{2,15})*(?:Id|ID)?|[A-Z]{1,12})\d{0,2}|\d{1,11})$`)
	// namespace matches the start of a typical Redis key.
	namespace = regexp.MustCompile(`^\{?[a-z_.-]+\}?:`)
	// shellVariable matches what a shell replaces by a value.
	shellVariable = regexp.MustCompile(`^\$\{?[A-Za-z_]\w*\}?$`)
	// madeUpSecret matches the credentials that people write in plain words.
	madeUpSecret = regexp.MustCompile(`(?i)secret|passw|change-?me|^sk[_-]`)
)

// How many generated characters make a value a credential: in general, and where a Redis key with an ID is likelier.
const minGenerated, minGeneratedInKey = 5, 16

// countGenerated returns how many characters of a value are not in words.
func countGenerated(value string) (n int) {
	for _, part := range strings.FieldsFunc(value, func(r rune) bool { return strings.ContainsRune(":-_./{}*, ", r) }) {
		if !word.MatchString(part) {
			n += len(part)
		}
	}
	return n
}

// secretsOf returns the secrets in the value of an environment variable, a flag or a similar setting.
func secretsOf(name, value string) []string {
	nameWords := words(name)
	switch {
	case IsSetting(name):
		return []string{value}
	case shellVariable.MatchString(value):
		return nil
	case endpointName.MatchString(nameWords) && strings.ContainsAny(value, "/@"):
		return secretsOfEndpoint(value)
	case credentialName.MatchString(nameWords), isShortCode(name), isCredential(nameWords, value):
		return append(generatedAmong(strings.Split(value, ",")), value) // keys are listed while they are rotated
	}
	return nil
}

// isCredential reports whether a setting is named like a key, and has a value that looks like a credential.
func isCredential(name, value string) bool {
	switch {
	case !keyName.MatchString(name), dataKeyName.MatchString(name), propertyName.MatchString(name):
		return false
	case name == "key", namespace.MatchString(value):
		return countGenerated(value) >= minGeneratedInKey
	}
	return countGenerated(value) >= minGenerated || madeUpSecret.MatchString(value)
}

func generatedAmong(values []string) (generated []string) {
	for _, value := range values {
		if countGenerated(value) >= minGenerated {
			generated = append(generated, strings.TrimSpace(value))
		}
	}
	return generated
}

// login matches a DSN without a scheme: user:password@account or user/password@host.
var login = regexp.MustCompile(`^[\w.-]+[:/]([^/].*)@`)

// secretsOfEndpoint returns the secrets of a webhook's URL or of a DSN. [find] has those of a database's URL.
func secretsOfEndpoint(address string) []string {
	if m := login.FindStringSubmatch(address); m != nil {
		return m[1:]
	}
	u, err := url.Parse(address)
	if err != nil || !strings.HasPrefix(u.Scheme, "http") {
		return nil
	}
	parts := strings.Split(u.Path, "/") // a request shows the path without the host
	for _, values := range u.Query() {
		parts = append(parts, values...)
	}
	secrets := generatedAmong(parts)
	if isLocal := u.Hostname() == "localhost" || net.ParseIP(u.Hostname()).IsLoopback(); !isLocal {
		secrets = append(secrets, address)
	}
	return secrets
}
