// Copies of a program that has started, so that no run has to wait for a start.
//
// The kernel copies the memory of a process and one of its threads. The others are all parked
// in this library, where they hold no lock of the C library. So each writes down where it
// stands, and a copy makes it a thread again, on the same stack, when its turn comes.
#include "guest.h"
#include "threads.h"
#include <dlfcn.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <ucontext.h>
#include <unistd.h>

// frozen is what the kernel knows of a thread.
struct frozen {
	ucontext_t context;
	stack_t signals;
	void *storage; // thread-local
	int *exit;     // cleared when it ends, for pthread_join
	_Alignas(16) char stack[2048]; // until it is back on its own
};

// original is the number of the process that this one is a copy of, or 0.
static int original;
// generation counts the copies between the process that was started and this one.
static volatile int generation;

static void *storage(void) {
	void *p;
#if defined(__x86_64__)
	__asm__("mov %%fs:0, %0" : "=r"(p));
#else
	__asm__("mrs %0, tpidr_el0" : "=r"(p));
#endif
	return p;
}

__attribute__((noinline)) void freeze(void) {
	struct frozen f = {.storage = storage()};
	KERNEL(SYS_sigaltstack, 0, &f.signals);
	KERNEL(SYS_prctl, PR_GET_TID_ADDRESS, &f.exit);
	volatile int frozen_in = generation;
	getcontext(&f.context);
	if (generation != frozen_in) {
		KERNEL(SYS_sigaltstack, &f.signals, 0);
		resume_guest_thread();
		return;
	}
	threads[self].frozen = &f;
	// Its copies may send it SIGCHLD.
	for (;;) KERNEL(SYS_ppoll, 0, 0, 0, application() ? &(uint64_t){~UINT64_C(0)} : 0, 8);
}

static int resume(void *frozen) { return setcontext(&((struct frozen *)frozen)->context); }

// The C library keeps the thread's old number, which its mutexes know their owners by.
void thaw(struct thread *t) {
	struct frozen *f = t->frozen;
	t->frozen = 0;
	int shares = CLONE_VM | CLONE_FS | CLONE_FILES | CLONE_SIGHAND | CLONE_THREAD | CLONE_SYSVSEM;
	if (clone(resume, f->stack + sizeof f->stack, shares | CLONE_SETTLS | CLONE_PARENT_SETTID | CLONE_CHILD_CLEARTID, f,
	          &t->thawed, f->storage, f->exit) < 0) {
		perror("holdfast: cannot restore a thread in a copy of the adapter");
		_exit(1);
	}
}

#ifndef SERVER // see server/fork.c
// same_id is 0, or the number that all adapters of a lock take for their own, as in containers. It is the kernel's
// limit, so that a call which bypasses this library reaches no other process.
static int same_id;

// This precedes the constructor that starts a Go program, which does not return.
__attribute__((constructor(101))) static void keep_same_id(void) {
	if (getenv("HOLDFAST_SAME_PID")) same_id = 1 << 22;
}

// A copy has the number of its original, as far as it can tell: libraries take another one
// for a fork, and start anew.
pid_t getpid(void) {
	int id = same_id ?: original;
	return id && virtual() ? id : KERNEL(SYS_getpid);
}

int original_id(void) { return original; }
void forget_original(void) { original = 0; }

// The simulator delivers a signal to another process of an application when that has the turn.
int kill(pid_t to, int signal) {
	if (to && (to == original || to == same_id)) to = process;
	if (!signal) seek_process(to);
	if (!controlled() || !signal || to == process) return told(KERNEL(SYS_kill, to, signal));
	return ask_text(SIGNAL, (int64_t)to << 8 | signal, "") ? 0 : told(-ESRCH);
}
#endif

// interrupt ends a thread's wait for descriptors or for time, as a signal would end its system
// call. That is how Ruby stops its threads.
static void interrupt(pthread_t id, int signal) {
	struct sigaction action;
	if (sigaction(signal, 0, &action) || action.sa_handler == SIG_DFL || action.sa_handler == SIG_IGN || action.sa_flags & SA_RESTART) return;
	for (struct thread *t = threads; t < threads + count; t++)
		if (t->waits && !t->on && t->id == id) t->interrupted = 1;
}

int pthread_kill(pthread_t id, int signal) {
	if (controlled() && signal) interrupt(id, signal);
	for (int i = 0; original && turns() && i < count; i++) {
		struct thread *t = &threads[i];
		if (t->ended || t->id != id) continue;
		if (t->frozen) {
			t->turn = THAWING;
			thaw(t);
			while (t->turn == THAWING) KERNEL(SYS_sched_yield); // a handler needs its own stack
		}
		if (t->thawed) return -KERNEL(SYS_tgkill, process, t->thawed, signal);
	}
	return ((int (*)(pthread_t, int))dlsym(RTLD_NEXT, "pthread_kill"))(id, signal);
}

// A copy needs all of the memory; node would keep its heap out.
int madvise(void *at, size_t size, int advice) {
	if (virtual() && advice == MADV_DONTFORK) return 0;
	if (virtual() && advice == MADV_WIPEONFORK) return told(-EINVAL);
	return told(KERNEL(SYS_madvise, at, size, advice));
}

