//go:build !linux

package child

import "syscall"

func dieWithParent(*syscall.SysProcAttr, syscall.Signal) {} // not supported on this system

// Tie does nothing on this system.
func Tie(int) (cut func()) { return func() {} }

// ReapTied does nothing on this system.
func ReapTied() {}
