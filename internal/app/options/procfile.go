package options

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/holdfast-io/holdfast/internal/app/plan"
)

// release is the entry of a Procfile that runs once before the others start.
const release = "release"

// Procfile is the content of a Procfile.
type Procfile struct {
	// Programs run in the directory that was given to [ParseProcfile].
	Programs map[string]Program
	// Release is a shell command, or "".
	Release string
}

var (
	singleQuoted = regexp.MustCompile(`'[^']*'`)
	// bashSyntax matches builtins, redirections and expansions that a POSIX shell lacks.
	bashSyntax = regexp.MustCompile(`(^|[;&|({]|\b(if|then|else|do|while))\s*(source|shopt|declare|pushd|\[\[)\s|` +
		`\b(pipefail|wait -n)\b|\[ [^]]* == |&>|\|&|<<<|\s[<>]\(|\$\{\w+(/|:\d|\^|,)|\$RANDOM\b|\{\d+\.\.\d+\}`)
)

// NeedsBash reports whether a command of a Procfile relies on Heroku's shell. Any other gets sh, as under honcho.
func NeedsBash(command string) bool {
	return bashSyntax.MatchString(singleQuoted.ReplaceAllString(command, "''"))
}

// ParseProcfile reads comments and lines of the form "NAME: COMMAND", as package infile returns them. Any other line is
// an error, because a program that is left out may have the bug. Its errors quote no command, which may have a secret.
func ParseProcfile(text, dir string) (Procfile, error) {
	file, lineOf := Procfile{Programs: map[string]Program{}}, map[string]int{}
	for i, line := range strings.Split(text, "\n") {
		line = strings.TrimSpace(line)
		if line == "" || strings.HasPrefix(line, "#") || strings.HasPrefix(line, "//") {
			continue
		}
		name, command, hasColon := strings.Cut(line, ":")
		name, command = strings.TrimSpace(name), strings.TrimSpace(command)
		switch {
		case !hasColon || !plan.IsProgramName(name):
			return Procfile{}, fmt.Errorf("line %d is not of the form NAME: COMMAND, "+
				"with a name of letters, digits, - and _, but not w with a number", i+1)
		case command == "":
			return Procfile{}, fmt.Errorf("line %d: the program %s has no command", i+1, name)
		case lineOf[name] != 0:
			return Procfile{}, fmt.Errorf("line %d: the program %s is already on line %d", i+1, name, lineOf[name])
		case name == release:
			file.Release = command
		case NeedsBash(command):
			file.Programs[name] = Program{Command: []string{"bash", "-c", command}, Directory: dir}
		default:
			file.Programs[name] = Program{Command: []string{"sh", "-c", command}, Directory: dir}
		}
		lineOf[name] = i + 1
	}
	if len(file.Programs) == 0 {
		return Procfile{}, errors.New("it has no program: add a line such as \"web: gunicorn shop.wsgi\"")
	}
	return file, nil
}
