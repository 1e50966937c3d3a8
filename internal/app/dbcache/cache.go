// Package dbcache keeps the data directory that a migration has left, until an input of the migration changes. It
// does not know which server the data is for.
//
// An entry is one zip file with the data and a manifest of the inputs. It gets its name when it is complete and never
// changes, so searches share the cache without locks, and a checksum reveals any damage.
//
// The inputs of a migration are these:
//
//   - The content of each file that it has opened, examined, executed or written, except for a .log that it has
//     written. The times of files are not compared, because every checkout has other times.
//   - The entries of each directory that it has listed.
//   - Its command, its environment variables, the seed, the stubs, and the options for servers. An entry has only
//     salted hashes of the command and the environment.
//   - The versions of holdfast, of the server and of its extensions.
//
// The inputs are not known if the test has --real, or if the migration uses "go run", removes LD_PRELOAD, changes a
// file after reading it, or lets the server read a file. A database is not kept if the migration has failed, or if an
// input has changed while it ran.
package dbcache

import (
	"archive/zip"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/internal/system/child"
)

// Variable is the environment variable that moves the cache, or turns it off.
const Variable = "HOLDFAST_DATABASE_CACHE"

// Cache is a private directory of entries.
type Cache struct {
	dir string
	// The least recently used entries are removed beyond these limits.
	maxEntries int
	maxBytes   int64
}

// Open returns the user's cache, or nil if it is turned off.
func Open() (*Cache, error) {
	parent := os.Getenv(Variable)
	if strings.EqualFold(parent, "off") {
		return nil, nil
	}
	if parent == "" {
		home, err := os.UserCacheDir()
		if err != nil {
			return nil, fmt.Errorf("%w. Set %s to a directory", err, Variable)
		}
		parent = filepath.Join(home, "holdfast")
	}
	dir := filepath.Join(parent, "databases")
	// A CI service may have restored the directory with other permissions.
	if err := cmp.Or(os.MkdirAll(dir, 0o700), os.Chmod(dir, 0o700)); err != nil {
		return nil, fmt.Errorf("%w. Set %s to a directory of your own", err, Variable)
	}
	return &Cache{dir: dir, maxEntries: 32, maxBytes: 2 << 30}, nil
}

// Load extracts the data of an entry that is valid for a migration into a new directory, and decodes its details.
// Without such an entry, change is what has invalidated the closest one, or "" if the project has none.
func (c *Cache) Load(m *Migration, dir string, details any) (isFound bool, change string) {
	var closest difference
	for _, entry := range c.entries() {
		if !strings.HasPrefix(entry.Name(), m.project()) {
			continue
		}
		path := filepath.Join(c.dir, entry.Name())
		d, err := load(path, m, dir, details)
		switch {
		case err != nil:
			_ = os.RemoveAll(dir) // the migration does not use it
			if errors.Is(err, zip.ErrFormat) || errors.Is(err, zip.ErrChecksum) {
				_ = os.Remove(path) // another search may have done so
			}
			d = difference{text: fmt.Sprintf("the kept database cannot be read (%v)", err)}
		case d.text == "":
			_ = os.Chtimes(path, time.Now(), time.Now()) // it only postpones the eviction
			return true, ""
		}
		if closest.text == "" || d.matched > closest.matched {
			closest = d
		}
	}
	return false, closest.text
}

func load(path string, m *Migration, dir string, details any) (difference, error) {
	archive, err := zip.OpenReader(path)
	if err != nil {
		return difference{}, err
	}
	defer archive.Close()
	kept, err := readManifest(archive, details)
	if err != nil {
		return difference{}, err
	}
	if d := m.compare(kept); d.text != "" {
		return d, nil
	}
	data, err := fs.Sub(archive, dataName)
	if err != nil {
		return difference{}, err
	}
	return difference{}, os.CopyFS(dir, data)
}

// Store keeps the data in a directory as the result of a migration that has succeeded, with details that can be
// encoded as JSON. The error explains why it does not.
func (c *Cache) Store(m *Migration, u *Usage, dir string, details any) error {
	if u.SendsSecret {
		return errSecret
	}
	kept, err := m.newManifest(u)
	if err != nil {
		return err
	}
	kept.Details = details
	defer c.evict()
	return c.write(m, kept, dir)
}

// entryName matches only generated names: a project's hash and a random text. The user may keep other files in the
// cache's directory.
var entryName = regexp.MustCompile(`^[0-9a-f]{16}-[A-Z2-7]{26,}\.zip$`)

// entries returns the most recently used entry first.
func (c *Cache) entries() (entries []fs.FileInfo) {
	all, _ := os.ReadDir(c.dir) // a cache that cannot be read is empty
	for _, entry := range all {
		if info, err := entry.Info(); err == nil && entryName.MatchString(entry.Name()) {
			entries = append(entries, info)
		}
	}
	slices.SortFunc(entries, func(a, b fs.FileInfo) int { return b.ModTime().Compare(a.ModTime()) })
	return entries
}

// evict removes what exceeds the limits, and the unfinished entries that a power loss has left. A search that has
// opened an entry can still read it.
func (c *Cache) evict() {
	var size int64
	for i, entry := range c.entries() {
		size += entry.Size()
		if i >= c.maxEntries || size > c.maxBytes {
			_ = os.Remove(filepath.Join(c.dir, entry.Name())) // another search may have done so
		}
	}
	all, _ := os.ReadDir(c.dir) // the next eviction tries again
	for _, entry := range all {
		info, err := entry.Info()
		isUnfinished := err == nil && entry.IsDir() && child.IsTempName(entry.Name())
		if isUnfinished && time.Since(info.ModTime()) > time.Hour {
			removeUnfinished(filepath.Join(c.dir, entry.Name()))
		}
	}
}

// removeUnfinished removes the entry in a temporary directory, and the directory unless it has other files. After an
// error, the next eviction tries again.
func removeUnfinished(dir string) {
	files, _ := os.ReadDir(dir)
	for _, file := range files {
		if entryName.MatchString(file.Name()) {
			_ = os.Remove(filepath.Join(dir, file.Name()))
		}
	}
	_ = os.Remove(dir)
}
