package archive

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/internal/testkit/saved"
	"github.com/holdfast-io/holdfast/reports"
)

func TestRunsHaveSeparateDirectories(t *testing.T) {
	for _, c := range []struct {
		job  Job
		want string
	}{
		{Job{Scenario: "calm", Lock: "basic", World: "sim", Seed: 1}, "r/calm/basic/sim-1"},
		{Job{Scenario: "./dir/mine.yaml", Lock: "basic+fence", World: "process", Seed: 2}, "r/mine/basic+fence/process-2"},
		{Job{Scenario: "calm", Lock: "basic", World: "sim", Topology: "replicated", TTL: 3 * time.Second, Seed: 1}, "r/calm/basic/sim-replicated-ttl3s-1"},
	} {
		if got := filepath.ToSlash(c.job.Dir("r")); got != c.want {
			t.Errorf("%+v: %s, want %s", c.job, got, c.want)
		}
	}
}

// A run's job, history and verdict read back unchanged, and a new run removes the previous one.
func TestARunIsReadBack(t *testing.T) {
	job := Job{Scenario: "mine", Lock: "basic", World: "sim", Seed: 7, Inline: "name: mine\n"}
	dir := job.Dir(t.TempDir())
	begin := func() func() {
		t.Helper()
		_, release, err := Begin(dir, job)
		must(t, err)
		return release
	}
	release := begin()
	if _, _, err := Begin(dir, job); !errors.Is(err, ErrLocked) {
		t.Errorf("a second run may write to the directory of one that runs: %v", err)
	}
	h := &history.History{Header: history.Header{Schema: history.Schema, Lock: "basic", TTL: time.Second, Clients: 1, Nodes: 1}}
	sum, unsaved := SaveHistory(dir, h)
	if unsaved != nil || sum != h.SHA256() {
		t.Fatalf("saving returns %q, %v; want the hash %s", sum, unsaved, h.SHA256())
	}
	must(t, SaveVerdict(dir, judge.Run{Scenario: "mine", Lock: "basic"}))
	back, err := ReadJob(dir)
	must(t, err)
	if back != job {
		t.Errorf("read back %+v, want %+v", back, job)
	}
	again, path, err := ReadHistory(dir)
	must(t, err)
	if again.SHA256() != h.SHA256() || filepath.Base(path) != HistoryFile {
		t.Errorf("another history from %s", path)
	}
	run, err := ReadVerdict(dir)
	must(t, err)
	if run.Scenario != "mine" {
		t.Errorf("another verdict: %+v", run)
	}
	release()
	begin()()
	if _, _, err := ReadHistory(dir); err == nil {
		t.Error("the history of the former run is still there")
	}
}

// within fails the test if f blocks, as opening a pipe without a writer does.
func within(t *testing.T, what string, f func() error) error {
	t.Helper()
	done := make(chan error, 1)
	go func() { done <- f() }()
	select {
	case err := <-done:
		return err
	case <-time.After(10 * time.Second):
		t.Fatalf("%s waits", what)
		return nil
	}
}

// TestOnlyFilesAreRead: a pipe or a directory in the place of a file is refused, and nobody
// waits for it.
func TestOnlyFilesAreRead(t *testing.T) {
	for kind, put := range map[string]func(path string) error{
		"pipe":   func(path string) error { return syscall.Mkfifo(path, 0o644) },
		"folder": func(path string) error { return os.Mkdir(path, 0o755) },
		"link to a pipe": func(path string) error {
			return errors.Join(syscall.Mkfifo(path+".pipe", 0o644), os.Symlink(path+".pipe", path))
		},
	} {
		dir := t.TempDir()
		for _, name := range []string{HistoryFile, RunFile, VerdictFile} {
			if err := put(filepath.Join(dir, name)); err != nil {
				t.Fatal(err)
			}
		}
		for name, read := range map[string]func() error{
			HistoryFile: func() error { _, _, err := ReadHistory(dir); return err },
			RunFile:     func() error { _, err := ReadJob(dir); return err },
			VerdictFile: func() error { _, err := ReadVerdict(dir); return err },
		} {
			err := within(t, kind+" "+name, read)
			if err == nil || !strings.Contains(err.Error(), filepath.Join(dir, name)+" is not a regular file") {
				t.Errorf("%s as %s: %v", kind, name, err)
			}
		}
	}
}

// TestSavedByOtherPrograms: the files of a run are the same however they were saved,
// and hold one document.
func TestSavedByOtherPrograms(t *testing.T) {
	dir := t.TempDir()
	put := func(name string, b []byte) {
		t.Helper()
		if err := os.WriteFile(filepath.Join(dir, name), b, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	job := `{"scenario": "calm", "lock": "basic", "world": "sim", "seed": 3}` + "\n"
	verdict := `{"schema": "` + reports.Schema + `", "runs": [{"scenario": "calm", "about": "caf\u00e9"}]}` + "\n"
	for way, b := range saved.Variants(job) {
		put(RunFile, b)
		if j, err := ReadJob(dir); err != nil || j.Scenario != "calm" || j.Seed != 3 {
			t.Errorf("%s: %+v, %v", way, j, err)
		}
	}
	for way, b := range saved.Variants(verdict) {
		put(VerdictFile, b)
		if r, err := ReadVerdict(dir); err != nil || r.About != "caf\u00e9" {
			t.Errorf("%s: %+v, %v", way, r, err)
		}
	}
	put(RunFile, []byte(job+job))
	put(VerdictFile, []byte(verdict+"x"))
	_, errJob := ReadJob(dir)
	_, errVerdict := ReadVerdict(dir)
	for _, err := range []error{errJob, errVerdict} {
		if err == nil || !strings.Contains(err.Error(), "line 2: unexpected data after the end of the document") {
			t.Errorf("a second document: %v", err)
		}
	}
}

// TestHugeFiles are refused before they are read.
func TestHugeFiles(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{HistoryFile, RunFile, VerdictFile} {
		f, err := os.Create(filepath.Join(dir, name))
		if err != nil {
			t.Fatal(err)
		}
		if err := errors.Join(f.Truncate(1<<40), f.Close()); err != nil { // a hole: it takes no room
			t.Fatal(err)
		}
	}
	_, _, errHistory := ReadHistory(dir)
	_, errJob := ReadJob(dir)
	_, errVerdict := ReadVerdict(dir)
	for _, err := range []error{errHistory, errJob, errVerdict} {
		if err == nil || !strings.Contains(err.Error(), "larger than the limit") {
			t.Errorf("a terabyte: %v", err)
		}
	}
}
