// Turns the system calls of a guest into signals, and handles them.
//
// On x86-64 the kernel does that, with Syscall User Dispatch. Most kernels for arm64 lack it, but
// there all instructions have one size, so each call is replaced by a breakpoint. Both ways end at
// execve. A seccomp filter would not, and would kill any static descendant that lacks this library.
//
// The handler runs on a stack of its own with all signals blocked. A signal therefore reaches the
// guest only where a thread that has the turn returns from a call.
#include "guest_parts.h"
#include "threads.h"
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/mman.h>
#include <unistd.h>

__thread ucontext_t *guest_call;

#if defined(__x86_64__)
// Older headers lack these.
enum { SET_DISPATCH = 59, DISPATCH_OFF = 0, DISPATCH_ON, BY_DISPATCH = 2, HAS_FSGSBASE = 2 };

int has_fsgsbase;

// The call fails only where the kernel does not know it. A guest has no need to ask.
static int can_trap(void) { return image.end || !KERNEL(SYS_prctl, SET_DISPATCH, DISPATCH_OFF); }

// The kernel exempts one range of addresses: everything on the side of the image that has the libraries.
static int trap_thread(void) {
	if ((uintptr_t)trap_thread < image.start) return !KERNEL(SYS_prctl, SET_DISPATCH, DISPATCH_ON, 0, image.start);
	return !KERNEL(SYS_prctl, SET_DISPATCH, DISPATCH_ON, image.end, INT64_MAX - image.end);
}

static int trap_image(void) {
	has_fsgsbase = (getauxval(AT_HWCAP2) & HAS_FSGSBASE) != 0;
	return trap_thread();
}

// step_over_call reports whether a signal is a trapped call, and leaves the program counter behind it.
static int step_over_call(const siginfo_t *info, ucontext_t *call) { return info->si_code == BY_DISPATCH; }
#else
static const uint32_t CALL = 0xd4000001, BREAKPOINT = 0xd4200000 | 0x4846 << 5; // svc #0, brk #0x4846

static int can_trap(void) { return 1; }
static int trap_thread(void) { return 1; }

// Only sections tell code from constants, which may share its segment.
static int replace_calls(const Elf64_Shdr *section) {
	uintptr_t start = image.bias + section->sh_addr, end = start + section->sh_size;
	uintptr_t page = start & -getauxval(AT_PAGESZ);
	const Elf64_Phdr *segment = segment_of(start);
	if (!segment || KERNEL(SYS_mprotect, page, end - page, PROT_READ | PROT_WRITE)) return 0;
	for (uint32_t *instruction = (uint32_t *)start; instruction < (uint32_t *)end; instruction++) {
		if (*instruction != CALL) continue;
		*instruction = BREAKPOINT;
		__builtin___clear_cache((char *)instruction, (char *)(instruction + 1));
	}
	return !KERNEL(SYS_mprotect, page, end - page, access_of(segment));
}

static int trap_image(void) {
	const Elf64_Shdr *sections = image.headers.sections;
	for (const Elf64_Shdr *s = sections; s < sections + image.headers.file.e_shnum; s++)
		if (s->sh_flags & SHF_EXECINSTR && s->sh_size && !replace_calls(s)) return 0;
	return image.headers.file.e_shnum > 0;
}

static int step_over_call(const siginfo_t *info, ucontext_t *call) {
	register_value *pc = &registers_of(call)[PROGRAM_COUNTER];
	if (info->si_signo != SIGTRAP || info->si_code != TRAP_BRKPT || *(uint32_t *)*pc != BREAKPOINT) return 0;
	*pc += CALL_SIZE;
	return 1;
}
#endif

int may_be_guest(void) {
	if (can_trap()) return 1;
	if (KERNEL(SYS_getpgid, 0) == process) unsupported(UNTRAPPED_CALLS);
	return 0;
}

void resume_guest_thread(void) {
	if (image.end) trap_thread();
}

// raise_request calls the handler with a context to enter, or with null for a spin.
//
// It has a page of its own, because on arm64 Go cannot handle a signal that arrives in the page of
// the vDSO's functions.
__attribute__((noinline, aligned(4096))) static void raise_request(const struct context *context) {
	siginfo_t info = {.si_signo = SIGSYS, .si_code = SI_QUEUE};
	info.si_value.sival_ptr = (void *)context;
	KERNEL(SYS_rt_tgsigqueueinfo, KERNEL(SYS_getpid), KERNEL(SYS_gettid), SIGSYS, &info);
}

void request_spin(void) { raise_request(0); }

void enter_guest(const struct context *context) {
	raise_request(context);
	abort();
}

// Go's monitor thread wakes every 20 microseconds, to take the processor from a goroutine that is
// blocked in a system call or has run for long. Here it sleeps until there is such a goroutine.
static long has_blocked_goroutine(void *unused) {
	for (int i = 0; i < count; i++) {
		int is_blocked = threads[i].waits && threads[i].ready != ready_now;
		if (is_blocked && !(guest_threads[i] && guest_threads[i]->idle)) return 1;
	}
	return 0;
}

