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

// noteFrame follows the frames of Python's stack traces in all that an actor prints, also in the lines that are left
// out as quotations of the source.
func (c *Client) noteFrame(line string) {
	if frame := usersFrame(pythonFrame, withoutEscapes(line)); frame != "" {
		c.run.locked(func() { c.frame = frame })
	}
}

// thrownAt returns the innermost line of the user's code in the stack trace around a message, or "".
func thrownAt(lines []printedLine, message int) string {
	if frame := lines[message].frame; frame != "" {
		return frame
	}
	for _, line := range lines[message+1:] {
		if line.client != lines[message].client {
			continue
		}
		text := withoutEscapes(line.text)
		if !isPartOfStackTrace(text) {
			break
		}
		if frame := usersFrame(laterFrame, text); frame != "" {
			return frame
		}
	}
	return ""
}

func isPartOfStackTrace(line string) bool { return strings.TrimLeft(line, " \t") != line }

// usersFrame returns the source line that a printed line names, or "" unless that is a frame of the user's code.
func usersFrame(frame *regexp.Regexp, line string) string {
	if !isPartOfStackTrace(line) {
		return ""
	}
	m := frame.FindStringSubmatch(line)
	if m == nil || libraryFrame.MatchString(line) {
		return ""
	}
	return relativePath(m[1]) + ":" + m[2]
}

// relativePath returns a path as it is seen from the working directory, or only its last element if it is elsewhere.
func relativePath(path string) string {
	dir, _ := os.Getwd() // without it, every path is elsewhere
	if relative, isInside := strings.CutPrefix(path, dir+"/"); isInside || !filepath.IsAbs(path) {
		return relative
	}
	return filepath.Base(path)
}
