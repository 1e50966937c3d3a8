// The signals of a guest. The kernel calls its handlers directly, once the trap's handler has returned.
#include "guest_parts.h"
#include "threads.h"
#include <dlfcn.h>
#include <string.h>

enum { HAS_RESTORER = 0x04000000 }; // SA_RESTORER
enum { MAX_SIGNAL = 64 };

static struct kernel_action action_of(int signal) {
	struct kernel_action action = {0};
	KERNEL(SYS_rt_sigaction, signal, 0, &action, sizeof action.mask);
	return action;
}

static int is_reserved(int signal) { return signal == SIGSYS || signal == TRAP_SIGNAL; }

static int real_sigaction(int signal, const struct sigaction *wanted, struct sigaction *old) {
	NEXT(sigaction);
	return real(signal, wanted, old);
}

void reserve_signals(void (*handler)(int, siginfo_t *, void *)) {
	struct sigaction action = {.sa_sigaction = handler, .sa_flags = SA_SIGINFO | SA_ONSTACK};
	memset(&action.sa_mask, 0xff, sizeof action.sa_mask); // sigfillset leaves out the C library's own
	real_sigaction(SIGSYS, &action, 0);
	real_sigaction(TRAP_SIGNAL, &action, 0);
}

// With cgo, the Go runtime installs its handlers through the C library.
int sigaction(int signal, const struct sigaction *wanted, struct sigaction *old) {
	if (!image.end || !wanted) return real_sigaction(signal, wanted, old);
	struct sigaction action = *wanted;
	sigdelset(&action.sa_mask, SIGSYS);
	sigdelset(&action.sa_mask, TRAP_SIGNAL);
	return real_sigaction(signal, is_reserved(signal) ? 0 : &action, old);
}

long set_action(int signal, const struct kernel_action *wanted, struct kernel_action *old) {
	if (is_reserved(signal)) {
		if (old) *old = (struct kernel_action){0};
		return 0;
	}
	if (!wanted) return KERNEL(SYS_rt_sigaction, signal, 0, old, sizeof old->mask);
	// The guest's own code for returning from a handler would be trapped, so it gets the C library's.
	struct kernel_action action = *wanted, own = action_of(SIGSYS);
	action.flags = (action.flags & ~HAS_RESTORER) | (own.flags & HAS_RESTORER);
	action.restorer = own.restorer;
	action.mask &= ~RESERVED_SIGNALS;
	return KERNEL(SYS_rt_sigaction, signal, &action, old, sizeof action.mask);
}

long set_mask(ucontext_t *call, int how, const uint64_t *wanted, uint64_t *old) {
	uint64_t *mask = mask_of(call), before = *mask;
	if (wanted && how == SIG_BLOCK) *mask |= *wanted;
	else if (wanted && how == SIG_UNBLOCK) *mask &= ~*wanted;
	else if (wanted) *mask = *wanted;
	*mask &= ~RESERVED_SIGNALS;
	if (old) *old = before;
	return 0;
}

// queued has the signals that each thread is to send itself. Unlike the kernel's pending signals,
// they are inherited by a copy.
static uint64_t queued[MAX_THREADS];

long signal_thread(int id, int signal) {
	int index = thread_with_id(id);
	if (index < 0) return -ESRCH;
	if (signal < 0 || signal > MAX_SIGNAL || is_reserved(signal)) return -EINVAL;
	// Go preempts a goroutine with SIGURG, and also with a flag, which is enough for a thread that waits.
	if (!signal || (image.build && signal == SIGURG)) return 0;
	queued[index] |= SIGNAL_BIT(signal);
	if (index != self) threads[index].interrupted = 1;
	return 0;
}

void raise_queued_signals(void) {
	for (int signal = 1; queued[self]; signal++) {
		if (queued[self] & SIGNAL_BIT(signal)) KERNEL(SYS_tgkill, process, KERNEL(SYS_gettid), signal);
		queued[self] &= ~SIGNAL_BIT(signal);
	}
}

static uint64_t pending_signals(void) {
	uint64_t pending = 0;
	KERNEL(SYS_rt_sigpending, &pending, sizeof pending);
	return pending;
}

static int has_handler(struct kernel_action action) { return action.handler != SIG_DFL && action.handler != SIG_IGN; }

// The kernel's signal wakes no thread, because all of them wait with their signals blocked.
void notice_child_signal(void) {
	ucontext_t *call = has_forked ? guest_threads[0]->call : 0;
	if (!call || !threads[0].waits) return;
	uint64_t arriving = pending_signals() & ~*mask_of(call);
	if (arriving & SIGNAL_BIT(SIGCHLD) && has_handler(action_of(SIGCHLD))) threads[0].interrupted = 1;
}

static int is_restartable(long number) {
	static const long calls[] = {
		SYS_read, SYS_readv, SYS_write, SYS_writev, SYS_recvfrom, SYS_recvmsg, SYS_sendto, SYS_sendmsg,
		SYS_accept, SYS_accept4, SYS_wait4, SYS_waitid, SYS_flock, SYS_fcntl,
	};
	for (size_t i = 0; i < sizeof calls / sizeof *calls; i++)
		if (calls[i] == number) return 1;
	return 0;
}

int restarts(ucontext_t *call, long number) {
	if (!is_restartable(number)) return 0;
	uint64_t arriving = pending_signals() & ~*mask_of(call);
	for (int signal = 1; signal <= MAX_SIGNAL; signal++) {
		if (!(arriving & SIGNAL_BIT(signal))) continue;
		struct kernel_action action = action_of(signal);
		if (has_handler(action) && !(action.flags & SA_RESTART)) return 0;
	}
	return 1;
}
