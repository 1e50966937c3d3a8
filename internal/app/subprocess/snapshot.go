package subprocess

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// snapshot is the content of a directory, parents first.
type snapshot []snapshotEntry

type snapshotEntry struct {
	path string
	mode fs.FileMode
	// content is the target of a symbolic link.
	content []byte
}

const maxSnapshot = 256 << 20

func takeSnapshot(dir string) (s snapshot, err error) {
	var size int64
	err = filepath.Walk(dir, func(path string, info fs.FileInfo, err error) error {
		if err != nil || path == dir || info.Mode().Type() == fs.ModeSocket { // a copy binds its own sockets
			return err
		}
		entry := snapshotEntry{path: path, mode: info.Mode()}
		size += info.Size()
		switch {
		case size > maxSnapshot:
			err = errors.New("its temporary files are too large")
		case entry.mode.IsRegular():
			entry.content, err = os.ReadFile(path)
		case !entry.mode.IsDir():
			var target string
			target, err = os.Readlink(path)
			entry.content = []byte(target)
		}
		s = append(s, entry)
		return err
	})
	return s, err
}

// restore replaces the directory of the snapshot. Without one, it leaves an empty directory.
func (s snapshot) restore(dir string) error {
	err := errors.Join(os.RemoveAll(dir), os.Mkdir(dir, 0o700))
	for _, e := range s {
		switch {
		case err != nil:
			return err
		case e.mode.IsDir():
			err = os.Mkdir(e.path, e.mode.Perm())
		case e.mode.IsRegular():
			err = os.WriteFile(e.path, e.content, e.mode.Perm())
		default:
			err = os.Symlink(string(e.content), e.path)
		}
	}
	return err
}
