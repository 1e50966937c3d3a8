package cli

import (
	"cmp"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/holdfast-io/holdfast/campaign/runs"
	"github.com/holdfast-io/holdfast/internal/app"
	"github.com/holdfast-io/holdfast/internal/secret"
	"github.com/holdfast-io/holdfast/reports"
)

// applicationName identifies the application in reports and baselines.
func (f *testFlags) applicationName() string {
	name, isCode := programName(f.Command)
	if !isCode {
		name = f.Secrets().Redact(name)
	}
	return cmp.Or(f.name, name)
}

var sourceFile = regexp.MustCompile(`[\w.-]+\.(py|[cm]?[jt]s|jar|java|rb|php|sh)\b`)

// programName returns the script or class that a command runs. If isCode is false, it may be
// any argument, and so a secret.
func programName(command []string) (name string, isCode bool) {
	if name := sourceFile.FindString(strings.Join(command, " ")); name != "" && !slices.Contains(command, "-cp") {
		return name, true
	}
	for i, word := range command[1:] {
		if !strings.HasPrefix(word, "-") && !strings.ContainsAny(word, " /:*") && command[i] != "-cp" {
			return word, namesCode(command, i+1)
		}
	}
	return filepath.Base(command[0]), true
}

// namesCode reports whether a word of a command is its program, a file, a module or a main class.
func namesCode(command []string, i int) bool {
	if i == 0 || command[i-1] == "-m" {
		return true
	}
	isOption := func(word string) bool { return strings.HasPrefix(word, "-") }
	if filepath.Base(command[0]) == "java" && !isOption(command[i]) && (i == 1 || isOption(command[i-1]) || i > 2 && command[i-2] == "-cp") {
		return !secret.IsSetting(command[i-1])
	}
	return isFile(command[i]) || isFile(command[i]+".py")
}

// replay returns the command that runs a plan, or with nil the whole search.
func (f *testFlags) replay(plan *app.Plan) string {
	secrets := f.Secrets()
	words := []string{testVerb}
	add := func(flag, quoted string, given bool) {
		if given {
			words = append(words, "--"+flag, quoted)
		}
	}
	hide := func(word string) string { return quoteWithout(word, secrets.Find(word), secrets) }
	add("workers", strconv.Itoa(f.workers), f.workers != app.DefaultWorkers)
	add("setup", hide(f.Setup), f.Setup != "")
	add("check", hide(f.Check), f.Check != "")
	add("once", quoteWithout(f.Once, secrets.FindKnown(f.Once), secrets), f.Once != "") // "password: .*" has none
	add("for", runs.Quote(f.stop.String()), f.stop != 0)
	for _, url := range f.Real {
		add("real", hide(url), true)
	}
	add("topology", runs.Quote(f.topology), f.topology != "")
	add("server", runs.Quote(f.server), f.server != "")
	add("seed", strconv.FormatUint(f.seed, 10), f.seed != 1)
	if f.fenced {
		words = append(words, "--fenced")
	}
	if plan != nil {
		add("plan", runs.Quote(plan.String()), true)
	}
	return reports.Program() + " " + strings.Join(slices.Concat(words, []string{"--"}, quoteCommand(f.Command, secrets)), " ")
}
