package cli

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/holdfast-io/holdfast/campaign/runs"
	"github.com/holdfast-io/holdfast/internal/files/outfile"
	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/store"
)

// intoFile writes what a flag names, whole or not at all; see package outfile.
func intoFile(flag, path string, write func(io.Writer) error) error {
	var b bytes.Buffer
	if err := write(&b); err != nil {
		return err
	}
	if err := outfile.Write(path, b.Bytes()); err != nil {
		return fmt.Errorf("%s: %w", flag, err)
	}
	return nil
}

// writable says before a long work whether its result can be written where a
// flag says. An empty path is a flag that was not given.
func writable(flag, path string) error {
	if path == "" {
		return nil
	}
	if err := outfile.Check(path); err != nil {
		return fmt.Errorf("%s: %w", flag, err)
	}
	return nil
}

// writableIn is writable, and makes the folder of the file first.
func writableIn(flag, path string) error {
	if path == "" {
		return nil
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return fmt.Errorf("%s: create the directory for %s: %w", flag, path, err)
	}
	return writable(flag, path)
}

// apart refuses a result in the place of a file that the command reads.
func apart(cmd *cobra.Command, flag, path string, read ...string) error {
	if !isAmong(path, read) {
		return nil
	}
	return usage(cmd.CommandPath()+" --help", "%s %s is also an input of %s: choose a different file", flag, path, cmd.CommandPath())
}

// isAmong says whether a file is one of some, by whatever name.
func isAmong(path string, files []string) bool {
	return slices.ContainsFunc(files, func(f string) bool { return sameFile(f, path) })
}

func sameFile(a, b string) bool {
	x, err := os.Stat(a)
	y, failed := os.Stat(b)
	return err == nil && failed == nil && os.SameFile(x, y)
}

// runFiles are the files of a stored run, by its folder or one of them.
func runFiles(path string) []string {
	if isFile(path) {
		path = filepath.Dir(path)
	}
	return []string{filepath.Join(path, store.RunFile), filepath.Join(path, store.HistoryFile), filepath.Join(path, store.VerdictFile)}
}

// folderFor makes a folder for many files, and says whether one can write there.
func folderFor(flag, dir string) error {
	if dir == "" {
		return nil
	}
	if err := store.CheckRoot(dir); err != nil {
		return fmt.Errorf("%s %s: %w", flag, dir, err)
	}
	return nil
}

// scratchReady says before the first run whether real servers can have a folder.
func scratchReady() error {
	dir, err := os.MkdirTemp("", "holdfast-")
	if err != nil {
		return fmt.Errorf("create a temporary directory: %w\nTry: set TMPDIR to a writable directory", err)
	}
	return os.Remove(dir)
}

// finished is the end of a verb whose result has been written, or not. A finding is
// graver than a result that could not be written: a script that knows the
// finding's exit code must not take it for an accident.
func finished(io streams, written error, code int) error {
	if written == nil {
		return exitError(code)
	}
	if code == reports.ExitViolation {
		fmt.Fprintln(io.err, "holdfast:", withStep(written))
		return exitError(code)
	}
	return written
}

// withStep is the text of an error with what to do next, where the error does
// not say it and the system's reason does.
func withStep(err error) string {
	text := err.Error()
	if step := stepAfter(err); step != "" && !strings.Contains(text, "\nTry: ") {
		text += "\nTry: " + step
	}
	return text
}

// stepAfter knows what to do about a file that cannot be written.
func stepAfter(err error) string {
	var at *fs.PathError
	switch {
	case errors.Is(err, syscall.ENOSPC), errors.Is(err, syscall.EDQUOT):
		return "free some disk space, or write to another disk"
	case !errors.As(err, &at) || at.Op == "stat" || at.Op == "read":
		return ""
	case errors.Is(err, outfile.ErrFolder), errors.Is(err, syscall.EISDIR):
		return "name a file, such as " + runs.Quote(filepath.Join(at.Path, "result"))
	case errors.Is(err, syscall.ENOTDIR), errors.Is(err, syscall.EEXIST):
		return "choose another path: " + at.Path + " or one of its parents is a file, not a directory"
	case at.Op != "write" && at.Op != "mkdir": // opened to be read
		return ""
	case errors.Is(err, fs.ErrNotExist):
		return "mkdir -p " + runs.Quote(filepath.Dir(at.Path))
	case errors.Is(err, fs.ErrPermission), errors.Is(err, syscall.EROFS):
		return "choose a writable location"
	}
	return ""
}
