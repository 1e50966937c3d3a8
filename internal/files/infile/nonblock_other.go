//go:build !unix

package infile

const nonblock = 0 // no pipes in folders there
