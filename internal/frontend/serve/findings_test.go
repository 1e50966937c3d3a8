package serve

import (
	"net/http"
	"os"
	"strings"
	"testing"
	"testing/fstest"
)

func TestFindingsInApplications(t *testing.T) {
	root := t.TempDir()
	finding := &fstest.MapFile{Data: []byte(`{"schema": "holdfast/finding/v1", "application": "job.py", "violation": {"title": "runs <twice>"},
		"schedule": {"events": [{"who": "w1", "what": "DEL lock"}]}}`)}
	files := fstest.MapFS{"test/job.py/race.json": finding, "job-1a/runs/test/job/race.json": finding, "job-1a/test/job/race.json": finding,
		"elsewhere.json": finding, "test/job.py/cut.json": {Data: []byte("{")}}
	if err := os.CopyFS(root, files); err != nil {
		t.Fatal(err)
	}
	s := serving(t, root)
	_, index, _ := get(t, s, "/", "")
	for _, path := range []string{"/finding/test/job.py/race.json", "/finding/job-1a/test/job/race.json", "/finding/job-1a/runs/test/job/race.json"} {
		if _, page, _ := get(t, s, path, ""); !strings.Contains(index, path+`">runs &lt;twice&gt;`) || !strings.Contains(page, "DEL lock") {
			t.Errorf("%s is not listed, or not drawn", path)
		}
	}
	for _, path := range []string{"/finding/elsewhere.json", "/finding/test/job.py/cut.json"} {
		if code, _, _ := get(t, s, path, ""); code != http.StatusNotFound || strings.Contains(index, path) {
			t.Errorf("%s is listed, or has the status %d", path, code)
		}
	}
}

func TestDamagedFindingsAreListedWithTheReason(t *testing.T) {
	for data, want := range map[string]string{
		"":                                  "test/job/race.json",
		"{":                                 "test/job/race.json",
		"{}":                                "does not have the format",
		`{"schema": "holdfast/finding/v9"}`: "use a newer holdfast",
	} {
		root := t.TempDir()
		if err := os.CopyFS(root, fstest.MapFS{"test/job/race.json": {Data: []byte(data)}}); err != nil {
			t.Fatal(err)
		}
		if _, index, _ := get(t, serving(t, root), "/", ""); !strings.Contains(index, ">unreadable<") || !strings.Contains(index, want) {
			t.Errorf("%q is not listed as unreadable with %q", data, want)
		}
	}
}

func TestRunsOfALockNamedTestAreNoFindings(t *testing.T) {
	root, empty := t.TempDir(), &fstest.MapFile{Data: []byte("{}")}
	if err := os.CopyFS(root, fstest.MapFS{"calm/test/sim-1/run.json": empty, "calm/test/sim-1/verdict.json": empty}); err != nil {
		t.Fatal(err)
	}
	_, index, _ := get(t, serving(t, root), "/", "")
	if !strings.Contains(index, "calm") || strings.Contains(index, "Findings in applications") {
		t.Errorf("the run is missing, or its files are listed as findings:\n%s", index)
	}
}
