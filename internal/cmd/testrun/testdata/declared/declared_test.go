package declared

import (
	"fmt"
	"os"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/internal/testkit/race"
)

// ran notes which pass ran the test.
func ran(t *testing.T) {
	f, err := os.OpenFile(os.Getenv("RAN"), os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	pass := "full"
	if race.Enabled {
		pass = "race"
	} else if testing.Short() {
		pass = "short"
	}
	fmt.Fprintf(f, "%s:%s\n", t.Name(), pass)
}

func TestAlone(t *testing.T) { needs.Slow(t, "x"); needs.Alone(t); ran(t) }

func TestPlain(t *testing.T) {
	go func() {}() // or the package is not run under the race detector
	t.Attr(needs.AttrReport, "a  table")
	t.Attr(needs.AttrReport, "")
	ran(t)
}
func TestNoRace(t *testing.T)    { race.Never(t, "x"); ran(t) }
func TestProgram(t *testing.T)   { needs.Programs(t, "sh"); ran(t) }
func TestSlow(t *testing.T)      { needs.Slow(t, "x"); ran(t) }
func TestShortened(t *testing.T) { race.Never(t, "x"); needs.Short(t); ran(t) }
func TestLong(t *testing.T)      { needs.LongOnly(t, "x"); ran(t) }

func TestVerdicts(t *testing.T) {
	needs.AllowSkips(t, "unknown verdicts")
	t.Run("unknown", func(t *testing.T) { t.SkipNow() })
	t.Run("slow", func(t *testing.T) { needs.Slow(t, "x"); ran(t) })
}
