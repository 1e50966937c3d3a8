package subprocess

import (
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/internal/secret"
)

// databaseUser matches a database's URL that has a user and no password. Package secret would
// take that name for a password, as redis-cli does.
var databaseUser = regexp.MustCompile(`\b((?:postgres|mysql|mariadb)[\w+]*)://([\w.-]+)@`)

// Redactor returns a function that removes the secrets of the options and the environment from a text.
func (o Options) Redactor() func(string) string {
	const mask = "\x00"
	args, env := slices.Concat(o.Command, o.Real, strings.Fields(o.Setup), strings.Fields(o.Check)), os.Environ()
	for _, list := range [][]string{args, env} {
		for i := range list {
			list[i] = databaseUser.ReplaceAllString(list[i], "$1://")
		}
	}
	r := secret.NewRedactor(args, env)
	return func(text string) string {
		if !strings.Contains(text, "@") {
			return r.Redact(text)
		}
		return strings.ReplaceAll(r.Redact(databaseUser.ReplaceAllString(text, "$1://$2"+mask)), mask, "@")
	}
}
