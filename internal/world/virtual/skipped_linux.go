package virtual

import (
	"crypto/sha256"
	"errors"
	"io/fs"
	"maps"
	"os"
	"slices"
)

// Many servers rewrite a file of settings whenever they start. A replay uses no file, so a checkpoint may follow only
// files that the startup has left as it found them, and serves only runs in which they have that content.

// skippedFiles has the content of each such file, by its path. The digest of an absent file is zero.
type skippedFiles map[string]digest

const maxSkippedFiles, maxSkippedSize = 1000, 1 << 20

// add notes a file before its first use, and reports whether a replay can do without it.
func (s skippedFiles) add(path string) bool {
	if _, isKnown := s[path]; isKnown {
		return true
	}
	content, ok := contentOf(path)
	if !ok || len(s) == maxSkippedFiles {
		return false
	}
	s[path] = content
	return true
}

// changed returns a file that has another content now, or "".
func (s skippedFiles) changed() string {
	for _, path := range slices.Sorted(maps.Keys(s)) {
		if content, ok := contentOf(path); !ok || content != s[path] {
			return path
		}
	}
	return ""
}

// fit reports whether a run may skip all of the files.
func (s skippedFiles) fit(maySkip func(path string) bool) bool {
	for path := range s {
		if !maySkip(path) {
			return false
		}
	}
	return s.changed() == ""
}

func contentOf(path string) (_ digest, ok bool) {
	info, err := os.Stat(path)
	if err != nil {
		return digest{}, errors.Is(err, fs.ErrNotExist)
	}
	if !info.Mode().IsRegular() || info.Size() > maxSkippedSize {
		return digest{}, false
	}
	data, err := os.ReadFile(path)
	return sha256.Sum256(data), err == nil
}
