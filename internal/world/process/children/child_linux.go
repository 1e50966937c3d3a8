package children

import "syscall"

// setProcessGroup gives a child its own process group, and makes the kernel kill it when the thread that
// started it exits, so that a crash of the harness leaves nothing behind.
func setProcessGroup(attr *syscall.SysProcAttr) {
	attr.Setpgid = true
	attr.Pdeathsig = syscall.SIGKILL
}
