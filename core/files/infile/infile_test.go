package infile

import (
	"errors"
	"io"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"testing/iotest"

	"github.com/holdfast-io/holdfast/internal/testkit/damaged"
	"github.com/holdfast-io/holdfast/internal/testkit/golden"
	"github.com/holdfast-io/holdfast/internal/testkit/saved"
)

const plain = "a: \"\u00e9\u4e2d\U0001f512\"\nb: 2\n"

// Text is read the same in every encoding and packaging, and with reads of any size.
func TestSavedByOtherPrograms(t *testing.T) {
	for way, b := range saved.Variants(plain) {
		for name, r := range map[string]io.Reader{
			"at once": strings.NewReader(string(b)), "byte by byte": iotest.OneByteReader(strings.NewReader(string(b))),
			"in halves": iotest.HalfReader(strings.NewReader(string(b))), "with its end": iotest.DataErrReader(strings.NewReader(string(b))),
		} {
			text, err := io.ReadAll(Text(r, 1<<20))
			if err != nil || strings.TrimSpace(string(text)) != strings.TrimSpace(plain) {
				t.Errorf("%s, %s: %q, %v", way, name, text, err)
			}
		}
	}
}

func TestDamagedOrLargeFiles(t *testing.T) {
	packed := saved.Gzip([]byte(strings.Repeat(plain, 100)))
	for name, file := range map[string]string{
		"cut gzip":  string(packed[:len(packed)/2]),
		"too large": strings.Repeat("x", 5000),
		"a bomb":    string(saved.Gzip(make([]byte, 1<<20))),
	} {
		_, err := Document(strings.NewReader(file), 4<<10)
		if _, ok := errors.AsType[*Problem](err); !ok {
			t.Errorf("%s: got %v, want a *Problem", name, err)
		}
		golden.Error(t, err, name)
	}
}

// The first line can be read before the second is written.
func TestALiveFile(t *testing.T) {
	r, w := io.Pipe()
	defer w.Close()
	go func() { _, _ = w.Write([]byte("line\n")) }()
	b := make([]byte, 100)
	if n, err := Text(r, 1<<20).Read(b); err != nil || string(b[:n]) != "line\n" {
		t.Errorf("got %q, %v", b[:n], err)
	}
}

func TestJSONIsOneDocument(t *testing.T) {
	for text, says := range map[string]string{
		`{"a": 1}` + "\n\n":               "",
		"":                                "the file is empty",
		" \n":                             "the file is empty",
		"{\"a\": 1}\n\n{\"a\": 2}":        "line 3: unexpected data after the end of the document",
		"{\"a\": 1} x":                    "line 1: unexpected data",
		"{\"a\": 1}}":                     "line 1: unexpected data",
		"{\n\"a\": 1,\n":                  "line 2: the file ends in the middle",
		"{\n\"a\": x}":                    "line 2: invalid character 'x'",
		"{\n\n\"a\": \"x\"}":              `line 3: expected a whole number in "a", got a string`,
		"{\"a\": 1.5}":                    `line 1: expected a whole number in "a", got number 1.5`,
		"[]":                              "line 1: expected an object ({...}) here, got a list ([...])",
		"{\"b\": 1}":                      `unknown field "b"`,
		"{\n\"a\": 1, \"b\": \"caf\xe9\"": "line 2: the byte 0xe9 is not valid UTF-8",
	} {
		var v struct {
			A int `json:"a"` // without the tag, Go versions differ in how they spell the field
		}
		err := JSON([]byte(text), &v, true)
		if (err == nil) != (says == "") || err != nil && !strings.Contains(err.Error(), says) {
			t.Errorf("%q: got %v, want %q", text, err, says)
		}
	}
}

// Anything that could block or never end, such as a pipe, is not opened.
func TestOnlyFiles(t *testing.T) {
	dir := t.TempDir()
	pipe := filepath.Join(dir, "pipe")
	if err := syscall.Mkfifo(pipe, 0o644); err != nil {
		t.Fatal(err)
	}
	for path, says := range map[string]string{dir: "is not a regular file but a directory: pass a file in it", pipe: "but a pipe: save its output", os.DevNull: "but a device"} {
		if _, err := ReadFile(os.OpenFile, path, 100); !errors.Is(err, ErrNotRegular) || !strings.Contains(err.Error(), path+" ") || !strings.Contains(err.Error(), says) {
			t.Errorf("%s: got %v, want %q", path, err, says)
		}
	}
}

// TestAnyPieces: a file that is read gives the same text in pieces as at once.
func TestAnyPieces(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	for range 2000 {
		b := make([]byte, r.IntN(40))
		for i := range b {
			b[i] = "\r\n\r\nab\xef\xbb\xbf\xff\xfe\x00"[r.IntN(12)]
		}
		one, err1 := io.ReadAll(Text(strings.NewReader(string(b)), 1<<20))
		two, err2 := io.ReadAll(Text(iotest.OneByteReader(strings.NewReader(string(b))), 1<<20))
		if err1 == nil && err2 == nil && string(one) != string(two) {
			t.Fatalf("%q: %q, %v and %q, %v", b, one, err1, two, err2)
		}
	}
}

func FuzzText(f *testing.F) {
	var texts []string
	for _, way := range slices.Sorted(maps.Keys(saved.Variants(plain))) {
		texts = append(texts, string(saved.Variants(plain)[way]))
	}
	damaged.Seeds(f, 2000, texts...)
	f.Fuzz(func(t *testing.T, b []byte) {
		text, err := Document(strings.NewReader(string(b)), 1<<16)
		if err != nil {
			return
		}
		if strings.Contains(string(text), "\r") {
			t.Errorf("%q has a line end of another system", text)
		}
		var v any
		if err := JSON(text, &v, false); err == nil && len(strings.TrimSpace(string(text))) == 0 {
			t.Errorf("%q holds nothing, and was read", text)
		}
	})
}
