package serve

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/internal/archive"
	"github.com/holdfast-io/holdfast/reports"
)

// withResult adds the result of a gate to the runs. It has the run of slow-work, and one of calm that was replaced.
func withResult(t *testing.T) (root string) {
	t.Helper()
	root = runs(t)
	dir := filepath.Join(root, "gate", "basic", "0123abcd")
	var own []judge.Run
	for _, scenario := range []string{"slow-work", "calm"} {
		at := filepath.Join(root, scenario, "basic", "sim-1")
		run, err := archive.ReadVerdict(at)
		if err != nil {
			t.Fatal(err)
		}
		run.History = filepath.Join(at, archive.HistoryFile)
		own = append(own, run)
	}
	own[1].HistorySHA256 = "of an earlier run"
	r := archive.Result{Command: "holdfast gate --lock <basic>", Page: archive.IndexFile, Outline: reports.Outline{
		Word: "FAILED", Verdict: checker.Violation, Headline: "basic: 1 bug, 1 design limit", Findings: []reports.Heading{
			{Label: "BUG", Severity: checks.Bug, Title: "it <deletes>", Page: "finding-1.html"},
			{Label: "LIMIT", Title: "like any lease", Parts: []reports.Heading{{Title: "a pause", Page: "index.html#a"}}},
			{Label: "BUG", Title: "leaves", Page: "../../../calm/basic/sim-1/run.json"},
		},
	}}
	draft, err := archive.OpenResultDir(dir).NewDraft(true)
	if err != nil {
		t.Fatal(err)
	}
	defer draft.Close()
	if err := draft.Commit(r, own); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{archive.IndexFile, "finding-1.html", "notes.html"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte("<html>\n<body class=\"a\">\n"+name), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return root
}

func TestResults(t *testing.T) {
	root := withResult(t)
	if err := os.WriteFile(filepath.Join(root, "calm", archive.ResultFile), []byte("{"), 0o644); err != nil {
		t.Fatal(err)
	}
	s := httptest.NewServer(New(root, http.NotFoundHandler()))
	t.Cleanup(s.Close)
	const at = "/run/gate/basic/0123abcd/"
	for _, c := range []struct {
		path         string
		status       int
		want, unwant []string
	}{
		{"/", http.StatusOK, []string{
			">FAILED<", at + `index.html">basic: 1 bug, 1 design limit<`, at + `finding-1.html">it &lt;deletes&gt;<`,
			at + `index.html#a">a pause<`, "--lock &lt;basic&gt;", "UNREADABLE", "2 runs without a result",
		}, []string{"slow-work / basic"}},
		{"/runs?result=gate/basic/0123abcd", http.StatusOK,
			[]string{"slow-work / basic", "repeated or removed 1 more"}, []string{"calm / basic"}},
		{at + "finding-1.html", http.StatusOK, []string{"</nav>\nfinding-1.html"}, nil},
		{at + "notes.html", http.StatusNotFound, []string{"no such page"}, nil},
		{"/runs?result=nothing", http.StatusNotFound, []string{"no such page"}, nil},
		{"/nothing", http.StatusNotFound, []string{"no such page"}, nil},
		{"/compare", http.StatusBadRequest, []string{"select exactly two runs"}, nil},
	} {
		status, body, _ := get(t, s, c.path, "")
		if status != c.status {
			t.Errorf("%s has the status %d, want %d", c.path, status, c.status)
		}
		for _, want := range append(c.want, `<a href="/">Results</a>`, `<a href="/play/">Playground</a>`) {
			if !strings.Contains(body, want) {
				t.Errorf("%s lacks %q", c.path, want)
			}
		}
		for _, unwant := range c.unwant {
			if strings.Contains(body, unwant) {
				t.Errorf("%s has %q", c.path, unwant)
			}
		}
	}
}

func TestLaterResultsAreShown(t *testing.T) {
	root := filepath.Join(t.TempDir(), "runs")
	s := serving(t, root)
	stored := os.DirFS(withResult(t))
	for i, exists := range []bool{false, true, false, true} {
		err := os.RemoveAll(root)
		if exists {
			err = os.CopyFS(root, stored)
		}
		if err != nil {
			t.Fatal(err)
		}
		status, body, _ := get(t, s, "/", "")
		if isShown := strings.Contains(body, ">FAILED<"); status != http.StatusOK || isShown != exists {
			t.Errorf("request %d has the status %d, and shows the result: %t, want %t", i+1, status, isShown, exists)
		}
	}
}
