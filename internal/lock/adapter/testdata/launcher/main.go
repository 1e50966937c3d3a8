// Command launcher reads the output of a helper, and then executes its arguments, as a version manager does.
package main

import (
	"log"
	"os"
	"os/exec"
	"syscall"
)

func main() {
	if _, err := exec.Command("sleep", "0.2").Output(); err != nil {
		log.Fatal(err)
	}
	log.Fatal(syscall.Exec(os.Args[1], os.Args[1:], os.Environ()))
}
