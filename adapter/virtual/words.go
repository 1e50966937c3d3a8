package virtual

import (
	"strings"
	"sync"
)

// LastWords keeps the last of what a program writes to its error output.
type LastWords struct {
	mu   sync.Mutex
	last []byte
}

// mostWords has room for a stack trace of Java or Ruby, which begins with what went wrong.
const mostWords = 16 << 10

// Write implements io.Writer.
func (w *LastWords) Write(b []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.last = append(w.last, b...)
	w.last = w.last[max(0, len(w.last)-mostWords):]
	return len(b), nil
}

// String continues a sentence on how the program ended.
func (w *LastWords) String() string {
	w.mu.Lock()
	defer w.mu.Unlock()
	if words := strings.TrimSpace(string(w.last)); words != "" {
		return "; its last words:\n" + words
	}
	return ""
}

// Mute is said of a program that can answer no more.
const Mute = "it has closed its standard output"
