//go:build unix && !linux

package children

import "syscall"

// setProcessGroup gives a child its own process group. These systems have no parent-death signal, so
// [process.Available] rejects them; this file only lets the package compile there.
func setProcessGroup(attr *syscall.SysProcAttr) { attr.Setpgid = true }
