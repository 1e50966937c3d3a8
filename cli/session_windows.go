package cli

import "syscall"

func ownSession() *syscall.SysProcAttr { return nil } // Windows has neither sessions nor real servers
