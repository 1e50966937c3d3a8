package cli

import (
	"flag"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

var updateDocs = flag.Bool("update-docs", false, "rewrite the generated pages, and the output that other pages show in full")

// fence is a block of a page between two lines of backquotes.
type fence struct {
	first, last int // the lines inside, from the first up to and without the last
	language    string
	text        []string
	intro       string // the three lines before it
}

func fences(lines []string) []fence {
	var out []fence
	for i := 0; i < len(lines); i++ {
		indent, language, ok := strings.Cut(lines[i], "```")
		if !ok || strings.TrimSpace(indent) != "" {
			continue
		}
		end := i + 1 + slices.Index(lines[i+1:], indent+"```")
		var text []string
		for _, line := range lines[i+1 : end] {
			text = append(text, strings.TrimPrefix(line, indent)) // blocks in a list are indented
		}
		out = append(out, fence{first: i + 1, last: end, language: language, text: text, intro: strings.Join(lines[max(0, i-3):i], "\n")})
		i = end
	}
	return out
}

// typed splits a block into what was typed, and what was printed after it.
func (f fence) typed() (command string, printed []string) {
	i := 0
	for ; i < len(f.text); i++ {
		line := strings.TrimPrefix(f.text[i], "$ ")
		if more, ok := strings.CutSuffix(line, "\\"); ok {
			command += more
			continue
		}
		command += line
		break
	}
	return command, f.text[min(i+1, len(f.text)):]
}

// elsewhere are words of commands that need what this test has not: servers,
// another program, a lock or a fault that the reader has written, or a clock.
var elsewhere = []string{"--on", "postgres:", "sqlite:", "serve", "inspect", "study", "timed", "upgrade.yaml", "--shard", "merge", "--budget", "redis-py", "orders.yaml"}

// many are words of commands that make hundreds of runs: they run only with the tag long.
var many = []string{"explore", "--sweep", "--seeds", "risk"}

func playable(command string) (args []string, ok bool) {
	except := elsewhere
	if !needs.Long() {
		except = slices.Concat(elsewhere, many)
	}
	args = strings.Fields(command)
	if len(args) < 2 || args[0] != "holdfast" || args[1] == testVerb { // TestExampleApplications runs those in their directories
		return nil, false
	}
	for i, a := range args {
		args[i] = strings.Trim(a, `"`)
		if slices.ContainsFunc(except, func(w string) bool { return strings.Contains(a, w) }) {
			return nil, false
		}
	}
	return args[1:], true
}
