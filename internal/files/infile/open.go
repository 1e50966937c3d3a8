package infile

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
)

// ErrNotRegular is wrapped by the error of a folder, a pipe or a device where a file
// belongs.
var ErrNotRegular = errors.New("is not a regular file")

// Opener is [os.OpenFile], or the method of an [os.Root].
type Opener func(string, int, fs.FileMode) (*os.File, error)

// Open opens a file to read. It refuses what is not a regular file: to open a pipe
// waits for somebody who writes to it, deaf to signals, and a device may never end.
// It is opened without waiting and looked at then, since what was looked at before
// may be another file by now.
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

// Fits refuses a file at once that has more than most bytes of text, however it is
// encoded. One that is packed shows it when it is read.
func Fits(f *os.File, most int64) error {
	info, err := f.Stat()
	if err == nil && info.Size()/2 > most { // UTF-16 has up to two bytes for one of UTF-8
		return TooLarge(most)
	}
	return err
}

// ReadBytes reads the whole of a file as it is, if it has no more than most bytes.
func ReadBytes(open Opener, path string, most int64) ([]byte, error) {
	f, err := Open(open, path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	b, err := io.ReadAll(io.LimitReader(f, most+1))
	if err == nil && int64(len(b)) > most {
		err = fmt.Errorf("%s: %w", path, TooLarge(most))
	}
	return b, err
}

// ReadFile reads the text of a whole file, as [Document] does.
func ReadFile(open Opener, path string, most int64) ([]byte, error) {
	f, err := Open(open, path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	err = Fits(f, most)
	var text []byte
	if err == nil {
		text, err = Document(f, most)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return text, nil
}
