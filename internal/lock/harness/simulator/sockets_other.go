//go:build !linux

package simulator

// hasSockets reports false, because only Linux lists the descriptors of a process.
func hasSockets() bool { return false }
