package reports

import (
	"regexp"
	"strings"
)

// program is the program name used in printed commands.
var program = "holdfast"

// Program returns the program name used in printed commands: "holdfast", or the one set by [CallProgram].
func Program() string { return program }

// CallProgram sets the program name as the user typed it. Call it at the start of main.
func CallProgram(name string) { program = name }

// commands matches holdfast commands in a text.
var commands = regexp.MustCompile(`(^|[^\w/-])holdfast(\s+)(check-adapter|check|completion|explore|gate|help|inspect|list|matrix|merge|new-adapter|replay|report|risk|run|serve|study|test|version|--\w+)\b`)

// AsCalled replaces "holdfast" with [Program] in the commands in text.
func AsCalled(text string) string {
	if program == "holdfast" {
		return text
	}
	parts := []string{text}
	if strings.HasSuffix(program, " holdfast") { // text may have such a name already, as in "npx holdfast test"
		parts = strings.Split(text, program)
	}
	for i, part := range parts {
		parts[i] = commands.ReplaceAllString(part, "${1}"+strings.ReplaceAll(program, "$", "$$")+"$2$3")
	}
	return strings.Join(parts, program)
}
