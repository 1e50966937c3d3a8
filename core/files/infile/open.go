package infile

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
)

// ErrNotRegular means that a path is a directory, a pipe or a device.
var ErrNotRegular = errors.New("is not a regular file")

// Opener is [os.OpenFile], or the method of an [os.Root].
type Opener func(string, int, fs.FileMode) (*os.File, error)

// Open opens a regular file for reading. It rejects other types, because opening a FIFO blocks until
// it has a writer, ignoring signals, and a device may never end. To avoid a race, it opens the file
// without blocking and checks the type afterwards.
func Open(open Opener, path string) (*os.File, error) {
	f, err := open(path, os.O_RDONLY|nonblock, 0)
	if err != nil {
		return nil, err
	}
	info, err := f.Stat()
	if err == nil && !info.Mode().IsRegular() {
		err = notRegular(path, info.Mode())
	}
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return f, nil
}

func notRegular(path string, mode fs.FileMode) error {
	is, do := "a device", "pass a file"
	switch {
	case mode.IsDir():
		is, do = "a directory", "pass a file in it"
	case mode&fs.ModeNamedPipe != 0:
		is, do = "a pipe", "save its output to a file, and pass that"
	}
	return fmt.Errorf("%s %w but %s: %s", path, ErrNotRegular, is, do)
}

// Fits returns an error if f's size alone shows that it has more than limit bytes of text, in any
// encoding. A compressed file can still exceed the limit while it is read.
func Fits(f *os.File, limit int64) error {
	info, err := f.Stat()
	if err == nil && info.Size()/2 > limit { // UTF-16 takes up to twice the bytes of UTF-8
		return TooLarge(limit)
	}
	return err
}

// ReadBytes returns the raw contents of a file of at most limit bytes.
func ReadBytes(open Opener, path string, limit int64) ([]byte, error) {
	f, err := Open(open, path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	b, err := io.ReadAll(io.LimitReader(f, limit+1))
	if err == nil && int64(len(b)) > limit {
		err = fmt.Errorf("%s: %w", path, TooLarge(limit))
	}
	return b, err
}

// ReadFile reads the text of a whole file, as [Document] does.
func ReadFile(open Opener, path string, limit int64) ([]byte, error) {
	f, err := Open(open, path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	err = Fits(f, limit)
	var text []byte
	if err == nil {
		text, err = Document(f, limit)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return text, nil
}
