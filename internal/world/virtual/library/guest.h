// A guest is a program that makes its system calls past the C library: any Go program, and any
// statically linked one. Each of those calls is turned into a signal, whose handler passes it to
// the function of this library that other programs call by name.
//
//	guest_exec.c     starts a host process in the place of a static program, or of "go run"
//	guest_load.c     loads the program into its host, or finds it in a dynamic executable
//	guest_machine.h  the registers of each architecture
//	guest_trap.c     turns calls into signals, and handles them
//	guest_threads.c, guest_signals.c, guest_clock.c, guest_names.c, guest_calls.c  serve the calls
//	go.h             reads the state of the Go runtime, for speed and for source lines
//
// This file has what the rest of the library needs.
#ifndef HOLDFAST_GUEST_H
#define HOLDFAST_GUEST_H
#include "application.h"
#include <signal.h>
#include <spawn.h>
#include <ucontext.h>
#pragma GCC visibility push(hidden)

// guest_call has the registers of the call that this thread is serving, or is null.
extern __thread ucontext_t *guest_call __attribute__((tls_model("initial-exec")));

// start_guest does nothing in an ordinary program, and does not return in a host.
void start_guest(char **argv);

// prepare_guest_thread is called first by each new thread, and resume_guest_thread by each thread
// that a copy or a fork has inherited.
void prepare_guest_thread(void), resume_guest_thread(void);

// notice_child_signal interrupts the wait of a guest's main thread if it has a SIGCHLD to handle.
void notice_child_signal(void);

// spawn_program calls posix_spawn, or with searches posix_spawnp, for a program that may need a host.
int spawn_program(__typeof__(posix_spawn) *spawn, int searches, pid_t *child, const char *path,
                  const posix_spawn_file_actions_t *actions, const posix_spawnattr_t *attributes, char *const argv[],
                  char *const env[]);

// prepare_go does once what locate_go would repeat in every copy. locate_go calls set_location
// with the goroutine and the source line of a call. Both do nothing in another guest.
void prepare_go(void), locate_go(ucontext_t *call);

#pragma GCC visibility pop
#endif
