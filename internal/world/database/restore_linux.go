package database

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"
)

// unchanged is the modification time of each file that still equals the template's file. Any write replaces it.
var unchanged = time.Unix(1, 0)

// mirror keeps a directory equal to a template.
type mirror struct {
	template *Template
	// entries caches the listings of the template's directories, which never change.
	entries map[string][]fs.DirEntry
}

// restore makes the directory to equal to the template's directory from. It copies only what has changed.
func (m *mirror) restore(from, to string) error {
	wanted, err := m.list(from)
	if err != nil {
		return err
	}
	present, err := m.listOrCreate(to)
	if err != nil {
		return err
	}
	for _, entry := range wanted {
		source, target := filepath.Join(from, entry.Name()), filepath.Join(to, entry.Name())
		delete(present, entry.Name())
		if entry.IsDir() {
			err = m.restore(source, target)
		} else if !isUnchanged(target) {
			err = m.copy(source, target)
		}
		if err != nil {
			return err
		}
	}
	for name := range present {
		err = errors.Join(err, os.RemoveAll(filepath.Join(to, name)))
	}
	return err
}

func (m *mirror) list(dir string) (entries []fs.DirEntry, err error) {
	if _, ok := m.entries[dir]; !ok {
		if entries, err = os.ReadDir(dir); err != nil {
			return nil, err
		}
		m.entries[dir] = entries
	}
	return m.entries[dir], nil
}

func (m *mirror) listOrCreate(dir string) (map[string]bool, error) {
	f, err := os.Open(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, errors.Join(os.Mkdir(dir, 0o700), m.template.chown(dir))
	}
	if err != nil {
		return nil, err
	}
	defer f.Close()
	names, err := f.Readdirnames(-1)
	present := make(map[string]bool, len(names))
	for _, name := range names {
		present[name] = true
	}
	return present, err
}

func isUnchanged(path string) bool {
	info, err := os.Lstat(path)
	return err == nil && info.ModTime().Equal(unchanged)
}

func (m *mirror) copy(from, to string) error {
	source, err := os.Open(from)
	if err != nil {
		return err
	}
	defer source.Close()
	// A new file is cheaper than a truncated one, which ext4 writes to the disk when it is closed.
	if err := os.RemoveAll(to); err != nil {
		return err
	}
	target, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(target, source)
	return errors.Join(err, target.Close(), m.template.chown(to), os.Chtimes(to, unchanged, unchanged))
}
