// Package outfile writes the files that a user names: results, pages, pictures,
// baselines, and what a run leaves in its folder. A regular file is replaced
// whole or not at all, and nothing else is touched: what the user has beside it
// is never ours to remove.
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

// Mode of a file that was not there before, less the process's umask.
const Mode fs.FileMode = 0o644

// Errors of a target wrap one of these or the system's own.
var (
	// ErrFolder: the target is a folder.
	ErrFolder = errors.New("is a directory")
	// ErrLinks: the target is a chain of links without an end.
	ErrLinks = errors.New("too many levels of symbolic links")
)

// Write puts b into the file at path.
//
//   - A regular file, or one that is not there, is written beside its place
//     under a name that nobody else has, and renamed: a reader sees the old file
//     or the new one. Many may write to one path at once; the last one wins. An
//     old file's permissions stay.
//   - A link is followed and stays; what it leads to is replaced.
//   - A device, a FIFO, or a descriptor of this process such as /dev/stdout is
//     written to as it is.
//
// The errors are a [*fs.PathError] with the path as it was given.
func Write(path string, b []byte) error {
	t, err := find(path)
	if err == nil {
		err = t.write(b)
	}
	return named("write", path, err)
}

// Check says whether Write could write to path, without changing it: for what
// takes long, and would know only at its end.
func Check(path string) error {
	t, err := find(path)
	if err == nil {
		err = t.check()
	}
	return named("write", path, err)
}

// Remove takes away the regular file that Write would replace, behind links too.
// Where there is none it does nothing.
func Remove(path string) error {
	t, err := find(path)
	switch {
	case errors.Is(err, fs.ErrNotExist), errors.Is(err, ErrFolder), errors.Is(err, syscall.ENOTDIR):
		return nil
	case err == nil && t.descriptor < 0 && !t.direct:
		if err = os.Remove(t.path); errors.Is(err, fs.ErrNotExist) {
			err = nil // somebody else was quicker
		}
	}
	return named("remove", path, err)
}

// named puts an error under the name that the user gave: a temporary one tells
// nothing.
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

// target is where a path leads.
type target struct {
	path string
	// descriptor of this process, or -1.
	descriptor int
	// as it is: a device or a FIFO.
	direct bool
	// mode that an old file keeps, or zero.
	mode fs.FileMode
}

// mostLinks is how many links one path may lead through: the kernel's own bound.
const mostLinks = 40

// find follows links to where the bytes will be.
func find(path string) (target, error) {
	t := target{path: path, descriptor: -1}
	for range mostLinks {
		// Links in the folders first: ".." behind a link is not what it seems.
		folder, name := filepath.Split(t.path)
		if name == "" || name == "." || name == ".." {
			return t, ErrFolder
		}
		folder, err := filepath.EvalSymlinks(cmp.Or(folder, "."))
		if err != nil {
			return t, err
		}
		t.path = filepath.Join(folder, name)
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
			next = folder + string(filepath.Separator) + next
		}
		t.path = next
	}
	return t, ErrLinks
}

// ownDescriptor reads /proc/PID/fd/N of this process, to which /dev/stdout and
// /dev/fd/N lead. Such a link shows where the descriptor leads, and to open that
// is something else: a file that the shell has opened for us would be replaced
// or cut under its writer, and a pipe or a socket cannot be opened at all.
func ownDescriptor(path string) (int, bool) {
	for _, folder := range []string{fmt.Sprintf("/proc/%d/fd/", os.Getpid()), "/dev/fd/"} {
		if rest, ok := strings.CutPrefix(path, folder); ok {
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
	f, err := t.beside()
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

// tries of a name that nobody has: of 64 random bits the first is free.
const tries = 100

// beside makes the file that will be renamed, in the same folder: elsewhere it
// could be another disk. [os.CreateTemp] would make it with a mode that is the
// user's alone, and the umask cannot be asked for.
func (t target) beside() (*os.File, error) {
	var err error
	for range tries {
		name := fmt.Sprintf(".%s.%016x%s", short(filepath.Base(t.path)), rand.Uint64(), ending)
		var f *os.File
		f, err = os.OpenFile(filepath.Join(filepath.Dir(t.path), name), os.O_WRONLY|os.O_CREATE|os.O_EXCL, Mode)
		if !errors.Is(err, fs.ErrExist) {
			return f, err
		}
	}
	return nil, err
}

// ending of a file that is not whole yet.
const ending = ".tmp"

// short leaves room for what is added: a file's name has 255 bytes at most.
func short(name string) string { return name[:min(len(name), 200)] }

// Unfinished are the files in a folder that killed writers of a file with a
// name have left behind. Only who has the folder to itself may remove them.
func Unfinished(folder, name string) ([]string, error) {
	entries, err := os.ReadDir(folder)
	if err != nil {
		return nil, err
	}
	var out []string
	for _, e := range entries {
		rest, ours := strings.CutPrefix(e.Name(), "."+short(name)+".")
		random, ends := strings.CutSuffix(rest, ending)
		if _, err := strconv.ParseUint(random, 16, 64); ours && ends && err == nil && len(random) == 16 && e.Type().IsRegular() {
			out = append(out, filepath.Join(folder, e.Name()))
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
	case t.direct: // to open a FIFO would wait for its reader
		return mayWrite(t.path)
	}
	f, err := t.beside()
	if err != nil {
		return err
	}
	return errors.Join(f.Close(), os.Remove(f.Name()))
}
