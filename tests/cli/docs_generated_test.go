package cli

import (
	"image/png"
	"path/filepath"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/manual"
)

// TestGeneratedDocs fails when a generated page or image is out of date.
func TestGeneratedDocs(t *testing.T) {
	for _, file := range []struct {
		name     string
		generate func(*testing.T) string
		equal    func(a, b string) bool
	}{
		{choosingPath, choosingPage, manual.SameText},
		{checksPath, checksPage, manual.SameText},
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
