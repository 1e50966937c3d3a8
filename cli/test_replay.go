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
	if i := firstOperand(command); i > 0 {
		return command[i], namesCode(command, i)
	}
	return filepath.Base(command[0]), true
}

// firstOperand returns the index of the first argument that is neither a flag nor a path, or -1.
func firstOperand(command []string) int {
	for i := 1; i < len(command); i++ {
		if word := command[i]; !strings.HasPrefix(word, "-") && !strings.ContainsAny(word, " /:*") && command[i-1] != "-cp" {
			return i
		}
	}
	return -1
}

// namesCode reports whether a command's first operand is a file, a module or a main class.
func namesCode(command []string, i int) bool {
	program := filepath.Base(command[0])
	isModule := strings.HasPrefix(program, "python") && command[i-1] == "-m"
	isClass := program == "java" && !slices.Contains(command[:i], "-jar")
	return isModule || isClass || isFile(command[i]) || isFile(command[i]+".py")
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
