package secret

import (
	"net/url"
	"regexp"
	"slices"
	"strings"
)

// minKnown is the length of the shortest secret that is hidden by value. Shorter ones would
// match all over ordinary text.
const minKnown = 4

// minLine is the length from which a line of a secret, such as a private key, is one by itself.
const minLine = 16

var secretVariable = regexp.MustCompile(`(?i)(?:` + secretName + `|token)$`)

// IsSetting reports whether an environment variable or a flag is named like a secret.
func IsSetting(name string) bool { return secretVariable.MatchString(name) }

// NewRedactor returns a Redactor for the secrets in a command line and in an environment of
// NAME=value entries.
func NewRedactor(args, env []string) Redactor {
	var r Redactor
	r.learnWithin(strings.Join(args, " "), env)
	for _, entry := range env {
		if name, value, _ := strings.Cut(entry, "="); IsSetting(name) {
			r.learnWithin(entry, nil)
		} else {
			r.learnWithin(value, nil) // SECRETS_BACKEND=vault would pass for a secret field
		}
	}
	for _, entry := range slices.Concat(args, env) { // a whole value, which may have spaces
		name, value, _ := strings.Cut(entry, "=")
		r.learnSetting(name, value)
	}
	for i := 1; i < len(args); i++ {
		isFlag := strings.HasPrefix(args[i-1], "-") && !strings.Contains(args[i-1], "=")
		if isFlag && !strings.HasPrefix(args[i], "--") {
			r.learnSetting(args[i-1], args[i])
		}
	}
	slices.Sort(r.known)
	r.known = slices.Compact(r.known)
	return r
}

// innerSetting matches a setting within a list of options or a connection string.
var innerSetting = regexp.MustCompile(`(?:^|[\s;])([\w.-]+)=([^\s;]+)`)

// learnWithin learns the secrets in a text. A variable of env that stands in the place of a secret holds one.
func (r *Redactor) learnWithin(text string, env []string) {
	for _, s := range find(text) {
		if repeatsUser(text, s) {
			continue
		}
		r.learnFound(text[s.Start:s.End])
		r.learn(valueOfVariable(text[s.Start:s.End], env))
	}
	for _, m := range innerSetting.FindAllStringSubmatch(text, -1) {
		r.learnSetting(m[1], m[2])
	}
}

// repeatsUser reports whether the password of a URL is a plain word that is also its user's name, as in shop:shop@db.
// Such a word is usually the project's name. Hiding it in every path would break the replay and give the password away.
func repeatsUser(text string, password Span) bool {
	word := text[password.Start:password.End]
	return plainName.MatchString(word) && strings.HasSuffix(text[:password.Start], "://"+word+":")
}

func (r *Redactor) learnSetting(name, value string) {
	for _, secret := range secretsOf(name, strings.Trim(value, `"'`)) {
		r.learn(secret)
	}
}

// valueOfVariable returns what a shell puts in place of $NAME or ${NAME}, and "" for any other text.
func valueOfVariable(text string, env []string) string {
	if !shellVariable.MatchString(text) {
		return ""
	}
	for _, entry := range env {
		if value, ok := strings.CutPrefix(entry, strings.Trim(text, "${}")+"="); ok {
			return value
		}
	}
	return ""
}

// learnFound learns a secret that may be encoded, or be followed by further settings.
func (r *Redactor) learnFound(text string) {
	forms := []string{text}
	if end := strings.IndexAny(text, "&;,"); end >= 0 {
		forms = append(forms, text[:end])
	}
	if password, ok := basicPassword(text); ok {
		forms = append(forms, password)
	}
	for _, form := range forms {
		r.learn(form)
		if decoded, err := url.PathUnescape(form); err == nil {
			r.learn(decoded)
		}
	}
}

func (r *Redactor) learn(secret string) {
	if len(secret) >= minKnown && !notASecret.MatchString(secret) && !isCommon(secret) {
		r.known = append(r.known, secret)
	}
	for line := range strings.Lines(secret) {
		if line = strings.TrimSpace(line); len(line) >= minLine {
			r.known = append(r.known, line)
		}
	}
}
