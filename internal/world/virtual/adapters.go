package virtual

import (
	"crypto/rand"
	"encoding/binary"
	"os"
	"strings"
	"time"
)

// CopiesVariable names an environment variable. If it is "off", programs are restarted for every run instead of being
// copied. The histories are the same.
const CopiesVariable = "HOLDFAST_COPIES"

// CopiesAreEnabled reports whether [CopiesVariable] allows copies.
func CopiesAreEnabled() bool { return !strings.EqualFold(os.Getenv(CopiesVariable), "off") }

// NewSeed draws a [Program.Seed] from crypto/rand, which a run has seeded.
func NewSeed() int64 {
	var seed [8]byte
	_, _ = rand.Read(seed[:]) // documented never to fail
	return int64(binary.LittleEndian.Uint64(seed[:])>>1 | 1)
}

// threadGap separates the instants at which a client's threads see their answers.
const threadGap = 10 * time.Nanosecond

// AwaitTurn delays a client's thread, counted from 0, that has got an answer. A program may write several at once, and
// goroutines that wake in the same instant run in no particular order.
func AwaitTurn(thread int) {
	if thread > 0 {
		time.Sleep(time.Duration(thread) * threadGap)
	}
}

// Exit is the error of a program, but no application, that has ended by itself.
type Exit struct {
	// Status is -1 if it has none, as after a signal.
	Status int
	// Stderr is the end of its standard error, without secrets.
	Stderr string
	text   string
}

func (e *Exit) Error() string { return e.text }
