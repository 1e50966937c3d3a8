package campaign

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/resource/value"
	"github.com/holdfast-io/holdfast/store"
)

func placeOf(t *testing.T, text string) value.Place {
	t.Helper()
	p, err := value.ParsePlace(text)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// TestSameSeedSameBytesInSQLite, the header and the name of the store included.
func TestSameSeedSameBytesInSQLite(t *testing.T) {
	for _, text := range []string{"sqlite", "sqlite:" + filepath.Join(t.TempDir(), "runs.db")} {
		j := store.Job{Scenario: "kleppmann-fencing", Lock: "reference", World: "sim", Seed: 3, Resource: placeOf(t, text)}
		first, _ := Play(t.Context(), j, "")
		for range 5 {
			again, _ := Play(t.Context(), j, "")
			if again.Error != "" || again.HistorySHA256 != first.HistorySHA256 {
				t.Fatalf("%s: %s, and then %s %s", text, first.HistorySHA256, again.HistorySHA256, again.Error)
			}
		}
	}
}

// TestAStoreThatIsNotThereIsAnError too.
func TestAStoreThatIsNotThereIsAnError(t *testing.T) {
	j := store.Job{Scenario: "calm", Lock: "basic", World: "sim", Seed: 1, Resource: placeOf(t, "sqlite:/no/such/folder/x.db")}
	run, _ := Play(t.Context(), j, "")
	if run.Verdict != "error" || len(run.Checks) != 0 || !strings.Contains(run.Error, "/no/such/folder") {
		t.Errorf("%s: %s, %v", run.Verdict, run.Error, run.Checks)
	}
}
