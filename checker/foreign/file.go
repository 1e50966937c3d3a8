package foreign

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/holdfast-io/holdfast/internal/files/infile"
)

// mostText is how much text of one history is read: some hundred million entries.
const mostText = 16 << 30

// older is the end of the name of a test.fressian, which Jepsen wrote before there was
// test.jepsen.
const older = ".fressian"

// DetectFile guesses from the beginning of a file and its name what wrote it, "" for
// none of the formats of this package and for what cannot be read.
func DetectFile(path string) Format {
	f, err := infile.Open(os.OpenFile, path)
	if err != nil {
		return ""
	}
	defer f.Close()
	if _, ok := isStored(f); ok || filepath.Ext(path) == older {
		return Jepsen
	}
	head := make([]byte, sniffSize)
	n, err := io.ReadFull(infile.Text(f, mostText), head)
	if err != nil && !errors.Is(err, io.EOF) && !errors.Is(err, io.ErrUnexpectedEOF) {
		return ""
	}
	if format := Detect(head[:n]); format != "" || filepath.Ext(strings.TrimSuffix(path, ".gz")) != ".edn" {
		return format
	}
	return Jepsen
}

// InFolder is the history in the folder of one of Jepsen's tests, and any other path
// itself.
func InFolder(path string) string {
	for _, name := range []string{"history.edn", "test.jepsen"} {
		if info, err := os.Stat(filepath.Join(path, name)); err == nil && info.Mode().IsRegular() {
			return filepath.Join(path, name)
		}
	}
	return path
}

// ReadFile reads a file in a format, and gives the SHA-256 of its bytes too.
func ReadFile(path string, format Format) (*History, string, error) {
	f, err := infile.Open(os.OpenFile, path)
	if err != nil {
		return nil, "", fmt.Errorf("open the history: %w", err)
	}
	defer f.Close()
	if err := infile.Fits(f, mostText); err != nil {
		return nil, "", fmt.Errorf("%s: %w", path, err)
	}
	if filepath.Ext(path) == older {
		return nil, "", fmt.Errorf("%s: this is the binary format of an older Jepsen version; %s", path, export)
	}
	sum := sha256.New()
	var from io.Reader = io.TeeReader(f, sum)
	if _, ok := isStored(f); ok {
		from = f // read here and there, and hashed behind
	}
	h, err := Read(from, format)
	if err == nil {
		_, err = io.Copy(sum, f) // what a packed file has behind its end
	}
	if err != nil {
		return nil, "", fmt.Errorf("%s: %w", path, err)
	}
	return h, hex.EncodeToString(sum.Sum(nil)), nil
}
