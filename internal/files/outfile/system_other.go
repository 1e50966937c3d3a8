//go:build !unix

package outfile

import (
	"errors"
	"os"
)

// duplicate is for paths such as /dev/fd/3, which lead nowhere here.
func duplicate(int, string) (*os.File, error) { return nil, errors.ErrUnsupported }

func mayWrite(string) error { return nil } // a device such as NUL says it when it is opened
