package sim

import (
	"slices"
	"strings"
	"testing"
)

func TestInputIsNotCopiedForEveryChunk(t *testing.T) {
	const chunks = 1000
	chunk := strings.Repeat("x", 100)
	copies := testing.AllocsPerRun(1, func() {
		var in input
		for range chunks {
			in.add(chunk)
		}
	})
	if copies > chunks/10 {
		t.Errorf("%d chunks took %v allocations", chunks, copies)
	}
}

func TestInputKeepsWhatWasCutFromIt(t *testing.T) {
	const stream = "a,bcdefgh,,ij,k,lmnopqrstuvw,x"
	for size := 1; size <= len(stream); size++ {
		var in input
		var words []string
		for chunk := range slices.Chunk([]byte(stream), size) {
			in.add(string(chunk))
			in.add("")
			for strings.Contains(in.unread, ",") {
				word, rest, _ := strings.Cut(in.unread, ",")
				words, in.unread = append(words, word), rest
			}
		}
		if got := strings.Join(append(words, in.unread), ","); got != stream {
			t.Errorf("in chunks of %d bytes: got %q", size, got)
		}
	}
}
