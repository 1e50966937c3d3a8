package reports

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/judge"
)

// TestCodeQuality: every defect has an identity that no seed, no sentence and no baseline
// changes, since GitLab compares two branches by it.
func TestCodeQuality(t *testing.T) {
	issues := func(g *judge.Report) map[string]map[string]any {
		t.Helper()
		var b bytes.Buffer
		var list []map[string]any
		if err := NewGate(g).CodeQuality(&b, "go.mod"); err != nil {
			t.Fatal(err)
		}
		if err := json.Unmarshal(b.Bytes(), &list); err != nil {
			t.Fatalf("%v\n%s", err, b.Bytes())
		}
		out := map[string]map[string]any{}
		for _, i := range list {
			out[i["fingerprint"].(string)] = i
		}
		if len(out) != len(g.Defects) || list == nil {
			t.Errorf("%d identities of %d defects in\n%s", len(out), len(g.Defects), b.Bytes())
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
	if severities["minor"] != 1 || severities["critical"] != len(known)-1 { // the known design limit
		t.Errorf("severities %v", severities)
	}
	issues(gateOf(nil, 1, 1)) // an empty list must be valid too
}

func TestCodeQualityPutsEachDefectAtItsLine(t *testing.T) {
	at := func(lock, source, call string) judge.Defect {
		d := judge.Defect{Lock: lock, Title: call, Source: source, Violation: checker.Found{Calls: []string{call}}}
		if lock == "adapter" {
			d.Index = 1
		}
		return d
	}
	g := &judge.Report{
		Cases: []judge.Case{{}, {Index: 1, LockFile: "lock.yaml"}},
		Defects: []judge.Defect{ // a case can show several
			at("mine", "shop/lock.go", "lock.go:20 Release"), at("mine", "shop/renew.go", "renew.go:7 renew"),
			at("mine", "", "library.go:3 Set"), at("adapter", "", "library.py:3"), at("basic", "", "basic.go:3 Set"),
		},
	}
	var b bytes.Buffer
	var issues []qualityIssue
	if err := errors.Join(NewGate(g).CodeQuality(&b, "pom.xml"), json.Unmarshal(b.Bytes(), &issues)); err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, i := range issues {
		got = append(got, fmt.Sprint(i.Location.Path, ":", i.Location.Lines.Begin))
	}
	want := []string{"shop/lock.go:20", "shop/renew.go:7", "shop/lock.go:1", "lock.yaml:1", "pom.xml:1"}
	if !slices.Equal(got, want) {
		t.Errorf("the issues are at %q, want %q", got, want)
	}
}
