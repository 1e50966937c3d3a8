//go:build !unix

package infile

const nonblock = 0 // these systems have no FIFOs in the file system
