package infile

import (
	"bytes"
	"strings"
)

const gzipMark = "\x1f\x8b"

// kinds lists the file types that users pass by accident, by their first bytes.
var kinds = []struct{ begins, is, do string }{
	{gzipMark, "compressed twice with gzip", "decompress it once"},
	{"JEPSEN\x00", "a binary Jepsen test file", "only holdfast check reads it, and only uncompressed (use gunzip)"},
	{"PK\x03\x04", "a ZIP archive, such as a .zip, .xlsx or .docx file", "extract it, or export its content as plain text"},
	{"%PDF", "a PDF document", "save its content as plain text"},
	{"{\\rtf", "formatted text (RTF)", "save it as plain text"},
	{"\x89PNG", "an image", "pass a text file instead"},
	{"\xff\xd8\xff", "an image", "pass a text file instead"},
	{"GIF8", "an image", "pass a text file instead"},
	{"\x28\xb5\x2f\xfd", "compressed with zstd", "decompress it with zstd -d"},
	{"\xfd7zXZ\x00", "compressed with xz", "decompress it with xz -d"},
	{"BZh", "compressed with bzip2", "decompress it with bzip2 -d"},
	{"7z\xbc\xaf\x27\x1c", "a 7-Zip archive", "extract it, and pass the extracted file"},
	{"\x7fELF", "an executable", "pass the file that it wrote instead"},
	{"SQLite format 3\x00", "an SQLite database", "pass a text file instead"},
	{"version https://git-lfs.github.com/", "a Git LFS pointer, not the file itself", "run git lfs pull"},
	{"<!doctype html", "a web page", "download the raw file instead"},
	{"<html", "a web page", "download the raw file instead"},
	{"```", "a Markdown code block between ``` fences", "delete the first and the last line"},
}

// rejectNonText returns an error that names the file's type if head is not the start of plain text.
func rejectNonText(head []byte) error {
	text := strings.ToLower(string(bytes.TrimLeft(head, " \t\r\n")))
	for _, k := range kinds {
		if strings.HasPrefix(text, strings.ToLower(k.begins)) {
			return &Problem{Says: "this is " + k.is + ": " + k.do}
		}
	}
	zero := bytes.IndexByte(head, 0)
	switch {
	case zero < 0:
		return nil
	case zero <= 1 && len(head) > 3 && head[zero+2] == 0 && head[1-zero] != 0 && head[3-zero] != 0:
		return &Problem{Says: "this is text in UTF-16 without a byte-order mark: save it as UTF-8"}
	}
	return &Problem{Says: "this is binary data, not text: is this the right file?"}
}
