//go:build !linux

package hosted

import "os"

func standardInput() *os.File { return os.Stdin }
