package format

import (
	"regexp"
	"slices"
	"strings"
)

var (
	errorMessage = regexp.MustCompile(
		`^\s*(E\s+|Exception in thread "[^"]*" |Caused by: )?[\w.$]*(Error|Exception)\b|^E\s`)
	stackFrame = regexp.MustCompile(`^\s+at |^\s*[~^]+$|^Picked up |^Node\.js v|^\s*$`)
)

// IsErrorMessage reports whether a line has the message of a stack trace or of a failed test.
func IsErrorMessage(line string) bool { return errorMessage.MatchString(line) }

// BeginsTraceback reports whether a line is the first of a stack trace in Python.
func BeginsTraceback(line string) bool { return strings.HasPrefix(line, "Traceback (") }

// IsStackFrame reports whether a line is a part of a stack trace that has nothing about the data.
func IsStackFrame(line string) bool { return stackFrame.MatchString(line) }

// Excerpt returns the lines of an output that explain a failure: the last error messages, or the
// last lines if there is no error message. A last message that ends with a colon keeps the lines that follow it.
func Excerpt(lines []string) string {
	const maxLines = 8
	lines = slices.DeleteFunc(withoutSchemaLog(lines), IsStackFrame)
	for i, line := range slices.Backward(lines) {
		if !IsErrorMessage(line) {
			continue
		}
		if strings.HasSuffix(strings.TrimSpace(line), ":") {
			return strings.Join(lines[i:min(len(lines), i+maxLines)], "\n")
		}
		lines = slices.DeleteFunc(lines, func(line string) bool { return !IsErrorMessage(line) })
		break
	}
	return strings.Join(lines[max(0, len(lines)-maxLines):], "\n")
}
