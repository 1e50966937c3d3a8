package cli

import (
	"context"
	"io"
	"io/fs"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/internal/archive"
	"github.com/holdfast-io/holdfast/internal/lock/runs"
)

func TestOnlyTheSameCommandHasTheSameResult(t *testing.T) {
	dirOf := func(deps *dependencies, args ...string) string {
		cmd := newGate(streams{deps: deps})
		if err := cmd.ParseFlags(args); err != nil {
			t.Fatal(err)
		}
		locks, _ := cmd.Flags().GetStringSlice("lock") // the gate has that flag
		return filepath.ToSlash(resultNameOf(cmd, "gate", locks[0], "gate --lock %s").in("runs", deps, nil).Path)
	}
	usual := &dependencies{}
	plain, quick := dirOf(usual, "--lock=a.yaml", "--format=json", "--quiet"), dirOf(usual, "--lock=a.yaml", "--quick")
	if plain != "runs/gate/a" || quick != dirOf(usual, "--quick", "--lock", "a.yaml", "-o", "gate.json") {
		t.Errorf("the order of flags, or a flag for output, has changed %s or %s", plain, quick)
	}
	seen := map[string]bool{}
	for _, dir := range []string{
		plain, quick, dirOf(usual, "--lock=old/a.yaml"), dirOf(usual, "--lock=a.yaml", "--shard=1/2"),
		dirOf(usual, "--lock=a.yaml", "--update-baseline"), dirOf(&dependencies{own: &ownSet{}}, "--lock=a.yaml"),
	} {
		if seen[dir] {
			t.Errorf("two commands have the directory %s", dir)
		}
		seen[dir] = true
	}
}

// resultsIn returns the content of the files of the results under runs, by their paths.
func resultsIn(t *testing.T) map[string]string {
	t.Helper()
	files := map[string]string{}
	err := filepath.WalkDir("runs", func(path string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() && isFile(filepath.Join(filepath.Dir(path), archive.ResultFile)) {
			files[path] = read(t, path)
		}
		return err
	})
	if err != nil || len(files) == 0 {
		t.Fatalf("no result is stored: %v", err)
	}
	return files
}

func TestAnEditedInputGetsAResultOfItsOwn(t *testing.T) {
	const scenario, suite = "name: mine\nabout: A test.\nlength: 1ttl\n", "runs: [{locks: basic, scenarios: mine.yaml}]\n"
	for _, c := range []struct{ line, file, addition string }{
		{"run mine.yaml --lock basic", "mine.yaml", "clients: 2\n"},
		{"matrix --scenario mine.yaml --lock basic", "mine.yaml", "clients: 2\n"},
		{"gate --config suite.yaml", "mine.yaml", "clients: 2\n"},
		{"gate --config suite.yaml", "suite.yaml", "seed: 2\n"},
		{"explore basic --within bounds.yaml --quick", "bounds.yaml", "pause: 1s\n"},
	} {
		t.Chdir(t.TempDir())
		put(t, "mine.yaml", scenario)
		put(t, "suite.yaml", suite)
		put(t, "bounds.yaml", "ttl: 10s\nwork: 1s\n")
		execute := func() map[string]string {
			invoke(t, strings.Fields(c.line+" --quiet")...).want(t, judge.ExitExpected)
			return resultsIn(t)
		}
		first := execute()
		put(t, c.file, read(t, c.file)+c.addition)
		second := execute()
		for path, content := range first {
			if second[path] != content {
				t.Errorf("%s: an edit of %s has changed %s", c.line, c.file, path)
			}
		}
		if again := execute(); len(second) != 2*len(first) || len(again) != len(second) {
			t.Errorf("%s: the results have %d, %d and %d files", c.line, len(first), len(second), len(again))
		}
	}
}

func TestALockFileIsAnInput(t *testing.T) {
	in := inputsOf(archive.Job{Scenario: "calm", Lock: write(t, "mine.yaml", "command: mine\n")})
	before := in.hash()
	put(t, in[0], "command: other\n")
	if in.hash() == before || inputsOf(archive.Job{Scenario: "calm", Lock: "basic"}).hash() != "" {
		t.Errorf("the hash %q ignores the lock file, or a built-in name counts as a file", before)
	}
}

func TestWhichReportsAreFinished(t *testing.T) {
	ran := &judge.Run{}
	for name, c := range map[string]struct {
		judge.Case
		code int
		want bool
	}{
		"a finding":        {judge.Case{Run: ran}, judge.ExitViolation, true},
		"--first":          {judge.Case{Reason: judge.StoppedAtFirst}, judge.ExitViolation, true},
		"a skipped run":    {judge.Case{Reason: "the budget"}, judge.ExitViolation, false},
		"some random runs": {judge.Case{Run: ran, Totals: &judge.Totals{Missing: 1}}, judge.ExitUnknown, false},
		"a failed run":     {judge.Case{Run: ran, Status: judge.CaseError}, judge.ExitViolation, false},
		"an error":         {judge.Case{Run: ran}, judge.ExitError, false},
	} {
		if got := isFinished(t.Context(), &judge.Report{Cases: []judge.Case{c.Case}, ExitCode: c.code}); got != c.want {
			t.Errorf("%s: finished is %t", name, got)
		}
	}
}

// firstWrite calls a function when a command begins to print.
type firstWrite struct{ call func() }

func (w firstWrite) Write(b []byte) (int, error) {
	w.call()
	return len(b), nil
}

// These commands print their verdict before they have finished.
func TestAnEarlyVerdictIsStoredBeforeItIsPrinted(t *testing.T) {
	for _, line := range []string{
		"explore basic --within example --quick", "run random-faults --lock basic --time-limit 3s",
	} {
		t.Chdir(t.TempDir())
		stored := 0
		out := firstWrite{sync.OnceFunc(func() { stored = len(resultsIn(t)) })}
		whole.execute(t.Context(), strings.Fields(line+" --quiet"), nil, out, io.Discard)
		if stored == 0 {
			t.Errorf("%s has printed its verdict before storing it", line)
		}
	}
}

func TestAnInterruptedCommandKeepsTheCompleteResult(t *testing.T) {
	interrupted, cancel := context.WithCancel(t.Context())
	cancel()
	for _, line := range []string{
		"run calm --lock basic", "gate --config " + oneRun(t, "basic", "calm"), "explore basic --within example --quick",
		"run random-faults --lock basic --time-limit 3s",
	} {
		t.Chdir(t.TempDir())
		args := strings.Fields(line + " --quiet")
		invoke(t, args...)
		complete := resultsIn(t)
		whole.execute(interrupted, args, nil, io.Discard, io.Discard)
		now := resultsIn(t)
		for path, content := range complete {
			if now[path] != content {
				t.Errorf("%s: the interrupted command has changed %s", line, path)
			}
		}
		if len(now) == len(complete) {
			t.Errorf("%s: the interrupted command has stored nothing", line)
		}
	}
}

func TestAnInterruptedRunKeepsTheFinishedOne(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	executor, output := wholeDependencies(t).executor, runs.Output{Root: t.TempDir(), Pages: runs.PagesAlways}
	job := archive.Job{Scenario: "calm", Lock: "basic", World: "sim", Seed: 1}
	finished, _ := executor.Play(ctx, job, output)
	cancel()
	if again, _ := executor.Play(ctx, job, output); again.Error == "" || again.History != "" {
		t.Errorf("the interrupted run has the error %q and the history %q", again.Error, again.History)
	}
	if !unchanged(finished) || archive.FinishedHistory(job.Dir(output.Root)) == "" || !isFile(finished.Report) {
		t.Error("the finished run has lost a file")
	}
}
