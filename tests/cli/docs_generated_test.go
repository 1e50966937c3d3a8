package cli

import (
	"bytes"
	"fmt"
	"image/png"
	"path/filepath"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/manual"
	"github.com/holdfast-io/holdfast/scenarios"
)

// TestGeneratedDocs fails when a generated page or image is out of date.
func TestGeneratedDocs(t *testing.T) {
	for _, file := range []struct {
		name     string
		generate func(*testing.T) string
		equal    func(a, b string) bool
	}{
		{fiveLocksPath, fiveLocksPage, manual.SameText},
		{"docs/reference/built-in-scenarios.md", scenariosPage, manual.SameText},
		{"docs/reference/severities.md", severitiesPage, manual.SameText},
		{"docs/pictures/kleppmann.png", kleppmannImage, sameImage},
	} {
		t.Run(file.name, func(t *testing.T) {
			manual.CheckGenerated(t, filepath.Join("../..", file.name), file.generate(t), file.equal)
		})
	}
}

// sameImage compares the pixels of two PNG files. It tolerates the small differences in
// anti-aliasing that floating-point rounding causes between processors.
func sameImage(a, b string) bool {
	first, errFirst := png.Decode(strings.NewReader(a))
	second, errSecond := png.Decode(strings.NewReader(b))
	if errFirst != nil || errSecond != nil || first.Bounds() != second.Bounds() {
		return false
	}
	near := func(p, q uint32) bool { return max(p, q)-min(p, q) < 0x2000 }
	for y := range first.Bounds().Dy() {
		for x := range first.Bounds().Dx() {
			r1, g1, b1, _ := first.At(x, y).RGBA()
			r2, g2, b2, _ := second.At(x, y).RGBA()
			if !near(r1, r2) || !near(g1, g2) || !near(b1, b2) {
				return false
			}
		}
	}
	return true
}

// kleppmannImage draws the sequence diagram in the README.
func kleppmannImage(t *testing.T) string {
	dir := t.TempDir()
	for _, args := range [][]string{
		{"run", "kleppmann-gc-pause", "--lock", "basic", "--out", dir},
		{"report", filepath.Join(dir, "kleppmann-gc-pause", "basic", "sim-1"), "--png", dir},
	} {
		if r := invoke(t, args...); r.code != 0 {
			t.Fatalf("holdfast %v: exit code %d: %s", args, r.code, r.errs)
		}
	}
	return read(t, filepath.Join(dir, "kleppmann.png"))
}

func scenariosPage(t *testing.T) string {
	var b bytes.Buffer
	b.WriteString(manual.Notice + `# Built-in scenarios

Each name links to the [scenario file](scenarios.md), which has the timeline, the source and the
[expected results](scenarios.md#expect). [A matrix](../how-to/matrix.md) shows what each does to each lock. Scenarios for
[Sentinel](../explanation/sentinel.md) and [Redis Cluster](../explanation/redis-cluster.md) need a redis-server.

| Scenario | Description |
|---|---|
`)
	for _, name := range scenarios.Names() {
		s, err := scenarios.Load(name)
		if err != nil {
			t.Fatal(err)
		}
		fmt.Fprintf(&b, "| [%s](../../scenarios/%[1]s.yaml) | %s |\n", name, manual.Cell(s.About))
	}
	return b.String()
}
