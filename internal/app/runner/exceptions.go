package runner

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// Python prints the frames of a stack trace before its message, with the innermost last. Node and Java print them
// after the message, with the innermost first.
var (
	pythonFrame = regexp.MustCompile(`^[\s|]+File "([^"<]+)", line (\d+)`)
	laterFrame  = regexp.MustCompile(`^\s+at (?:.*\()?(?:file://)?([^():]+):(\d+)(?::\d+)?\)?`)
	// libraryFrame matches the frames of runtimes and of installed libraries.
	libraryFrame = regexp.MustCompile(`/(site-packages|dist-packages|node_modules|lib/python[\d.]+)/|` +
		`^\s+at (java|javax|jakarta|jdk|sun|com\.sun|org\.springframework|org\.apache|org\.redisson|io\.netty)\.`)
)

// locateExceptions sets [trace.Event.Thrown].
func (r *run) locateExceptions() {
	const maxLocated = 100
	isLocated := map[trace.Hash]bool{}
	for i, line := range r.printed {
		if line.event < 0 || len(isLocated) == maxLocated {
			continue
		}
		if e := &r.Events[line.event]; e.IsError() && !isLocated[e.Content] {
			isLocated[e.Content] = true
			e.Thrown = r.app.redact(thrownAt(r.printed, i))
		}
	}
}

// thrownAt returns the innermost line of the user's code in the stack trace around a message, or "".
func thrownAt(lines []printedLine, message int) string {
	if line := findFrame(lines, message, -1, pythonFrame); line != "" {
		return line
	}
	return findFrame(lines, message, +1, laterFrame)
}

// findFrame goes through the indented lines next to a message in one direction, up to the first frame of the user's.
func findFrame(lines []printedLine, message, step int, frame *regexp.Regexp) string {
	for i := message + step; i >= 0 && i < len(lines); i += step {
		text := withoutEscapes(lines[i].text)
		if lines[i].client != lines[message].client {
			continue
		}
		if strings.TrimLeft(text, " \t") == text {
			break
		}
		if m := frame.FindStringSubmatch(text); m != nil && !libraryFrame.MatchString(text) {
			return relativePath(m[1]) + ":" + m[2]
		}
	}
	return ""
}

// relativePath returns a path as it is seen from the working directory, or only its last element if it is elsewhere.
func relativePath(path string) string {
	dir, _ := os.Getwd() // without it, every path is elsewhere
	if relative, isInside := strings.CutPrefix(path, dir+"/"); isInside || !filepath.IsAbs(path) {
		return relative
	}
	return filepath.Base(path)
}
