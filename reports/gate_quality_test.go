package reports

import (
	"bytes"
	"encoding/json"
	"testing"

	"github.com/holdfast-io/holdfast/checker/judge"
)

// TestCodeQuality: every finding has an identity that no seed, no sentence and no baseline
// changes, since GitLab compares two branches by it.
func TestCodeQuality(t *testing.T) {
	issues := func(g *judge.Report) map[string]map[string]any {
		t.Helper()
		var b bytes.Buffer
		var list []map[string]any
		if err := NewGate(g).CodeQuality(&b); err != nil {
			t.Fatal(err)
		}
		if err := json.Unmarshal(b.Bytes(), &list); err != nil {
			t.Fatalf("%v\n%s", err, b.Bytes())
		}
		out := map[string]map[string]any{}
		for _, i := range list {
			out[i["fingerprint"].(string)] = i
		}
		if len(out) != len(g.Findings) || list == nil {
			t.Errorf("%d identities of %d findings in\n%s", len(out), len(g.Findings), b.Bytes())
		}
		return out
	}
	fresh, known := issues(gateOf(nil, 1, 1, mixed()...)), issues(gateOf(mixedKnown, 1, 1, mixed()...))
	severities := map[any]int{}
	for id, i := range known {
		severities[i["severity"]]++
		if fresh[id] == nil {
			t.Errorf("%v has another identity without the baseline", i)
		}
		if at := i["location"].(map[string]any); at["path"] == "" || at["lines"].(map[string]any)["begin"] != 1.0 {
			t.Errorf("the place is %v", at)
		}
	}
	if severities["minor"] != 2 || severities["critical"] != len(known)-2 { // the known finding, and a design limit
		t.Errorf("severities %v", severities)
	}
	issues(gateOf(nil, 1, 1)) // an empty list must be valid too
}
