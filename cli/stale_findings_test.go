package cli

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/internal/app/finding"
	"github.com/holdfast-io/holdfast/internal/app/options"
)

func TestThePagesOfAFixedBugAreRemoved(t *testing.T) {
	var page strings.Builder
	if err := new(finding.Stored).WriteHTML(&page); err != nil {
		t.Fatal(err)
	}
	f := testFlags{out: t.TempDir()}
	dir := f.pageDirectory("job")
	for name, cause := range map[string]string{
		"race": "race", "stale-read": "stale-read", "stale-read_2": "stale-read", "my-copy": "race",
	} {
		put(t, filepath.Join(dir, name+".html"), page.String())
		put(t, filepath.Join(dir, name+".json"),
			`{"schema": "holdfast/finding/v1", "application": "job", "violation": {"cause": "`+cause+`"}}`)
	}
	put(t, filepath.Join(dir, "unknown.html"), page.String())
	put(t, filepath.Join(dir, "passed.html"), "<p>My own notes.")
	if _, err := f.newPage("job", "stale-read"); err != nil {
		t.Fatal(err)
	}
	if err := f.removeStalePages("job"); err != nil {
		t.Fatal(err)
	}
	var left []string
	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		left = append(left, e.Name())
	}
	want := []string{"my-copy.html", "my-copy.json", "passed.html", "stale-read.html", "stale-read.json"}
	if err != nil || !slices.Equal(left, want) {
		t.Errorf("%q are left, want %q: %v", left, want, err)
	}
}

func TestOnlyAWholeSearchWithAVerdictIsComplete(t *testing.T) {
	if !new(testFlags).isComplete(&judge.Report{}) {
		t.Error("a whole search is not complete")
	}
	for _, f := range []testFlags{
		{Options: options.Options{Quick: true}}, {Options: options.Options{First: true}},
		{Options: options.Options{Budget: 1}}, {shard: "1/2"}, {plan: "0s,0s/1m"},
	} {
		if f.isComplete(&judge.Report{}) {
			t.Errorf("%+v is complete", f)
		}
	}
	for _, r := range []judge.Report{{Interrupted: true}, {Counts: map[judge.Status]int{judge.CaseUnknown: 1}}} {
		if new(testFlags).isComplete(&r) {
			t.Errorf("%+v is complete", r)
		}
	}
}
