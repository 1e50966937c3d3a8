//go:build integration

package foreign

import (
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/damaged"
	"github.com/holdfast-io/holdfast/internal/testkit/race"
)

// TestDamaged: files that were damaged anywhere are read or refused with a line.
func TestDamaged(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	ops := "[" + strings.Join([]string{operation(0, "acquire", `{"ok":true,"fence":3}`, 1, 2), operation(1, "acquire", `null`, 1, 2), operation(0, "release", `{"ok":true}`, 3, 4)}, ",\n") + "]"
	refused, rounds := 0, 20_000
	if race.Enabled {
		rounds /= 10
	}
	for range rounds {
		for format, text := range map[Format]string{Jepsen: wholeHistory, Porcupine: ops} {
			refused += readAndJudge(t, damaged.Text(r, text), format)
		}
	}
	if refused < rounds/2 {
		t.Errorf("only %d were refused", refused)
	}
}
