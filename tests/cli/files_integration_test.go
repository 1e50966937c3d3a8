//go:build integration

package cli

import (
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/saved"
)

// wallTimes matches the output that differs from run to run.
var wallTimes = regexp.MustCompile(`("wall_seconds": |, )[0-9.e-]+(s wall)?`)

// Every command gives the same result, however an editor has encoded its input file.
func TestFilesAsPeopleSaveThem(t *testing.T) {
	dir := t.TempDir()
	for name, c := range readable(t) {
		path := filepath.Join(dir, name)
		output := func(b []byte) string {
			put(t, path, string(b))
			args := slices.Clone(c.args)
			args[slices.Index(args, "FILE")] = path
			r := invoke(t, args...)
			return wallTimes.ReplaceAllString(r.out+r.errs, "")
		}
		want := output([]byte(c.text))
		if strings.Contains(want, "Try:") {
			t.Errorf("%s: %s", name, want)
		}
		ways := saved.Variants(c.text)
		for _, way := range slices.Sorted(maps.Keys(ways)) {
			if got := output(ways[way]); got != want {
				t.Errorf("%s with %s:\n%.600s\nwant\n%.600s", name, way, got, want)
			}
		}
	}
}
