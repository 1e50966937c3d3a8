package blame

import (
	"regexp"
	"strings"
	"sync"

	"github.com/holdfast-io/holdfast/internal/files/secret"
)

// LastWords keeps a bounded part of a process's stderr: the end of the output or, after a panic, the
// start of the panic report, which has the message and the panicking goroutine.
type LastWords struct {
	mu sync.Mutex
	b  []byte
	// panicked is set if b begins with a panic report.
	died bool
	// cut is set if the start of b was dropped.
	cut bool
}

const mostWords = 8 << 10

// end matches the first line of a crash report.
var end = regexp.MustCompile(`(?m)^(panic: |fatal error: |` + dataRace + `)`)

// dataRace is the start of a race detector report.
const dataRace = "WARNING: DATA RACE"

// Write implements [io.Writer].
func (w *LastWords) Write(b []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.died {
		w.b = append(w.b, b[:min(len(b), mostWords-len(w.b))]...)
		return len(b), nil
	}
	w.b = append(w.b, b...)
	if at := end.FindIndex(w.b); at != nil {
		w.b, w.died = w.b[at[0]:], true
	}
	if over := len(w.b) - mostWords; over > 0 && w.died {
		w.b = w.b[:mostWords]
	} else if over > 0 {
		w.b, w.cut = append([]byte(nil), w.b[over:]...), true
	}
	return len(b), nil
}

// String returns the text without secrets. The word or line in which it was cut is left out,
// because a part of a secret cannot be recognized.
func (w *LastWords) String() string {
	w.mu.Lock()
	defer w.mu.Unlock()
	text := string(w.b)
	switch {
	case w.died && len(text) == mostWords:
		text = text[:max(strings.LastIndexAny(text, " \n"), 0)]
	case !w.died && w.cut:
		text = text[strings.IndexByte(text, '\n')+1:]
	}
	return strings.TrimSpace(secret.Redact(text))
}
