package archive

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/reports"
)

// found reads "LOCK, SCENARIO, CHECK, KIND" with an optional cause.
func found(text string) judge.Finding {
	w := append(strings.Split(text, ", "), "")
	return judge.Finding{Lock: w[0], Scenario: w[1], Check: w[2], Kind: w[3], Cause: w[4]}
}

// answersOfV1 says for each stored file whether it accepts a finding. The files have the shapes that versions wrote.
var answersOfV1 = map[string]map[string]bool{
	"scenarios": {
		"orders, slow-work, exclusion, overrun":                       true,
		"orders, explore: late extend (directed), exclusion, overrun": true,
		"orders, explore: late extend (directed), exclusion, broken":  false,
		"orders, slow-work, updates, lost-update":                     false,
		"orders, node-stall, exclusion, overrun":                      false,
		"seats, slow-work, exclusion, overrun":                        false,
	},
	"first-violation": {
		"lock-under-test, late-release, ownership, stale-release": true,
		"lock-under-test, late-release, exclusion, broken":        true,
		"lock-under-test, late-release, exclusion, unknown":       false,
		"lock-under-test, late-release, ttl, no-ttl":              false,
		"lock-under-test, slow-work, updates, lost-update":        true,
		"lock-under-test, slow-work, exclusion, broken":           false,
		"lock-under-test, calm, exclusion, broken":                false,
	},
	"kinds": {
		"job.py, explore: no-fault, invariant, work-outlasts-lease, lease-shortened": true,
		"job.py, explore: no-fault, invariant, deadlock, deadlock":                   true,
		"job.py, explore: no-fault, invariant, race, stale-read":                     true,
		"job.py, explore: pause, invariant, work-outlasts-lease, lease-shortened":    false,
		"mail.py, explore: pause, invariant, lease-revived, lease-revived":           true,
		"mail.py, explore: pause, invariant, foreign-release, foreign-release":       false,
		"mail.py, explore: crash, invariant, race, race":                             false,
		"shop.py, explore: pause, invariant, race, stale-read":                       true,
		"shop.py, explore: crash, invariant, race, old-snapshot":                     true,
		"shop.py, explore: crash, invariant, interrupted, write-resent":              true,
		"shop.py, explore: pause, invariant, foreign-release, foreign-release":       true,
		"shop.py, explore: crash, invariant, foreign-release, foreign-release":       false,
		"shop.py, explore: pause, invariant, paused-holder, paused-holder":           false,
		"shop.py, explore: pause, invariant, never-expires, never-expires":           false,
		"shop.py, explore: no-fault, invariant, race, stale-read":                    false,
	},
	"causes": {
		"job.py, explore: crash, invariant, never-expires, never-expires": true,
		"job.py, explore: pause, invariant, paused-holder, paused-holder": true,
		"job.py, explore: pause, invariant, never-expires, never-expires": false,
		"shop.py, explore: no-fault, invariant, race, race":               true,
		"shop.py, explore: no-fault, invariant, race, claim-ignored":      true,
		"shop.py, explore: no-fault, invariant, race, stale-read":         false,
		"shop.py, explore: no-fault, invariant, deadlock, deadlock":       false,
	},
}

func pathOfV1(name string) string { return filepath.Join("testdata", "baselines-v1", name+".json") }

