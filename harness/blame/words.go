package blame

import (
	"regexp"
	"strings"
	"sync"

	"github.com/holdfast-io/holdfast/internal/files/secret"
)

// LastWords keeps what a process wrote to stderr before it ended. Where it panicked,
// that is the panic and where it happened, which stand before the stacks of everybody
// else; whatever it logged before gives way.
type LastWords struct {
	mu sync.Mutex
	b  []byte
	// died says that b begins with the panic.
	died bool
	// cut says that the start of b was dropped.
	cut bool
}

const mostWords = 8 << 10

// end begins the line in which a program says why it dies.
var end = regexp.MustCompile(`(?m)^(panic: |fatal error: |` + dataRace + `)`)

// dataRace begins what the race detector says.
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
