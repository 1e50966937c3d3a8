package secret

import (
	"bytes"
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// Fragments of the patterns below.
const (
	// secretName ends the name of a setting that holds a secret. A plain "token" or "key" is
	// not among them: locks have both, and reports need them.
	secretName = `(?:passw(?:or)?d|passphrase|requirepass|masterauth|secret|credentials?|(?:\b|_)pass|_pwd|[;?&]pwd|(?:\b|_)auth` +
		`|(?:api|access|private|secret|signing|encryption)[_-]?key|secret[_-]?key[_-]?base|(?:auth|access|api|session|refresh|[?&])[_-]?token|[?&](?:key|sig|signature)|password[_-]?(?:hash|digest|confirmation))`
	quoted       = `"((?:[^"\\\n]|\\.)+)|'((?:[^'\\\n]|\\.)+)|\\"((?:[^"\\\n]|\\[^"])+)` // the closing quote may be cut off
	value        = `(?:b?(?:` + quoted + `)|([^\s"']+))`
	argument     = `(?:b?(?:` + quoted + `)\\?["']?|([^\s"'\\,\[\](){}$][^\s\\]*))`
	headerFlag   = `(?:\s-[a-zA-Z]*H *|--header[ =])\\?["']?`
	secretHeader = `(?i:[\w-]*(?:authorization|token|signature|session(?:-id)?))`
	// separator is what stands between the words of a command: in a log line, in a printed
	// list, in an error of ioredis, Redisson or the server, or in RESP, raw or escaped.
	separator = `(?:(?:\r\n|\\r\\n)\$\d+(?:\r\n|\\r\\n)|[)"'` + "`" + `]*,?\s*(?:with args beginning with|args|params)[:=]\s*\[?\s*|\\?["']?(?:,\s*| +))`
)

// patterns match text that contains a secret. Each group that matches is one.
var patterns = []struct {
	mayMatch filter
	*regexp.Regexp
}{
	// scheme://user:secret@host, also with escaped slashes. A password may contain "@" and "/".
	{
		hasAny("://", `:\/\/`),
		regexp.MustCompile(`(?i)[a-z]:(?://|\\/\\/)(?:[^\s:/@]*:(\S+)|([^\s:/@]+))@`),
	},
	// user:secret@host:port and user:secret@tcp(host)
	{
		hostAfterAt.MatchString,
		regexp.MustCompile(`(?:^|[\s"'=(,])[\w.-]*:([^\s/]+)@[\w.-]+(?::\d|\()`),
	},
	{
		hasAny(secretNameHints...),
		regexp.MustCompile(`(?i)` + secretName + `\\?["']?[ \t]*(?:=>|[:=])[ \t]*` + value),
	},
	// A variable of the environment or of a shell, as env and sh -x print it
	{
		hasAny("token="),
		regexp.MustCompile(`TOKEN=` + value),
	},
	// CREATE USER in PostgreSQL and MySQL
	{
		hasAny("password", "identified"),
		regexp.MustCompile(`(?i)\b(?:password|identified(?: with \w+)? by) +E?(?:\\|'\\'|'"'")?'((?:[^'\\\n]|'')+)`),
	},
	// A string in JSON
	{
		hasAny("token", "authorization", "session", "pwd", "jwt"),
		regexp.MustCompile(`(?i)["'][\w-]*(?:token|jwt|authorization|session[_-]?id|\bpwd)\\?["'][ \t]*:[ \t]*` +
			`(?:` + quoted + `)`),
	},
	{
		hasAny(slices.Concat(secretNameHints, []string{"bearer", "-cli"})...),
		regexp.MustCompile(`(?i)(?:--[\w-]*` + secretName + `|\b(?:requirepass|masterauth|bearer)` +
			`|authorization\W+basic|(?:redis|valkey)-cli\b[^\n]*? -a)["',]*? +` + value),
	},
	{
		hasAny("mysql", "mariadb"),
		regexp.MustCompile(`\b(?:mysql|mariadb)[\w-]* (?:[^\n]*? )?-p` + value),
	},
	{
		hasAny("curl"),
		regexp.MustCompile(`\bcurl (?:[^\n]*? )?(?:-[sSfLkiv]*u ?|--user )["']?[^\s:"']*:([^\s"']+)`),
	},
	// A cookie as curl -i and -v print it
	{
		hasAny("cookie"),
		regexp.MustCompile(`(?i)(?:^|[<>] |\| |set-)cookie: *[\w.-]+=((?:; +[\w.-]+=|[^\s"'\\])+)`),
	},
	// The headers and cookies of an HTTP client's command line
	{
		hasAny(secretHeaderHints...),
		regexp.MustCompile(headerFlag + secretHeader + `: *(?:[A-Za-z][\w-]* +)?([^\s"'\\]+)\\?["']`),
	},
	{
		hasAny(secretHeaderHints...),
		regexp.MustCompile(headerFlag + secretHeader + `:([^\s"'\\]+)`),
	},
	{
		hasAny("cookie", "curl"),
		regexp.MustCompile(`(?:` + headerFlag + `(?i:cookie): *|\bcurl (?:(?:[^\n]|\\\n)*? )?` +
			`(?:-[sSfLkiv]*b ?|--cookie )["']?)[\w.-]+=((?:; +[\w.-]+=|[^\s"'\\])+)`),
	},
	// The arguments of AUTH, alone or within HELLO
	{
		hasAny("auth"),
		regexp.MustCompile(`(?i)(?:^|\\n|[^\w./-])auth2?` + separator + argument + `(?:` + separator + argument + `)?`),
	},
}

// issuedToken matches the credentials that show their issuer, wherever they stand.
var issuedToken = regexp.MustCompile(`(?:^|[^A-Za-z0-9]|\\[nrt]|%[0-9A-Fa-f]{2})(` + strings.Join([]string{
	`(?:[sr]k_(?:live|test)|whsec)_[A-Za-z0-9]{10,}`, // Stripe
	`gh[pousr]_[A-Za-z0-9]{20,}|github_pat_\w{20,}`,  // GitHub
	`glpat-[\w-]{20,}`,                                        // GitLab
	`xox[abeprs]-[A-Za-z0-9-]{10,}`,                           // Slack
	`(?:AKIA|ASIA)[A-Z0-9]{16,}`,                              // AWS
	`AIza[\w-]{35,}`,                                          // Google
	`sk-(?:(?:proj|svcacct|ant)-[\w-]{20,}|[A-Za-z0-9]{32,})`, // OpenAI, Anthropic
	`eyJ[\w-]{8,}\.[\w-]{2,}\.[\w-]*(?:\.[\w-]+\.[\w-]+)?`,    // JWT
}, "|") + `)`)

// notASecret matches what follows a keyword in an ordinary sentence, or stands for no value.
var notASecret = regexp.MustCompile(`(?i)^(?:failed|failure|error|err|command|required|is|was|not|to|for|with|called|wrongpass|noauth|<password>|` +
	`none|null|nil|undefined|true|false|\*+|\(\w*)[\]}),.:;]*$`)

// hints are in every text that a pattern matches. Most texts have none, and some are
// redacted thousands of times in a run.
var hints = []string{
	"@", "pass", "pwd", "secret", "credential", "auth", "token", "bearer", "basic", "-cli", "mysql", "mariadb", "curl",
	"api", "access", "private", "encryption", "key=", "sig", "--header", "cookie", "session", "identified", "jwt",
}

// Span is the position of a secret in a text.
type Span struct{ Start, End int }

// databaseScheme matches the start of a URL in which a single word before the "@" is a user.
// For redis-cli it is a password.
var databaseScheme = regexp.MustCompile(`\b(?:postgres|mysql|mariadb)[\w+]*://$`)

// find returns where text has secrets, judging by their form and their surroundings.
func find(text string) []Span {
	folded := fold(text)
	return findFiltered(text, func(f filter) bool { return f(folded) })
}

// findFiltered is find with only the patterns whose filters the text passes.
func findFiltered(text string, passes func(filter) bool) (found []Span) {
	if passes(mayHaveToken) {
		for _, match := range issuedToken.FindAllStringSubmatchIndex(text, -1) {
			found = append(found, Span{match[2], match[3]})
		}
	}
	lower := strings.ToLower(text)
	hasHint := containsAny(lower, hints)
	if (hasHint || containsAny(lower, shortCodeHints)) && passes(mayHaveName) {
		found = append(found, findFields(text)...)
	}
	if !hasHint {
		return found
	}
	for _, pattern := range patterns {
		if !passes(pattern.mayMatch) {
			continue
		}
		for _, match := range pattern.FindAllStringSubmatchIndex(text, -1) {
			for i := 2; i < len(match); i += 2 {
				if match[i] < 0 {
					continue
				}
				if notASecret.MatchString(text[match[i]:match[i+1]]) {
					break // nor is the word after it
				}
				if !databaseScheme.MatchString(text[max(0, match[i]-maxContext):match[i]]) {
					found = append(found, Span{match[i], match[i+1]})
				}
			}
		}
	}
	if passes(mayHaveBasic) {
		found = append(found, findBasic(text)...)
	}
	return found
}

// Redact replaces everything in text that looks like a secret with [Word]: credentials in
// URLs, values of settings and flags such as password, the arguments of AUTH, and tokens in
// well-known formats, and what was passed to [Remember]. It is for text from code under test, and
// errs on the side of hiding too much.
func Redact(text string) string { return rememberedSecrets().Redact(text) }

// Redactor also hides secrets that are known by value, wherever they appear. The exceptions are
// common words such as "test", and text that is only spelled like a secret, such as a file's name.
type Redactor struct{ known []string }

// Find returns the positions of what [Redactor.Redact] hides, in order and without overlaps.
func (r Redactor) Find(text string) []Span {
	return merge(append(find(text), occurrences(text, r.known)...))
}

// FindKnown is like [Redactor.Find], but finds only the secrets that are known by value.
func (r Redactor) FindKnown(text string) []Span { return merge(occurrences(text, r.known)) }

// mayBeName matches a secret that cannot be distinguished from the name of a table, a user or a database.
var mayBeName = regexp.MustCompile(`^(.{0,7}|[a-z_]{0,15})$`)

// OccursIn reports whether binary data has a secret that is known by value, and is not short or a plain word.
func (r Redactor) OccursIn(data []byte) bool {
	return slices.ContainsFunc(r.known, func(secret string) bool {
		return !mayBeName.MatchString(secret) && bytes.Contains(data, []byte(secret))
	})
}

// Redact is like the function [Redact], and also hides the known secrets.
func (r Redactor) Redact(text string) string { return replace(text, r.Find(text), Word) }

func merge(spans []Span) (merged []Span) {
	slices.SortFunc(spans, func(a, b Span) int { return cmp.Compare(a.Start, b.Start) })
	for _, s := range spans {
		if last := len(merged) - 1; last >= 0 && s.Start <= merged[last].End {
			merged[last].End = max(merged[last].End, s.End)
		} else {
			merged = append(merged, s)
		}
	}
	return merged
}

func replace(text string, spans []Span, with string) string {
	if len(spans) == 0 {
		return text
	}
	var b strings.Builder
	end := 0
	for _, s := range spans {
		b.WriteString(text[end:s.Start] + with)
		end = s.End
	}
	return b.String() + text[end:]
}

// Error returns an error that wraps err and has its redacted text, or nil if err is nil.
func (r Redactor) Error(err error) error {
	if err == nil {
		return nil
	}
	return &hidden{err, r.Redact(err.Error())}
}
