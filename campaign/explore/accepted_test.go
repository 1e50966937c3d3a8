package explore

import (
	"path/filepath"
	"testing"

	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/store"
)

// A search passes if, and only if, a baseline lists its findings.
func TestAcceptedFindingsDoNotCount(t *testing.T) {
	e := Exploration{Lock: "basic", Runs: 60}
	f := explored(t, e)
	if len(f.New()) < 2 || f.ExitCode() != reports.ExitViolation {
		t.Fatalf("exit code %d, new are %v", f.ExitCode(), f.New())
	}
	path := filepath.Join(t.TempDir(), "known.json")
	if err := (&store.Baseline{Findings: f.New()}).Write(path); err != nil {
		t.Fatal(err)
	}
	known, err := store.ReadBaseline(path)
	if err != nil {
		t.Fatal(err)
	}
	e.Accepted = known.Findings
	e.Accepted[0].Note = "we live with it"
	again := explored(t, e)
	if again.ExitCode() != reports.ExitExpected || len(again.New()) > 0 || len(again.Accepted) < len(known.Findings) {
		t.Errorf("exit code %d, new are %v, accepted %d of %d", again.ExitCode(), again.New(), len(again.Accepted), len(known.Findings))
	}
	e.Accepted = known.Findings[1:]
	if again = explored(t, e); len(again.New()) != 1 || again.New()[0].Scenario != known.Findings[0].Scenario {
		t.Errorf("new are %v, want %v", again.New(), known.Findings[0])
	}
}

// A panic is identified by its source location, whichever fault caused it.
func TestAPanicIsKnownByItsPlace(t *testing.T) {
	f := &Findings{Lock: "mine"}
	g := Group{Check: "conduct", Kind: "panic", Cause: "lost reply at SET in acquire", Stack: "goroutine 1 [running]:\nexample.org/mine.(*Lock).renew(0x1)\n"}
	if got, want := f.Finding(g).Scenario, "explore: example.org/mine.(*Lock).renew"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}
