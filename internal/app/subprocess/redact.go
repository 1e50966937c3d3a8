package subprocess

import (
	"os"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/internal/files/secret"
)

// Secrets returns the secrets of the options and the environment.
func (o Options) Secrets() secret.Redactor {
	scripts := strings.Join(append([]string{o.Setup, o.Check}, o.Requests...), " ")
	return secret.NewRedactor(slices.Concat(o.Command, o.Real, o.Redis, strings.Fields(scripts)), os.Environ())
}

// Redactor returns a function that removes those secrets from a text.
func (o Options) Redactor() func(string) string { return o.Secrets().Redact }
