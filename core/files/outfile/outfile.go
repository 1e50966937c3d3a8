// Package outfile writes output files: results, reports, plots, baselines and the files of a run. It
// replaces regular files atomically and never touches other files in their directory.
package outfile

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
)

// Mode is the permissions of a new file, before the umask.
const Mode fs.FileMode = 0o644

// Errors wrap one of these or a system error.
var (
	// ErrFolder means that the target is a directory.
	ErrFolder = errors.New("is a directory")
	// ErrLinks means that the target is a loop, or too long a chain, of symbolic links.
	ErrLinks = errors.New("too many levels of symbolic links")
)

// Write writes b to the file at path.
//
//   - A regular or missing file is written under a unique temporary name and renamed, so readers see
//     either the old or the new file. Of concurrent writers the last one wins. An existing file's
//     permissions are kept.
//   - A symbolic link is kept, and its target is replaced.
//   - A device, a FIFO, or a descriptor of this process such as /dev/stdout is written directly.
//
// Errors are of type [*fs.PathError], with the path as given.
func Write(path string, b []byte) error {
	t, err := find(path)
	if err == nil {
		err = t.write(b)
	}
	return named("write", path, err)
}

// WriteWithDir is like [Write], but first creates the file's directory.
func WriteWithDir(path string, b []byte) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	return Write(path, b)
}

// Check returns an error if [Write] could not write to path. It leaves the file unchanged, and lets a
// long operation fail early.
func Check(path string) error {
	t, err := find(path)
	if err == nil {
		err = t.check()
	}
	return named("write", path, err)
}

// Remove removes the regular file that [Write] would replace, if there is one. It follows links.
func Remove(path string) error {
	t, err := find(path)
	switch {
	case errors.Is(err, fs.ErrNotExist), errors.Is(err, ErrFolder), errors.Is(err, syscall.ENOTDIR):
		return nil
	case err == nil && t.descriptor < 0 && !t.direct:
		if err = os.Remove(t.path); errors.Is(err, fs.ErrNotExist) {
			err = nil // removed concurrently
		}
	}
	return named("remove", path, err)
}

// named rewrites an error to use the user's path instead of a temporary one.
func named(op, path string, err error) error {
	if err == nil {
		return nil
	}
	var inner *fs.PathError
	var link *os.LinkError
	switch {
	case errors.As(err, &inner):
		err = inner.Err
	case errors.As(err, &link):
		err = link.Err
	}
	return &fs.PathError{Op: op, Path: path, Err: err}
}

// target is a resolved path.
type target struct {
	path string
	// descriptor of this process, or -1.
	descriptor int
	// direct is set for a device or a FIFO.
	direct bool
	// mode is the permissions of an existing file, or zero.
	mode fs.FileMode
}

// maxSymlinks is the kernel's limit on the links in one path.
const maxSymlinks = 40

// find resolves the symbolic links in path.
func find(path string) (target, error) {
	t := target{path: path, descriptor: -1}
	for range maxSymlinks {
		// Resolve the directory first, because ".." after a link cannot be removed lexically.
		dir, name := filepath.Split(t.path)
		if name == "" || name == "." || name == ".." {
			return t, ErrFolder
		}
		dir, err := filepath.EvalSymlinks(cmp.Or(dir, "."))
		if err != nil {
			return t, err
		}
		t.path = filepath.Join(dir, name)
		if n, ok := ownDescriptor(t.path); ok {
			t.descriptor = n
			return t, nil
		}
		info, err := os.Lstat(t.path)
		switch {
		case errors.Is(err, fs.ErrNotExist):
			return t, nil
		case err != nil:
			return t, err
		case info.IsDir():
			return t, ErrFolder
		case info.Mode().IsRegular():
			t.mode = info.Mode().Perm()
			return t, nil
		case info.Mode()&fs.ModeSymlink == 0:
			t.direct = true
			return t, nil
		}
		next, err := os.Readlink(t.path)
		if err != nil {
			return t, err
		}
		if !filepath.IsAbs(next) {
			next = dir + string(filepath.Separator) + next
		}
		t.path = next
	}
	return t, ErrLinks
}

// ownDescriptor parses /proc/PID/fd/N of this process, which /dev/stdout and /dev/fd/N resolve to.
// Such a link must not be followed: a file that the shell opened for this process would be replaced
// or truncated under its writer, and a pipe or socket cannot be reopened at all.
func ownDescriptor(path string) (int, bool) {
	for _, dir := range []string{fmt.Sprintf("/proc/%d/fd/", os.Getpid()), "/dev/fd/"} {
		if rest, ok := strings.CutPrefix(path, dir); ok {
			n, err := strconv.Atoi(rest)
			return n, err == nil
		}
	}
	return 0, false
}

func (t target) write(b []byte) error {
	switch {
	case t.descriptor >= 0:
		f, err := duplicate(t.descriptor, t.path)
		if err != nil {
			return err
		}
		return put(f, b)
	case t.direct:
		f, err := os.OpenFile(t.path, os.O_WRONLY, 0)
		if err != nil {
			return err
		}
		return put(f, b)
	}
	f, err := t.createTemp()
	if err != nil {
		return err
	}
	err = put(f, b)
	if err == nil && t.mode != 0 {
		err = os.Chmod(f.Name(), t.mode)
	}
	if err == nil {
		err = os.Rename(f.Name(), t.path)
	}
	if err != nil {
		return errors.Join(err, os.Remove(f.Name()))
	}
	return nil
}

func put(f *os.File, b []byte) error {
	_, err := f.Write(b)
	return errors.Join(err, f.Close())
}

// maxTempAttempts bounds the search for an unused name. With 64 random bits, the first one almost
// always is.
const maxTempAttempts = 100

// createTemp creates the temporary file in the target's directory, so that the rename stays on one
// file system. It avoids [os.CreateTemp], which uses mode 0600 instead of applying the umask.
func (t target) createTemp() (*os.File, error) {
	var err error
	for range maxTempAttempts {
		name := fmt.Sprintf(".%s.%016x%s", short(filepath.Base(t.path)), rand.Uint64(), tempSuffix)
		var f *os.File
		f, err = os.OpenFile(filepath.Join(filepath.Dir(t.path), name), os.O_WRONLY|os.O_CREATE|os.O_EXCL, Mode)
		if !errors.Is(err, fs.ErrExist) {
			return f, err
		}
	}
	return nil, err
}

// tempSuffix ends the name of an incomplete file.
const tempSuffix = ".tmp"

// short truncates a name so that its temporary form fits the limit of 255 bytes.
func short(name string) string { return name[:min(len(name), 200)] }

// Unfinished returns the temporary files that killed writers of name left in dir. Removing them is
// safe only with exclusive use of the directory.
func Unfinished(dir, name string) ([]string, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	var out []string
	for _, e := range entries {
		rest, ours := strings.CutPrefix(e.Name(), "."+short(name)+".")
		random, ends := strings.CutSuffix(rest, tempSuffix)
		if _, err := strconv.ParseUint(random, 16, 64); ours && ends && err == nil && len(random) == 16 && e.Type().IsRegular() {
			out = append(out, filepath.Join(dir, e.Name()))
		}
	}
	return out, nil
}

func (t target) check() error {
	switch {
	case t.descriptor >= 0:
		f, err := duplicate(t.descriptor, t.path)
		if err != nil {
			return err
		}
		return f.Close()
	case t.direct: // opening a FIFO would block until it has a reader
		return mayWrite(t.path)
	}
	f, err := t.createTemp()
	if err != nil {
		return err
	}
	return errors.Join(f.Close(), os.Remove(f.Name()))
}
