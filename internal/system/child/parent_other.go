//go:build !linux

package child

import "syscall"

func dieWithParent(*syscall.SysProcAttr, syscall.Signal) {} // cannot be had here

// Tie cannot be had here either.
func Tie(int) (cut func()) { return func() {} }
