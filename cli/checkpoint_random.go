package cli

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/core/files/outfile"
	"github.com/holdfast-io/holdfast/internal/archive"
	"github.com/holdfast-io/holdfast/internal/lock/gate"
)

// progressFile has the progress of random tests.
const progressFile = "progress.json"

// randomCheckpoint is like [checkpoint], for random tests. They have too many runs for a record of each.
type randomCheckpoint struct {
	checkpointDir
	// progress is that of the interrupted command, or nil.
	progress *gate.Progress
	failed   error
}

// resumeRandom opens the checkpoint of the jobs that have random faults. It returns nil if they cannot be resumed.
func resumeRandom(io streams, g gate.Gate, id judge.Suite, jobs []gate.Job) (*randomCheckpoint, error) {
	root := g.Runner.Root
	random := storeJobs(slices.DeleteFunc(slices.Clone(jobs), func(j gate.Job) bool { return !j.IsRandom() }))
	if len(random) == 0 || !canResume(root, random) {
		return nil, nil //nolint:nilnil // a nil checkpoint is valid
	}
	// The progress refers to jobs by their positions in the suite.
	dir, err := lockCheckpointDir(root, random, fmt.Sprintf("-%.8s%s-%d-%d", id.Fingerprint, g.Mode, g.Shard.I, g.Shard.Of))
	if errors.Is(err, archive.ErrLocked) {
		return nil, fmt.Errorf("the same command is already running in %s\nTry: wait for it, or choose another --out", root)
	}
	u := &randomCheckpoint{checkpointDir: dir}
	if err == nil {
		err = u.read()
	}
	if err != nil {
		return nil, fmt.Errorf("record the completed runs: %w", err)
	}
	u.announce(io, u.done(), randomRuns(jobs))
	return u, nil
}

// read loads the progress, unless another command has changed one of the runs that it has kept.
func (u *randomCheckpoint) read() error {
	path := filepath.Join(u.dir, progressFile)
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	var progress gate.Progress
	if err == nil {
		err = json.Unmarshal(text, &progress)
	}
	if err != nil {
		return fmt.Errorf("%s: %w\nTry: delete it to start over", path, err)
	}
	isChanged := func(e *gate.Example) bool { return e.Run.History != "" && !e.HasFailed() && !unchanged(e.Run) }
	if !slices.ContainsFunc(progress.Examples, isChanged) {
		u.progress = &progress
	}
	return nil
}

// done returns the number of runs that the interrupted command has completed.
func (u *randomCheckpoint) done() int {
	if u == nil || u.progress == nil {
		return 0
	}
	return u.progress.Done()
}

func (u *randomCheckpoint) save(progress *gate.Progress) {
	text, err := json.Marshal(progress)
	if err == nil {
		err = outfile.Write(filepath.Join(u.dir, progressFile), text)
	}
	u.failed = err
}

// end closes the checkpoint. It deletes it if every run has a result.
func (u *randomCheckpoint) end(result *judge.Report) error {
	if u == nil {
		return nil
	}
	isUnfinished := func(c judge.Case) bool { return c.Totals != nil && c.Totals.Missing+c.Totals.Failed > 0 }
	return u.close(!slices.ContainsFunc(result.Cases, isUnfinished), u.failed)
}
