package subprocess

import (
	"path/filepath"
	"strings"
	"sync"

	"github.com/holdfast-io/holdfast/internal/app/runner"
)

// startupFiles decides which files a replica's checkpoint may follow. Many servers rewrite a file of settings whenever
// they start. That has no effect on a run unless a handler, the setup or the check uses the file too.
type startupFiles struct {
	mu sync.Mutex
	// skipped has the names of the files that a checkpoint may have skipped, and needed the names of the files that
	// something else has used.
	skipped, needed map[string]bool
}

func newStartupFiles() *startupFiles {
	return &startupFiles{skipped: map[string]bool{}, needed: map[string]bool{}}
}

// skip reports whether a replica need not use a file. A replica that starts late must, because it may meet another.
func (f *startupFiles) skip(c *runner.Client, path string) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	name := filepath.Base(path)
	if c.Late() || strings.HasPrefix(path, c.Dir) || f.needed[name] {
		return false
	}
	f.skipped[name] = true
	return true
}

// need notes a use of a file outside a replica's startup. The run begins again if it may have skipped that file.
func (f *startupFiles) need(c *runner.Client, path string) {
	name := filepath.Base(path)
	f.mu.Lock()
	wasSkipped := f.skipped[name]
	f.needed[name] = true
	delete(f.skipped, name)
	f.mu.Unlock()
	if wasSkipped {
		c.RestartAtOnce()
	}
}
