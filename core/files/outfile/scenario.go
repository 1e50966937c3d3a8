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

// isUnedited reports whether path is a file of [WriteScenario] as it was written.
func isUnedited(path string) bool {
	if info, err := os.Lstat(path); err != nil || !info.Mode().IsRegular() || info.Size() > maxScenarioBytes {
		return false
	}
	content, err := os.ReadFile(path)
	end := bytes.LastIndex(content, []byte(checksumPrefix))
	return err == nil && end >= 0 && bytes.Equal(content, withChecksum(path, content[:end]))
}

// WriteScenario saves YAML text that ends with a newline, creates its directory, and returns the path of the file. If
// NAME.yaml is the user's, that is the first of NAME.2.yaml, NAME.3.yaml and so on that is not.
func WriteScenario(path string, text []byte) (string, error) {
	stem := strings.TrimSuffix(path, ".yaml")
	for n := 2; ; n++ {
		if _, err := os.Lstat(path); err != nil || isUnedited(path) {
			return path, WriteWithDir(path, withChecksum(path, text))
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
		if isCandidate && isUnedited(dir+e.Name()) {
			err = errors.Join(err, Remove(dir+e.Name()))
		}
	}
	return err
}
