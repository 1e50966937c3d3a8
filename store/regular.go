package store

import (
	"math"
	"os"

	"github.com/holdfast-io/holdfast/internal/files/infile"
)

// ErrNotRegular means that a run's file is a pipe, a directory or a device.
var ErrNotRegular = infile.ErrNotRegular

// OpenRegular opens a regular file for reading with open, which is [os.OpenFile] or the method of an
// [os.Root]. It rejects other file types and never blocks.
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
