package cli

import (
	"cmp"
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/reports"
)

// applicationName identifies the application in reports and baselines.
func (f *testFlags) applicationName() string { return f.nameOr(programName(f.Command)) }

// nameIn returns the name under which a baseline knows the application.
func (f *testFlags) nameIn(baseline *reports.GateBaseline) string {
	legacy := f.nameOr(legacyProgramName(f.Command))
	if slices.ContainsFunc(baseline.Findings, func(known reports.Finding) bool { return known.Lock == legacy }) {
		return legacy
	}
	return f.applicationName()
}

// nameOr returns the value of --name, or else a program's name without secrets.
func (f *testFlags) nameOr(name string, isCode bool) string {
	if !isCode {
		name = f.Secrets().Redact(name)
	}
	return cmp.Or(f.name, name)
}

var (
	sourceFile = regexp.MustCompile(`[\w.-]+\.(py|[cm]?[jt]s|jar|java|rb|php|sh)\b`)
	// pythonServer matches the programs that take their application as module:attribute.
	pythonServer = regexp.MustCompile(`\b(?:uvicorn|gunicorn|hypercorn|daphne|granian|waitress)\b`)
	pythonObject = regexp.MustCompile(`^[A-Za-z_][\w.]*:[A-Za-z_]\w*(?:\(\))?$`)
	// startScript matches a script whose name is the same in every package.
	startScript = regexp.MustCompile(`^(?:npm|pnpm|yarn)(?: run| -\S+)* (?:start|serve|dev)(?:[: ]|$)`)
	plainWord   = regexp.MustCompile(`^[A-Za-z_][\w.-]*$`)
	// launcher matches the words that may precede a program, as in "bundle exec puma".
	launcher  = regexp.MustCompile(`^(?:\w+=.*|env|exec|run|bundle|npx|uv|poetry|pipenv)$`)
	shellFlag = regexp.MustCompile(`^-[a-z]*c$`)
	shellWord = regexp.MustCompile(`(?:'[^']*'|"[^"]*"|>&|[^\s;&|'"])+|[;&|\n]+`)
)

var (
	// codeFlags have the application as their value, and supportFlags a file that is not it.
	codeFlags    = []string{"-m", "-A", "--app"}
	supportFlags = []string{"-c", "-C", "--config", "-r", "--require", "--import", "--loader", "-cp", "-classpath", "--class-path"}
	subcommands  = []string{"run", "exec", "start", "serve", "server", "s"}
)

// programName returns the script, class, module or package that a command runs. If isCode is
// false, it may be any argument, and so a secret.
func programName(command []string) (name string, isCode bool) {
	command = innerCommand(command)
	program, line := filepath.Base(command[0]), strings.Join(command, " ")
	if startScript.MatchString(line) {
		return cmp.Or(packageName(), program), true
	}
	if i := slices.IndexFunc(command, pythonObject.MatchString); i > 0 && pythonServer.MatchString(line) {
		return command[i], false
	}
	isOperand := func(i int) bool {
		return i == 0 || !strings.HasPrefix(command[i], "-") && !slices.Contains(supportFlags, command[i-1])
	}
	for i, word := range command {
		if name := sourceFile.FindString(word); name != "" && isOperand(i) {
			return name, true
		}
	}
	for i := 1; i < len(command); i++ {
		word, previous := command[i], command[i-1]
		if !isOperand(i) || !plainWord.MatchString(word) {
			continue
		}
		isValue := strings.HasPrefix(previous, "-") && !strings.Contains(previous, "=")
		if namesCode(command, i) || slices.Contains(codeFlags, previous) || !isValue && !slices.Contains(subcommands, word) {
			return word, namesCode(command, i)
		}
	}
	return program, true
}

// innerCommand returns a command without the shell and the launchers around it.
func innerCommand(command []string) []string {
	if len(command) > 1 && launcher.MatchString(command[0]) && !strings.HasPrefix(command[1], "-") {
		return innerCommand(command[1:])
	}
	if len(command) > 2 && strings.HasSuffix(command[0], "sh") && shellFlag.MatchString(command[1]) {
		if words := mainCommand(command[2]); words != nil {
			return innerCommand(words)
		}
	}
	return command
}

// shellHelpers are the commands and keywords that stand around a script's program.
var shellHelpers = strings.Fields("cd do done echo else esac exit export fi for if printf rm set sleep then true until wait while")

// mainCommand returns the last program that a shell script starts, or nil. Those before it, such
// as a migration, prepare for it, and those after a pipe or "||" handle its output or its failure.
func mainCommand(script string) (last []string) {
	var words []string
	isHandler := false
	for _, word := range shellWord.FindAllString(script+";", -1) {
		if !strings.ContainsAny(word[:1], ";&|\n") {
			words = append(words, strings.Trim(word, `'"`))
			continue
		}
		if len(words) > 0 && (words[0] == "do" || words[0] == "then") {
			words = words[1:]
		}
		if len(words) > 0 && !isHandler {
			program := innerCommand(words)[0]
			if plainWord.MatchString(filepath.Base(program)) && !strings.Contains(program, "=") && !slices.Contains(shellHelpers, program) {
				last = words
			}
		}
		words, isHandler = nil, word[0] == '|'
	}
	return last
}

// packageName returns the name in package.json, or "". The directory's name would not do for a
// baseline, because it differs between checkouts.
func packageName() string {
	var manifest struct{ Name string }
	data, err := os.ReadFile("package.json")
	if err != nil || json.Unmarshal(data, &manifest) != nil {
		return ""
	}
	return manifest.Name
}

// legacyProgramName is like [programName], for the baselines that earlier releases wrote.
func legacyProgramName(command []string) (name string, isCode bool) {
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
