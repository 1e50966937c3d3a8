package cli

import (
	"cmp"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/holdfast-io/holdfast/campaign/runs"
	"github.com/holdfast-io/holdfast/internal/app"
	"github.com/holdfast-io/holdfast/reports"
)

// applicationName identifies the application in reports and baselines.
func (f *testFlags) applicationName() string {
	return cmp.Or(f.name, f.Redactor()(programName(f.Command)))
}

var sourceFile = regexp.MustCompile(`[\w.-]+\.(py|[cm]?[jt]s|jar|java|rb|php|sh)\b`)

// programName returns the script or class that a command runs.
func programName(command []string) string {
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

// replay returns the command that runs a plan, or with nil the whole search.
func (f *testFlags) replay(plan *app.Plan) string {
	words := []string{testVerb}
	add := func(flag, value string, given bool) {
		if given {
			words = append(words, "--"+flag, value)
		}
	}
	add("workers", strconv.Itoa(f.workers), f.workers != app.DefaultWorkers)
	add("setup", f.Setup, f.Setup != "")
	add("check", f.Check, f.Check != "")
	add("once", f.Once, f.Once != "")
	add("for", f.stop.String(), f.stop != 0)
	for _, url := range f.Real {
		add("real", url, true)
	}
	add("topology", f.topology, f.topology != "")
	add("server", f.server, f.server != "")
	add("seed", strconv.FormatUint(f.seed, 10), f.seed != 1)
	if f.fenced {
		words = append(words, "--fenced")
	}
	if plan != nil {
		add("plan", plan.String(), true)
	}
	words = slices.Concat(words, []string{"--"}, f.Command)
	redact := f.Redactor()
	for i, word := range words {
		words[i] = runs.Quote(redact(word))
		if name := variableWith(word); name != "" && redact(word) != word { // so that the command still works
			words[i] = `"$` + name + `"`
		}
	}
	return reports.Program() + " " + strings.Join(words, " ")
}

// variableWith returns the name of an environment variable that has a value, or "".
func variableWith(value string) string {
	for _, entry := range slices.Sorted(slices.Values(os.Environ())) {
		if name, its, _ := strings.Cut(entry, "="); its == value && identifier.MatchString(name) {
			return name
		}
	}
	return ""
}

var identifier = regexp.MustCompile(`^[A-Za-z_]\w*$`)
