//go:build !unix

package outfile

import (
	"errors"
	"os"
)

// duplicate is unsupported: paths such as /dev/fd/3 do not exist on these systems.
func duplicate(int, string) (*os.File, error) { return nil, errors.ErrUnsupported }

func mayWrite(string) error { return nil } // a device such as NUL reports any error when it is opened