func mustRead(t *testing.T, path string) *Baseline {
	t.Helper()
	b, err := ReadBaseline(path)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// rewritten returns a baseline as the next command reads it.
func rewritten(t *testing.T, b *Baseline) *Baseline {
	t.Helper()
	path := filepath.Join(t.TempDir(), "known.json")
	if err := b.Write(path); err != nil {
		t.Fatal(err)
	}
	return mustRead(t, path)
}

// inShard returns the entries of a baseline as a merge reads them from a result. An old result has no schema there.
func inShard(t *testing.T, entries []judge.Finding, isOld bool) []judge.Finding {
	t.Helper()
	g := judge.Report{Schema: judge.ReportSchema, Baseline: &judge.Baseline{Findings: entries}}
	var text bytes.Buffer
	if err := reports.NewGate(&g).JSON(&text); err != nil {
		t.Fatal(err)
	}
	document := text.String()
	if isOld {
		document = strings.Replace(document, `"schema": "`+judge.BaselineSchema+`",`, "", 1)
	}
	read, err := reports.ReadGate(strings.NewReader(document))
	if err != nil {
		t.Fatal(err)
	}
	return read.Baseline.Findings
}

// asWritten returns the entries of a stored file without a migration.
func asWritten(t *testing.T, name string) []judge.Finding {
	t.Helper()
	text, err := os.ReadFile(pathOfV1(name))
	if err != nil {
		t.Fatal(err)
	}
	var b Baseline
	if err := json.Unmarshal(text, &b); err != nil {
		t.Fatal(err)
	}
	return b.Findings
}

func TestABaselineOfV1AcceptsWhatItAccepted(t *testing.T) {
	for name, answers := range answersOfV1 {
		b, extended := mustRead(t, pathOfV1(name)), mustRead(t, pathOfV1(name))
		extended.Add(found("other, calm, exclusion, broken"))
		for how, entries := range map[string][]judge.Finding{
			"as stored":            b.Findings,
			"after an addition":    rewritten(t, extended).Findings,
			"after another's gate": rewritten(t, b.Updated(&judge.Report{})).Findings,
			"in a shard":           inShard(t, b.Findings, false),
			"in an old shard":      inShard(t, asWritten(t, name), true),
		} {
			for text, want := range answers {
				if got := judge.Accepts(entries, found(text)); got != want {
					t.Errorf("%s, %s: accepts %q is %t", name, how, text, got)
				}
			}
		}
	}
}

func TestDefectsAndUnknownResultsNeedNoMigration(t *testing.T) {
	if got := mustRead(t, pathOfV1("defects")).Findings; !reflect.DeepEqual(got, asWritten(t, "defects")) {
		t.Errorf("the defects have become %+v", got)
	}
	if !judge.Has(mustRead(t, pathOfV1("scenarios")).Findings, found("orders, node-stall, liveness, unknown")) {
		t.Error("the unknown result is no longer accepted")
	}
}

func TestABaselineOfV2IsMatchedExactly(t *testing.T) {
	b := rewritten(t, &Baseline{Findings: []judge.Finding{
		found("shop.py, explore: pause, invariant, race, race"),
		found("shop.py, explore: crash, invariant, interrupted, write-without-lock"),
		found("lock-under-test, slow-work, exclusion, overrun"),
	}})
	for text, want := range map[string]bool{
		"shop.py, explore: pause, invariant, race, race":                             true,
		"shop.py, explore: pause, invariant, race, claim-ignored":                    false,
		"shop.py, explore: crash, invariant, race, race":                             false,
		"shop.py, explore: crash, invariant, write-without-lock, write-without-lock": true,
		"lock-under-test, slow-work, exclusion, overrun":                             true,
		"lock-under-test, slow-work, exclusion, broken":                              false,
		"lock-under-test, slow-work, updates, lost-update":                           false,
		"lock-under-test, explore: late extend (directed), exclusion, overrun":       false,
	} {
		for _, entries := range [][]judge.Finding{b.Findings, inShard(t, b.Findings, false)} {
			if got := judge.Accepts(entries, found(text)); got != want {
				t.Errorf("accepts %q is %t", text, got)
			}
		}
	}
}

func TestOnlyAWholeSearchConvertsAnEntryOfV1(t *testing.T) {
	seen := found("shop.py, explore: pause, invariant, race, stale-read")
	unseen := found("shop.py, explore: pause, invariant, race, old-snapshot")
	for name, c := range map[string]struct {
		search      judge.Case
		isConverted bool
	}{
		"whole":         {judge.Case{Coverage: &judge.Coverage{Complete: true}}, true},
		"without fault": {judge.Case{Coverage: &judge.Coverage{Omitted: []judge.Reason{judge.FailsWithoutFault}}}, true},
		"quick":         {judge.Case{Coverage: &judge.Coverage{Quick: true}}, false},
		"out of budget": {judge.Case{Coverage: &judge.Coverage{}}, false},
		"quick, a lock": {judge.Case{Calls: &judge.Calls{}}, false},
	} {
		g := &judge.Report{Cases: []judge.Case{c.search}, Findings: []judge.SuiteFinding{{Finding: seen, Known: true}}}
		entries := rewritten(t, mustRead(t, pathOfV1("kinds")).Updated(g)).Findings
		if len(entries) != 3 || !judge.Accepts(entries, seen) || entries[2].Note != "rare" {
			t.Errorf("%s: the baseline has become %+v", name, entries)
		}
		if isExact := !judge.Accepts(entries, unseen); isExact != c.isConverted {
			t.Errorf("%s: the entry has become %+v", name, entries[2])
		}
	}
}

func TestAReportListsAnUnusedEntryOfV1Once(t *testing.T) {
	r := judge.Report{Baseline: &judge.Baseline{Findings: mustRead(t, pathOfV1("kinds")).Findings}}
	r.Evaluate()
	if !reflect.DeepEqual(r.Untested, r.Baseline.Findings) || len(r.Untested) != 3 {
		t.Errorf("untested are %+v", r.Untested)
	}
}

func TestWhatTheSchemaDoesNotAllowIsRefused(t *testing.T) {
	const entry = `"findings": [{"lock": "l", "scenario": "s", "check": "invariant", "kind": "race"`
	for text, want := range map[string]string{
		`{"schema": "holdfast/baseline/v3", "entries": []}`:                   "upgrade holdfast",
		`{"schema": "holdfast/gate/v1"}`:                                      "not holdfast/baseline/v2",
		`{"schema": "holdfast/baseline/v2", ` + entry + `}]}`:                 "finding 1 lacks its cause",
		`{"schema": "holdfast/baseline/v2", ` + entry + `, "schema": "v1"}]}`: `finding 1 has the schema "v1"`,
	} {
		if _, err := parseBaseline([]byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got the error %v, want %q", text, err, want)
		}
	}
}
