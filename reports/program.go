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
	return commands.ReplaceAllString(text, "${1}"+strings.ReplaceAll(program, "$", "$$")+"$2$3")
}
