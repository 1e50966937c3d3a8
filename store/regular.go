package store

import (
	"math"
	"os"

	"github.com/holdfast-io/holdfast/internal/files/infile"
)

// ErrNotRegular is wrapped by the error of a pipe, a folder or a device where a file
// of a run belongs.
var ErrNotRegular = infile.ErrNotRegular

// OpenRegular opens a file to read, by [os.OpenFile] or the method of an
// [os.Root]. It refuses what is no regular file, and never waits.
//
// Deprecated: [ReadHistory], [ReadJob] and [ReadVerdict] read the files of a run.
func OpenRegular(open func(string, int, os.FileMode) (*os.File, error), path string) (*os.File, error) {
	return infile.Open(open, path)
}

// ReadRegular reads the whole of a file that [OpenRegular] opens.
//
// Deprecated: see [OpenRegular].
func ReadRegular(open func(string, int, os.FileMode) (*os.File, error), path string) ([]byte, error) {
	return infile.ReadBytes(open, path, math.MaxInt64-1)
}
