package virtual

import (
	"regexp"
	"strings"
	"sync"

	"github.com/holdfast-io/holdfast/core/files/secret"
)

// LastWords keeps the end of what a program writes to its standard error.
type LastWords struct {
	// Redact removes secrets from the text. If it is nil, only those with a recognizable form
	// are removed.
	Redact func(string) string

	mu        sync.Mutex
	last      []byte
	truncated bool
}

const (
	// maxTail has room for a Java or Ruby stack trace, which starts with the error.
	maxTail = 16 << 10
	// margin is kept in front of that and never shown: a secret that has lost its beginning
	// cannot be recognized.
	margin = 4 << 10
)

// jvmNotice matches the lines with which a JVM repeats the options that holdfast has set.
var jvmNotice = regexp.MustCompile(`(?m)^Picked up (JAVA_TOOL|_JAVA)_OPTIONS: .*\n`)

// Write implements io.Writer.
func (w *LastWords) Write(b []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.last = append(w.last, b...)
	if over := len(w.last) - maxTail - margin; over > 0 {
		w.last, w.truncated = w.last[over:], true
	}
	return len(b), nil
}

// String returns the redacted text, as the continuation of a sentence on how the program ended.
func (w *LastWords) String() string {
	if text := w.text(); text != "" {
		return "; its standard error:\n" + text
	}
	return ""
}

func (w *LastWords) text() string {
	w.mu.Lock()
	defer w.mu.Unlock()
	redact := w.Redact
	if redact == nil {
		redact = secret.Redact
	}
	text := redact(string(w.last))
	if w.truncated {
		text = strings.ToValidUTF8(text[min(margin, len(text)):], "")
	}
	return strings.TrimSpace(jvmNotice.ReplaceAllString(text, ""))
}

// Mute describes a program that can no longer answer.
const Mute = "it has closed its standard output"