// serve_wait serves a call in which a thread of the Go runtime may be idle.
static long serve_wait(ucontext_t *call, long number, const long arguments[6]) {
	struct guest_thread *thread = guest_threads[self];
	int is_monitor = number == SYS_nanosleep && is_go_monitor(call);
	thread->idle = is_monitor || (number != SYS_nanosleep && is_go_idle(call));
	if (is_monitor) await(NEVER, has_blocked_goroutine, 0);
	long result = forward_call(number, arguments);
	thread->idle = 0;
	return result;
}

// The new program inherits the signal mask, which therefore has to be the guest's.
static long serve_execve(ucontext_t *call, const long arguments[6]) {
	uint64_t own;
	KERNEL(SYS_rt_sigprocmask, SIG_SETMASK, mask_of(call), &own, sizeof own);
	long error = execute((char *)arguments[0], (char **)arguments[1], (char **)arguments[2]);
	KERNEL(SYS_rt_sigprocmask, SIG_SETMASK, &own, 0, sizeof own);
	return error;
}

static long serve(ucontext_t *call, long number, const long a[6]) {
	struct guest_thread *thread = guest_threads[self];
	switch (number) {
#if defined(__x86_64__)
	case SYS_arch_prctl:
		if (a[0] == ARCH_SET_FS) thread->guest_pointer = a[1];
		else if (a[0] == ARCH_GET_FS) *(uintptr_t *)a[1] = thread->guest_pointer;
		else return -EINVAL;
		return 0;
	case SYS_fork:
	case SYS_vfork:
		return clone_guest(call, (long[6]){SIGCHLD});
#endif
	case SYS_clone:
		return clone_guest(call, a);
	case SYS_execve:
		return serve_execve(call, a);
	case SYS_exit:
		exit_thread(a[0]);
	case SYS_set_tid_address:
		thread->clear = (int *)a[0];
		return thread_id(self);
	case SYS_gettid:
		return thread_id(self);
	case SYS_tgkill:
		return signal_thread(a[1], a[2]);
	case SYS_tkill:
		return signal_thread(a[0], a[1]);
	case SYS_rt_sigaction:
		return set_action(a[0], (void *)a[1], (void *)a[2]);
	case SYS_rt_sigprocmask:
		return set_mask(call, a[0], (void *)a[1], (void *)a[2]);
	case SYS_sigaltstack: // the guest's handlers share the stack of this handler, which Go accepts
		if (a[1]) *(stack_t *)a[1] = (stack_t){.ss_sp = call->uc_stack.ss_sp, .ss_size = call->uc_stack.ss_size};
		return 0;
	case SYS_nanosleep:
	case SYS_futex:
	case SYS_epoll_pwait:
		return serve_wait(call, number, a);
	}
	return forward_call(number, a);
}

static void handle_call(ucontext_t *call) {
	static const int argument_registers[] = CALL_ARGUMENTS;
	register_value *registers = registers_of(call);
	long number = registers[CALL_NUMBER], arguments[6];
	for (int i = 0; i < 6; i++) arguments[i] = registers[argument_registers[i]];
	long result = serve(call, number, arguments);
	raise_queued_signals();
	if (result == -EINTR && restarts(call, number)) registers[PROGRAM_COUNTER] -= CALL_SIZE;
	else registers[CALL_RESULT] = result;
}

static void handle_request(ucontext_t *call, const struct context *context) {
	if (!context) {
		spin();
		return;
	}
	memcpy(registers_of(call), context->registers, sizeof context->registers);
	*mask_of(call) = context->mask;
	guest_threads[self]->guest_pointer = context->thread_pointer;
}

// handle is not inlined, so that it finds thread-local variables only after the switch.
__attribute__((noinline)) static void handle(const siginfo_t *info, ucontext_t *call) {
	int error = errno;
	ucontext_t *outer = guest_call;
	guest_call = guest_threads[self]->call = call;
	if (step_over_call(info, call)) handle_call(call);
	else if (info->si_code == SI_QUEUE) handle_request(call, info->si_value.sival_ptr);
	else if (info->si_code == SI_USER) tell_text(BUSY_AT, 0, current_go_line(call)); // the watchdog asks
	else _exit(128 + info->si_signo); // such as a breakpoint of the program's own
	guest_call = guest_threads[self]->call = outer;
	errno = error;
}

// A static guest has its own thread-local storage, so the handler switches the thread pointer. The
// library is compiled without a stack protector, which would read that storage.
static void on_signal(int signal, siginfo_t *info, void *context) {
	ucontext_t *call = context;
	struct guest_thread *thread = (void *)((char *)call->uc_stack.ss_sp + call->uc_stack.ss_size);
	thread->guest_pointer = get_thread_pointer();
	set_thread_pointer(thread->host_pointer);
	handle(info, call);
	set_thread_pointer(thread->guest_pointer);
}

int trap_calls(void) {
	reserve_signals(on_signal);
	prepare_guest_thread();
	return trap_image();
}
