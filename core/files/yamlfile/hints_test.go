package yamlfile

import (
	"strings"
	"testing"
)

func TestSyntaxErrorsSayWhatToDo(t *testing.T) {
	for line, want := range map[string]string{
		`  prepare: curl -H 'Accept: text/plain' localhost`: "put the whole value in quotes",
		`  once: "sent \d+"`:    "use single quotes",
		`  lock-key: *:lock`:    "in quotes",
		`  for:2m`:              "a space after the colon",
		` for: 2m`:              "indentation",
		`   for: 2m`:            "indentation",
		"\u00a0\u00a0for: [2m]": "non-ASCII space",
		"\tfor: 2m":             "indented with a tab",
		"\u00a0\u00a0for: 2m":   "non-ASCII space",
	} {
		for _, before := range []string{"workers: 2", "request: [a]"} {
			text := "test:\n  " + before + "\n" + line + "\n  grace: 1s\n"
			if _, problem := Parse([]byte(text), Options{}); problem == nil || !strings.Contains(problem.Message, want) {
				t.Errorf("%q: got %v, want %q", text, problem, want)
			}
		}
	}
}
