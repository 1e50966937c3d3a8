package child

import "syscall"

func dieWithParent(attr *syscall.SysProcAttr, deathSignal syscall.Signal) {
	attr.Pdeathsig = deathSignal
}
