package tlsproxy

import (
	"net/url"
	"regexp"
	"slices"
)

// passwordPatterns have a group for a password: in a URL, in a whole variable, and among other settings.
var passwordPatterns = []*regexp.Regexp{
	regexp.MustCompile(`(?i)postgres[\w+]*://[^:/\s]*:([^/\s]+)@`),
	regexp.MustCompile(`(?is)^[\w.-]*(?:pass|passwd|password|_pwd)=(.+)`),
	regexp.MustCompile(`(?i)password ?= ?(?:'([^']+)'|"([^"]+)"|([^\s&;'"]+))`),
}

// PasswordsIn returns what may be a password for PostgreSQL in some arguments and environment variables.
func PasswordsIn(texts []string) (passwords []string) {
	add := func(password string) {
		if password != "" && !slices.Contains(passwords, password) {
			passwords = append(passwords, password)
		}
	}
	for _, pattern := range passwordPatterns {
		for _, text := range texts {
			for _, match := range pattern.FindAllStringSubmatch(text, -1) {
				for _, group := range match[1:] {
					decoded, _ := url.PathUnescape(group) // it is empty unless the group is valid in a URL
					add(decoded)
					add(group)
				}
			}
		}
	}
	return passwords
}
