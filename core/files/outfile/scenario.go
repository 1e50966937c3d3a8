package outfile

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// Users edit the scenarios that holdfast saves. So each ends with a checksum of its name and its text, and holdfast
// replaces or removes only a file whose checksum still fits.

const checksumPrefix = "# holdfast replaces this file unless you edit or rename it. Checksum: "

// maxScenarioBytes is more than any scenario that holdfast writes.
const maxScenarioBytes = 16 << 20

func withChecksum(path string, text []byte) []byte {
	sum := sha256.Sum256(fmt.Appendf(nil, "%s\n%s", filepath.Base(path), text))
	return fmt.Appendf(nil, "%s%s%x\n", text, checksumPrefix, sum[:6])
}

// HasChecksum reports whether text comes from [WriteScenario]. It may have been edited since.
func HasChecksum(text []byte) bool { return bytes.Contains(text, []byte(checksumPrefix)) }

// readScenario returns the content of a file that may be one of [WriteScenario], or nil.
func readScenario(path string) []byte {
	if info, err := os.Lstat(path); err != nil || !info.Mode().IsRegular() || info.Size() > maxScenarioBytes {
		return nil
	}
	content, _ := os.ReadFile(path) // a part of the file has no valid checksum
	return content
}

// IsUnedited reports whether path is a file of [WriteScenario] as it was written.
func IsUnedited(path string) bool {
	content := readScenario(path)
	end := bytes.LastIndex(content, []byte(checksumPrefix))
	return end >= 0 && bytes.Equal(content, withChecksum(path, content[:end]))
}

// WriteScenario saves YAML text that ends with a newline, creates its directory, and returns the path of the file. It
// replaces no other text, which may be the user's or belong to a stored result. If NAME.yaml has other text, it uses
// the first of NAME.2.yaml, NAME.3.yaml and so on that does not.
func WriteScenario(path string, text []byte) (string, error) {
	stem := strings.TrimSuffix(path, ".yaml")
	for n := 2; ; n++ {
		content := withChecksum(path, text)
		if _, err := os.Lstat(path); err != nil || bytes.Equal(readScenario(path), content) {
			return path, WriteWithDir(path, content)
		}
		path = fmt.Sprintf("%s.%d.yaml", stem, n)
	}
}

// RemoveScenarios removes the unedited files of [WriteScenario] whose paths begin with prefix.
func RemoveScenarios(prefix string) error {
	dir, name := filepath.Split(prefix)
	entries, err := os.ReadDir(dir + ".")
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	for _, e := range entries {
		isCandidate := strings.HasPrefix(e.Name(), name) && strings.HasSuffix(e.Name(), ".yaml")
		if isCandidate && IsUnedited(dir+e.Name()) {
			err = errors.Join(err, Remove(dir+e.Name()))
		}
	}
	return err
}
