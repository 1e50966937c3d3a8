package baselinev1

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/checker/judge"
)

// UnnamedApplication is what the language packages called every application without a name.
const UnnamedApplication = "app"

var sourceFile = regexp.MustCompile(`[\w.-]+\.(py|[cm]?[jt]s|jar|java|rb|php|sh)\b`)

// CommandName returns what holdfast test called an application without a name.
func CommandName(command []string) string {
	if name := sourceFile.FindString(strings.Join(command, " ")); name != "" && !slices.Contains(command, "-cp") {
		return name
	}
	for i, word := range command[1:] {
		if !strings.HasPrefix(word, "-") && !strings.ContainsAny(word, " /:*") && command[i] != "-cp" {
			return word
		}
	}
	return filepath.Base(command[0])
}

// Rename gives an application's present name to the migrated entries that have one of its former names.
func Rename(entries []judge.Finding, name string, former []string) {
	for i, e := range entries {
		if e.Schema == Schema && e.Check == judge.InvariantCheck && slices.Contains(former, e.Lock) {
			entries[i].Lock = name
		}
	}
}
