package dbcache

import (
	"archive/zip"
	"compress/flate"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"

	"github.com/holdfast-io/holdfast/internal/system/child"
)

// The names in an entry.
const manifestName, dataName = "manifest.json", "data"

func readManifest(archive fs.FS, details any) (*manifest, error) {
	text, err := fs.ReadFile(archive, manifestName)
	if err != nil {
		return nil, err
	}
	kept := &manifest{Details: details}
	return kept, json.Unmarshal(text, kept)
}

// write adds an entry to the cache.
func (c *Cache) write(m *Migration, kept *manifest, dir string) error {
	unfinished, err := child.TempDir(c.dir)
	if err != nil {
		return err
	}
	defer os.RemoveAll(unfinished)
	name := m.project() + rand.Text() + ".zip"
	file, err := os.OpenFile(filepath.Join(unfinished, name), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	w := newEntryWriter(file, m, c.maxBytes)
	if err := errors.Join(w.addAll(kept, dir), w.Close(), file.Close()); err != nil {
		return err
	}
	return os.Rename(file.Name(), filepath.Join(c.dir, name))
}

var errSecret = errors.New("it contains a secret of your environment or your commands. " +
	"Give the test a plain word instead, or let the command read its test token from a file")

// entryWriter writes the files of an entry, as long as they have no secret and there is room.
type entryWriter struct {
	*zip.Writer
	migration *Migration
	room      int64
}

func newEntryWriter(file io.Writer, m *Migration, room int64) *entryWriter {
	w := &entryWriter{zip.NewWriter(file), m, room}
	// One compressor serves all files, because allocating it takes longer than compressing most of them.
	compressor, _ := flate.NewWriter(nil, flate.BestSpeed) // the level is valid
	w.RegisterCompressor(zip.Deflate, func(to io.Writer) (io.WriteCloser, error) {
		compressor.Reset(to)
		return compressor, nil
	})
	return w
}

func (w *entryWriter) addAll(kept *manifest, dir string) error {
	text, err := json.Marshal(kept)
	if err != nil {
		return err
	}
	if err := w.add(manifestName, text); err != nil {
		return err
	}
	data := os.DirFS(dir)
	return fs.WalkDir(data, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir():
			return w.add(path.Join(dataName, name)+"/", nil)
		case !entry.Type().IsRegular():
			return fmt.Errorf("its %s is not a regular file", name)
		}
		content, err := fs.ReadFile(data, name)
		if err != nil {
			return err
		}
		return w.add(path.Join(dataName, name), content)
	})
}

func (w *entryWriter) add(name string, content []byte) error {
	w.room -= int64(len(content))
	switch {
	case w.room < 0:
		return errors.New("it is larger than the cache")
	case w.migration.Secrets.OccursIn(content):
		return errSecret
	}
	to, err := w.Create(name)
	if err == nil {
		_, err = to.Write(content)
	}
	return err
}
