package archive

import (
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/core/files/outfile"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// contentOf returns the files under dir, by their relative paths.
func contentOf(t *testing.T, dir string) map[string]string {
	t.Helper()
	files := map[string]string{}
	must(t, fs.WalkDir(os.DirFS(dir), ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		content, err := os.ReadFile(filepath.Join(dir, name))
		files[name] = string(content)
		return err
	}))
	return files
}

// draftIn does what a command does before it commits: it saves scenarios and adds files, which all have the given text.
func draftIn(t *testing.T, dir string, isComplete bool, text string, names ...string) *Draft {
	t.Helper()
	d := OpenResultDir(dir)
	draft, err := d.NewDraft(isComplete)
	must(t, err)
	for _, name := range names {
		if filepath.Ext(name) == ".yaml" {
			_, err = outfile.WriteScenario(filepath.Join(dir, name), []byte(text+"\n"))
		} else {
			_, err = draft.Add(name, []byte(text))
		}
		must(t, err)
	}
	return draft
}

func commit(t *testing.T, draft *Draft, r Result) {
	t.Helper()
	defer draft.Close()
	r.Page = IndexFile
	must(t, draft.Commit(r, nil))
}

func TestOnlyACompleteResultReplacesACompleteOne(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "a[1]")
	names := []string{IndexFile, "run-1.html", "memo.md", "cause.yaml", "explore/basic/01.yaml", "edited.yaml"}
	commit(t, draftIn(t, dir, false, "partial", IndexFile), Result{})
	commit(t, draftIn(t, dir, true, "first", names...), Result{Reports: []string{"run-1.html"}})
	must(t, os.WriteFile(filepath.Join(dir, "edited.yaml"), []byte("mine"), 0o644))
	must(t, os.WriteFile(filepath.Join(dir, "notes.html"), []byte("mine"), 0o644))
	first := contentOf(t, dir)

	draftIn(t, dir, true, "killed", names...).release()
	commit(t, draftIn(t, dir, false, "interrupted", names...), Result{Reports: []string{"run-1.html"}})
	now := contentOf(t, dir)
	for name, content := range first {
		if now[name] != content {
			t.Errorf("%s has become %q", name, now[name])
		}
	}
	if page := now[IncompleteDir+"/"+IndexFile]; page != "interrupted" {
		t.Errorf("the page of the incomplete result is %q", page)
	}

	commit(t, draftIn(t, dir, true, "first", IndexFile, "cause.yaml"), Result{})
	want := []string{"cause.yaml", "edited.yaml", IndexFile, ResultFile, "notes.html"}
	if left := slices.Sorted(maps.Keys(contentOf(t, dir))); !slices.Equal(left, want) {
		t.Errorf("the next complete result leaves %q, want %q", left, want)
	}
}

func TestOnlyACompleteResultReservesItsDirectory(t *testing.T) {
	for _, shard := range []string{"", ShardPrefix + "1-of-2"} {
		for _, isComplete := range []bool{false, true} {
			dir := t.TempDir()
			commit(t, draftIn(t, filepath.Join(dir, shard), isComplete, "page", IndexFile), Result{Inputs: "a"})
			if HasOtherInputs(dir, "a") || HasOtherInputs(dir, "b") != isComplete {
				t.Errorf("wrong answer for the shard %q, whose result is complete: %t", shard, isComplete)
			}
		}
	}
}

func TestLongSubjectsGetDistinctNames(t *testing.T) {
	long := strings.Repeat("lock,", 60)
	for _, subject := range []string{long + "a", long + "b"} {
		must(t, os.Mkdir(filepath.Join(t.TempDir(), DirName(subject)), 0o755))
	}
	if DirName(long+"a") == DirName(long+"b") || DirName("a,b") != "a,b" {
		t.Errorf("the names are %s and %s", DirName(long+"a"), DirName("a,b"))
	}
}

func TestAFinishedRunStaysWhileItsJobIsRepeated(t *testing.T) {
	job := Job{Scenario: "mine", Lock: "basic", World: "sim", Inline: "name: mine\n"}
	edited := job
	edited.Inline += "clients: 2\n"
	dir := job.Dir(t.TempDir())
	for _, c := range []struct {
		job  Job
		want string
	}{{job, ""}, {job, "hash"}, {edited, ""}} {
		finished, release, err := Begin(dir, c.job)
		must(t, err)
		if left := FinishedHistory(dir); finished != c.want || left != c.want {
			t.Errorf("Begin returns %q and leaves the run %q, want %q", finished, left, c.want)
		}
		must(t, SaveVerdict(dir, judge.Run{HistorySHA256: "hash"}))
		release()
	}
}
