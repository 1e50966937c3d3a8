//go:build integration

package foreign

import (
	"bytes"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"
)

// TestStoredTests: a test.jepsen gives what the history.edn beside it gives.
func TestStoredTests(t *testing.T) {
	r := rand.New(rand.NewPCG(7, 7))
	for range 300 {
		text := someHistory(r)
		want, err := Read(strings.NewReader(text), Jepsen)
		if err != nil {
			t.Fatalf("%s\n%v", text, err)
		}
		entries := valuesOf(t, text)
		for _, each := range []int{0, 1, 7, 1000} {
			got, err := Read(bytes.NewReader(storedTest(entries, each)), Jepsen)
			if err != nil || !reflect.DeepEqual(got, want) {
				t.Fatalf("%s\nin parts of %d: %v\ngot  %+v\nwant %+v", text, each, err, got, want)
			}
		}
	}
}
