// What the files that run a guest share. A function that serves a system call returns -errno.
#ifndef HOLDFAST_GUEST_PARTS_H
#define HOLDFAST_GUEST_PARTS_H
#include "guest_machine.h"
#include <setjmp.h>
#pragma GCC visibility push(hidden)

enum { MAX_SEGMENTS = 32, MAX_SECTIONS = 128 };

// executable has the headers of an ELF file.
struct executable {
	Elf64_Ehdr file;
	Elf64_Phdr segments[MAX_SEGMENTS];
	Elf64_Shdr sections[MAX_SECTIONS]; // once read_sections has been called
};

// image is the guest's executable in memory. Its end is 0 if this process has no guest.
extern struct image {
	struct executable headers;
	uintptr_t bias, start, end;
	const char *path;  // null unless this library has loaded it
	const char *build; // Go's build information, or null for another language
	size_t build_size;
} image;

// segment_of returns the loaded segment of the image that has an address, or null.
const Elf64_Phdr *segment_of(uintptr_t address);

// access_of returns the protection of a segment's memory.
int access_of(const Elf64_Phdr *segment);

enum linking { NOT_ELF, FOREIGN, DYNAMIC, STATIC };
enum linking read_executable(int fd, struct executable *headers);

// A host is started with this many arguments before the program's own. The last is the program's path.
enum { HOST_ARGUMENTS = 4 };

// The library recognizes a host by its script, which the shell runs only if the library is missing.
#define HOST_SCRIPT "echo \"holdfast: the preload library could not start $0\" >&2; exit 126"
int is_host(char **argv);

// hosted_path returns the path of the program that a host is to run, or null in any other process.
// It does not return for "go run".
const char *hosted_path(char **argv);

// is_go_command reports whether a path names the go command, which is never a guest.
int is_go_command(const char *path);

// execute is execve for a program that may need a host.
long execute(const char *path, char *const argv[], char *const env[]);

// may_be_guest reports whether the kernel can trap system calls. If it cannot, a helper runs
// outside virtual time, and the application's first process ends the run.
int may_be_guest(void);

// trap_calls makes the calls of the image trap from now on, and reports whether it has succeeded.
int trap_calls(void);

// context is where a thread continues.
struct context {
	register_value registers[REGISTERS];
	uintptr_t thread_pointer;
	uint64_t mask;
};

// enter_guest lets the calling thread continue in the guest.
_Noreturn void enter_guest(const struct context *);

// request_spin has the handler call spin. The thread pointer may be the guest's.
void request_spin(void), spin(void);

// guest_thread lies just above the thread's signal stack, where the handler finds it without
// thread-local storage.
struct guest_thread {
	uintptr_t host_pointer, guest_pointer; // the thread pointers
	ucontext_t *call; // its guest_call, for other threads
	jmp_buf *end;     // where a thread that the guest has cloned leaves the guest
	int *clear;       // see CLONE_CHILD_CLEARTID
	int idle;         // it waits because the Go runtime has no work for it
};

// guest_threads has the same indices as threads.
extern struct guest_thread *guest_threads[];

// A thread's ID is the same in every run and in every copy. thread_with_id returns its index, or -1.
int thread_id(int index), thread_with_id(int id);

// has_forked is set once the guest has started a process.
extern int has_forked;

long clone_guest(ucontext_t *call, const long arguments[6]);
_Noreturn void exit_thread(int status);

// Signals. The guest can neither handle nor block the reserved ones.
#define SIGNAL_BIT(signal) (UINT64_C(1) << ((signal) - 1))
#define RESERVED_SIGNALS (SIGNAL_BIT(SIGSYS) | SIGNAL_BIT(TRAP_SIGNAL))
static inline uint64_t *mask_of(ucontext_t *call) { return (uint64_t *)&call->uc_sigmask; }

// kernel_action is the argument of rt_sigaction.
struct kernel_action {
	void *handler;
	unsigned long flags;
	void *restorer;
	uint64_t mask;
};

void reserve_signals(void (*handler)(int, siginfo_t *, void *));
long set_action(int signal, const struct kernel_action *wanted, struct kernel_action *old);
long set_mask(ucontext_t *call, int how, const uint64_t *wanted, uint64_t *old);

// signal_thread queues a signal, which the thread raises before it returns from its present or next call.
long signal_thread(int id, int signal);
void raise_queued_signals(void);

// restarts reports whether the kernel would repeat an interrupted call after the signal's handler.
int restarts(ucontext_t *call, long number);

// make_vdso returns a vDSO for the Go runtime that has the virtual clock.
void *make_vdso(void);

// open_resolver_file opens a path if it is one of the resolver's files, and reports that.
int open_resolver_file(const char *path, long *fd);

// forward_call serves a call that concerns neither threads nor signals.
long forward_call(long number, const long arguments[6]);

// is_go_monitor reports whether a call is the sleep of the Go runtime's monitor thread, and
// is_go_idle whether it is the wait of a thread that has no goroutine to run.
int is_go_monitor(ucontext_t *call), is_go_idle(ucontext_t *call);

// current_go_line returns the line of the user's code that an interrupted thread is at, or "".
const char *current_go_line(ucontext_t *interrupted);

#pragma GCC visibility pop
#endif
