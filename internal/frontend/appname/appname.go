// Package appname names an application after its command, in the same way for every front end.
package appname

import (
	"cmp"
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/internal/system/child"
)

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

// Of returns the script, class, module or package that a command runs in dir. If isCode is
// false, it may be any argument, and so a secret.
func Of(dir string, command []string) (name string, isCode bool) {
	command = innerCommand(command)
	program, line := filepath.Base(command[0]), strings.Join(command, " ")
	if run, ok := child.ParseGoRun(command); ok {
		return goPackageName(filepath.Join(dir, run.Dir), run.Package[0]), true
	}
	if startScript.MatchString(line) {
		return cmp.Or(packageName(dir), program), true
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
	if name := goExecutableName(dir, command[0]); name != "" {
		return name, true
	}
	for i := 1; i < len(command); i++ {
		word, previous := command[i], command[i-1]
		if !isOperand(i) || !plainWord.MatchString(word) {
			continue
		}
		isValue := strings.HasPrefix(previous, "-") && !strings.Contains(previous, "=")
		if namesCode(dir, command, i) || slices.Contains(codeFlags, previous) || !isValue && !slices.Contains(subcommands, word) {
			return word, namesCode(dir, command, i)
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
func packageName(dir string) string {
	var manifest struct{ Name string }
	data, err := os.ReadFile(filepath.Join(dir, "package.json"))
	if err != nil || json.Unmarshal(data, &manifest) != nil {
		return ""
	}
	return manifest.Name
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
func namesCode(dir string, command []string, i int) bool {
	program := filepath.Base(command[0])
	isModule := strings.HasPrefix(program, "python") && command[i-1] == "-m"
	isClass := program == "java" && !slices.Contains(command[:i], "-jar")
	return isModule || isClass || isFile(dir, command[i]) || isFile(dir, command[i]+".py")
}

// IsCode reports whether argument i names the code that a command runs, and so is no secret.
func IsCode(command []string, i int) bool {
	return i == firstOperand(command) && namesCode(".", command, i)
}

func isFile(dir, name string) bool {
	info, err := os.Stat(filepath.Join(dir, name))
	return err == nil && !info.IsDir()
}
