// Package seccomp installs Linux system call filters whose calls wait for an answer; see seccomp_unotify(2).
package seccomp
