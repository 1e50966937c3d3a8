package cli

import (
	"io"
	"os"
	"slices"

	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/core/files/outfile"
	"github.com/holdfast-io/holdfast/internal/lock/gate"
	"github.com/holdfast-io/holdfast/reports"
)

// inCheckout returns a copy of a result whose files are relative to the repository's root, and
// whose defects point to the lock's source if that is known.
func inCheckout(g *judge.Report) *judge.Report {
	dir, err := os.Getwd()
	if err != nil {
		return g
	}
	moved := *g
	moved.Cases, moved.Defects = slices.Clone(g.Cases), slices.Clone(g.Defects)
	files := []*string{&moved.Suite.File}
	if g.Baseline != nil {
		moved.Baseline = new(*g.Baseline)
		files = append(files, &moved.Baseline.File)
	}
	for i := range moved.Cases {
		c := &moved.Cases[i]
		files = append(files, &c.File, &c.LockFile, &c.Added.File)
	}
	for _, file := range files {
		*file, _ = outfile.WorkspacePath(dir, *file)
	}
	for i, d := range moved.Defects {
		moved.Defects[i].Source = outfile.WorkspaceSource(dir, d.Violation.Where().Calls)
	}
	return &moved
}

// projectFiles stand for a project whose defect has no file of its own.
var projectFiles = []string{gate.FileName, "go.mod", "pyproject.toml", "package.json", "pom.xml"}

// writeCodeQuality writes the report for GitLab, in which every path exists.
func writeCodeQuality(path string, g *judge.Report) error {
	fallback := "."
	if i := slices.IndexFunc(projectFiles, isFile); i >= 0 {
		fallback = projectFiles[i]
	}
	if dir, err := os.Getwd(); err == nil {
		fallback, _ = outfile.WorkspacePath(dir, fallback)
	}
	write := func(w io.Writer) error { return reports.NewGate(inCheckout(g)).CodeQuality(w, fallback) }
	return intoFile("--code-quality", path, write)
}