// all_take_turns waits for threads that have ended here to do so in the kernel.
static int all_take_turns(void) {
	int living = 0;
	for (int i = 0; i < count; i++) living += !threads[i].ended && !threads[i].frozen;
	for (int tries = 0; tries < 2000; tries++) {
		const char *line = strstr(slurp("/proc/self/status"), "Threads:");
		if (!line) return 0;
		if ((int)parse_number(line + strlen("Threads:"), 10) == living) return 1;
		KERNEL(SYS_nanosleep, (&(struct timespec){0, 1000000}));
	}
	return 0;
}

static int has_pending_signal(void) {
	uint64_t pending = 0;
	KERNEL(SYS_rt_sigpending, &pending, sizeof pending);
	return pending != 0;
}

static enum obstacle obstacle(int has_children, const char **file) {
	int *exit;
	siginfo_t child = {0};
	if (KERNEL(SYS_prctl, PR_GET_TID_ADDRESS, &exit)) return OF_KERNEL;
	int is_parent = KERNEL(SYS_waitid, P_ALL, 0, &child, WEXITED | WNOHANG | WNOWAIT) != -ECHILD;
	if (is_parent && (!has_children || child.si_pid)) return OF_CHILD;
	if (threads[self].ended || !all_take_turns()) return OF_THREAD;
	if (application() ? !list_memory() : strstr(slurp("/proc/self/maps"), " rw-s ") != 0) return OF_MEMORY;
	if (counts_cpu_time()) return OF_TIMER;
	if (has_pending_signal()) return OF_SIGNAL;
#ifdef SERVER
	if (!list_mappings()) return OF_MEMORY;
#else
	if (application() && (*file = owned_file())) return OF_FILE;
#endif
	if (list_descriptors()) return NONE;
	return watches_files() ? OF_WATCHER : OF_DESCRIPTOR;
}

// wanted waits until the simulator wants a copy, and gives the lines to it.
static void wanted(int lines[LINES]) {
	char byte;
	_Alignas(struct cmsghdr) char room[CMSG_SPACE(LINES * sizeof(int))];
	struct iovec part = {&byte, 1};
	struct msghdr message = {.msg_iov = &part, .msg_iovlen = 1, .msg_control = room, .msg_controllen = sizeof room};
	long r;
	while ((r = KERNEL(SYS_recvmsg, simulator, &message, 0)) == -EINTR) {}
	if (r != 1 || message.msg_controllen < sizeof room) _exit(0);
	memcpy(lines, CMSG_DATA(CMSG_FIRSTHDR(&message)), LINES * sizeof(int));
}

// fork_copies returns in each copy, with its lines to the simulator.
static void fork_copies(int lines[LINES]) {
	for (;;) {
		wanted(lines);
		// A child of the simulator, as the original is. Handlers of fork are not to hear of it.
		long copy = KERNEL(SYS_clone, CLONE_PARENT | SIGCHLD);
		if (!copy) return;
		for (int i = 0; i < LINES; i++) KERNEL(SYS_close, lines[i]);
		tell(COPIED, copy, 0, -1);
	}
}

int report_obstacle(int has_children) {
	int error = errno;
	const char *file = 0;
	enum obstacle why = obstacle(has_children, &file);
	errno = error;
	tell_text(KEPT, why, file ?: "");
	return why != NONE;
}

// become_original returns in each copy, of which the calling thread is the only one.
static void become_original(void) {
	int error = errno, *exit = 0, lines[LINES];
	suspend_timers();
	for (int i = 0; i < count; i++) {
		if (i == self || threads[i].ended || threads[i].frozen) continue;
		rouse(&threads[i], FREEZE);
		while (!threads[i].frozen) KERNEL(SYS_sched_yield);
	}
	KERNEL(SYS_prctl, PR_GET_TID_ADDRESS, &exit);
	if (application()) fork_tree_copies();
	else fork_copies(lines);
	original = original ?: process;
	generation++;
	process = threads[self].thawed = KERNEL(SYS_set_tid_address, exit);
	KERNEL(SYS_prctl, PR_SET_PDEATHSIG, SIGKILL);
	renew_descriptors(application() ? 0 : lines);
	if (application()) {
		renew_memory();
		renew_scratch();
	}
#ifdef SERVER
	renew_mappings();
#endif
	renew_timers();
	resume_guest_thread();
	errno = error;
}

// keeper is the thread that has called keep.
static int keeper;

// The thread that forks becomes the kernel's main thread of a copy. If that ended, /proc/self would be
// empty, and the copy could not be copied again. So an application's own main thread forks.
void keep(int has_children) {
	if (report_obstacle(has_children)) return;
	if (!application() || self == 0 || threads[0].ended) {
		become_original();
		return;
	}
	keeper = self;
	rouse(&threads[0], KEEP_FOR_OTHER);
	freeze();
}

void keep_for_other(void) {
	while (!threads[keeper].frozen) KERNEL(SYS_sched_yield);
	become_original();
	thaw(&threads[keeper]);
}
