// Package damaged generates corrupted inputs for parser tests: replaced, duplicated, swapped or
// deleted bytes, and truncation. The inputs are deterministic, so they serve as a seed corpus that
// every test run exercises and go test -fuzz extends.
package damaged

import (
	"math/rand/v2"
	"slices"
	"testing"
)

// Seeds adds texts, and rounds corrupted copies of them, to the corpus of f.
func Seeds(f *testing.F, rounds int, texts ...string) {
	f.Helper()
	for _, text := range texts {
		f.Add([]byte(text))
	}
	r := rand.New(rand.NewPCG(1, uint64(len(texts))))
	for range rounds {
		f.Add(Text(r, texts[r.IntN(len(texts))]))
	}
}

// Text returns text with one to three corruptions.
func Text(r *rand.Rand, text string) []byte {
	b := []byte(text)
	for range 1 + r.IntN(3) {
		if len(b) == 0 {
			break
		}
		at, to := r.IntN(len(b)), r.IntN(len(b))
		switch r.IntN(6) {
		case 0:
			b[at] = text[r.IntN(len(text))]
		case 1:
			b[at] = byte(r.Uint32())
		case 2:
			b = b[:at+1]
		case 3: // duplicate a part
			b = slices.Insert(b, at, b[min(at, to):min(max(at, to), min(at, to)+50)]...)
		case 4:
			b[at], b[to] = b[to], b[at]
		default:
			b = slices.Delete(b, at, min(len(b), at+1+r.IntN(20)))
		}
	}
	return b
}
