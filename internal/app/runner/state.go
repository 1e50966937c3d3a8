package runner

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/holdfast-io/holdfast/internal/app/format"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

const (
	// maxItemText is the length above which an item has only a hash of its value.
	maxItemText = 2048
	// maxStateFile is the size of the largest file that is read.
	maxStateFile = 4 << 20
)

// stateReader collects a [trace.State].
type stateReader struct {
	trace.State
	client *Client
}

// recordState records what the workers have left, once they have ended.
func (r *run) recordState() {
	s := &stateReader{client: r.newClient(0, commandNumber)}
	s.readKeys()
	s.readFiles()
	lines := r.printedLines()
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, l := range lines {
		if l.isCall {
			text := s.client.normalizeLocked(l.text)
			call := trace.Item{Kind: trace.CallItem, Text: text, Shown: r.Events[l.event].Shown, Event: l.event}
			s.Items = append(s.Items, call)
		}
	}
	for _, a := range r.Accesses {
		if r.servers != nil && a.Server == "" { // nothing lists the keys of a real server
			s.Unread = appendNew(s.Unread, a.Key.Name)
		}
	}
	s.Unread = append(s.Unread, r.Files...)
	if s.Observed = len(s.Items) <= trace.MaxItems; s.Observed {
		r.State = s.State
	}
}

// add adds a part of an object's contents.
func (s *stateReader) add(kind trace.ItemKind, object, name, content string, expires bool) {
	const maxShown = 100
	if len(s.Items) > trace.MaxItems {
		return
	}
	if len(content) > maxItemText || !utf8.ValidString(content) {
		sum := sha256.Sum256([]byte(content))
		content = fmt.Sprintf("<%x>", sum[:8])
	}
	redact := s.client.run.app.redact
	name, content = s.client.normalize(strings.ToValidUTF8(name, "?")), s.client.normalize(content)
	text := strings.TrimSuffix(name+" = "+content, " = ")
	s.Items = append(s.Items, trace.Item{
		Kind: kind, Object: trace.Escape(object), Text: text, Expires: expires,
		Name: redact(name), Shown: format.Shorten(redact(text), maxShown),
	})
}

// keyHeader begins the description of a key in one database. Its groups are the type, and whether the key expires.
var keyHeader = regexp.MustCompile(`(?m)^\d+ (\w+) (true|false)\n`)

func (s *stateReader) readKeys() {
	for _, m := range s.client.run.models {
		contents, _ := m.Contents()
		for _, key := range slices.Sorted(maps.Keys(contents)) {
			bodies := keyHeader.Split(contents[key], -1)[1:]
			for i, header := range keyHeader.FindAllStringSubmatch(contents[key], -1) {
				s.addKey(key, header[1], strings.TrimSuffix(bodies[i], "\n"), header[2] == "true")
			}
		}
	}
}

// addKey adds a key's value, or each of its elements.
func (s *stateReader) addKey(key, keyType, body string, expires bool) {
	linesPerElement := 1
	switch keyType {
	case "string":
		s.add(trace.KeyItem, key, key, body, expires)
		return
	case "stream":
		s.Unread = append(s.Unread, trace.Escape(key))
		return
	case "hash", "zset":
		linesPerElement = 2
	}
	for element := range slices.Chunk(strings.Split(body, "\n")[1:], linesPerElement) {
		s.add(trace.KeyItem, key, key, strings.Join(element, " = "), expires)
	}
}

// sqliteSidecar matches the files that SQLite keeps beside a database.
var sqliteSidecar = regexp.MustCompile(`-(journal|wal|shm)$`)

func (s *stateReader) readFiles() {
	dir := s.client.run.app.Dir
	if dir == "" {
		return
	}
	_ = filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error { // it returns no error
		name := filepath.Base(path)
		if err == nil && entry.Type().IsRegular() && !sqliteSidecar.MatchString(name) && !s.readFile(path) {
			s.Unread = append(s.Unread, trace.Escape(name))
		}
		return nil
	})
}

// readFile adds a file and its lines, and reports whether it could read them.
func (s *stateReader) readFile(path string) bool {
	if info, err := os.Stat(path); err != nil || info.Size() > maxStateFile {
		return false
	}
	content, err := os.ReadFile(path)
	name := filepath.Base(path)
	switch {
	case err != nil:
		return false
	case bytes.HasPrefix(content, []byte("SQLite format 3\x00")):
		return s.readSQLite(path)
	case !utf8.Valid(content):
		s.add(trace.FileItem, name, name, string(content), false)
		return true
	}
	s.add(trace.FileItem, name, name, "", false)
	for line := range strings.Lines(string(content)) {
		if line = strings.TrimSpace(line); line != "" {
			s.add(trace.FileItem, name, name, line, false)
		}
	}
	return true
}

var sqliteRow = regexp.MustCompile(`(?m)^INSERT INTO "?([^\s"]+)"? VALUES(\(.*\));$`)

// readSQLite needs the command sqlite3, because the small build has no such library. A dump does not name the columns,
// so nothing shows which values are secrets, and none is shown.
func (s *stateReader) readSQLite(path string) bool {
	dump, err := exec.Command("sqlite3", "-batch", "-init", os.DevNull, path, ".dump").Output()
	for _, m := range sqliteRow.FindAllStringSubmatch(string(dump), trace.MaxItems+1) {
		if table := m[1]; !strings.HasPrefix(table, "sqlite_") {
			s.add(trace.RowItem, filepath.Base(path), table, m[2], false)
			added := &s.Items[len(s.Items)-1]
			added.Shown = added.Name
		}
	}
	return err == nil
}
