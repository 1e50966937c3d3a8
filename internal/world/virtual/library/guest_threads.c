// The threads and child processes of a guest. Each of its threads is a thread of the C library, so
// it takes turns and is copied like any other.
#include "guest_parts.h"
#include "threads.h"
#include <sched.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

enum { STACK_SIZE = 256 << 10 };

// No process has an ID this large.
enum { FIRST_THREAD_ID = 1 << 22 };

struct guest_thread *guest_threads[MAX_THREADS];
int has_forked;

int thread_id(int index) { return index ? FIRST_THREAD_ID + index : getpid(); }

int thread_with_id(int id) {
	int index = id == thread_id(0) ? 0 : id - FIRST_THREAD_ID;
	return index >= 0 && index < count && !threads[index].ended ? index : -1;
}

// A thread takes over the signal stack of the one that had its index before.
void prepare_guest_thread(void) {
	if (!image.end) return;
	if (!guest_threads[self]) {
		size_t size = STACK_SIZE + sizeof(struct guest_thread);
		long stack = KERNEL(SYS_mmap, 0, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_STACK, -1, 0);
		if (stack < 0) abort();
		guest_threads[self] = (struct guest_thread *)(stack + STACK_SIZE);
	}
	*guest_threads[self] = (struct guest_thread){.host_pointer = get_thread_pointer()};
	stack_t stack = {.ss_sp = (char *)guest_threads[self] - STACK_SIZE, .ss_size = STACK_SIZE};
	KERNEL(SYS_sigaltstack, &stack, 0);
	uint64_t reserved = RESERVED_SIGNALS; // a trap that is blocked kills the process
	KERNEL(SYS_rt_sigprocmask, SIG_UNBLOCK, &reserved, 0, sizeof reserved);
	resume_guest_thread();
}

// clone_request is what a new thread needs from the call that has created it.
struct clone_request {
	struct context context;
	int *clear;
};

static void *run_thread(void *argument) {
	struct clone_request request = *(struct clone_request *)argument;
	free(argument);
	jmp_buf end;
	guest_threads[self]->clear = request.clear;
	guest_threads[self]->end = &end;
	if (!_setjmp(end)) enter_guest(&request.context);
	guest_call = 0;
	return 0;
}

static long is_last_thread(void *unused) {
	for (int i = 1; i < count; i++)
		if (!threads[i].ended) return 0;
	return 1;
}

// The main thread stays, because the simulator and the copies need it.
void exit_thread(int status) {
	struct guest_thread *thread = guest_threads[self];
	if (thread->clear) {
		*thread->clear = 0;
		wake(thread->clear, ALL);
	}
	if (self != 0 && thread->end) _longjmp(*thread->end, 1);
	while (await(NEVER, is_last_thread, 0) <= 0) {}
	_exit(status);
}

// With its first thread, glibc installs a handler for a signal that the guest uses for the same purpose.
static int create_thread(pthread_t *created, struct clone_request *request) {
	enum { SET_ID_SIGNAL = 33 };
	struct kernel_action action;
	set_action(SET_ID_SIGNAL, 0, &action);
	pthread_attr_t attributes;
	pthread_attr_init(&attributes);
	pthread_attr_setstacksize(&attributes, STACK_SIZE);
	pthread_attr_setdetachstate(&attributes, PTHREAD_CREATE_DETACHED);
	int error = pthread_create(created, &attributes, run_thread, request);
	pthread_attr_destroy(&attributes);
	set_action(SET_ID_SIGNAL, &action, 0);
	return error;
}

static long clone_thread(ucontext_t *call, const long arguments[6]) {
	long flags = arguments[0];
	struct clone_request *request = malloc(sizeof *request);
	if (!request) return -ENOMEM;
	struct context *context = &request->context;
	memcpy(context->registers, registers_of(call), sizeof context->registers);
	context->registers[CALL_RESULT] = 0;
	context->registers[STACK_POINTER] = arguments[1];
	context->thread_pointer = flags & CLONE_SETTLS ? arguments[CLONE_TLS] : guest_threads[self]->guest_pointer;
	context->mask = *mask_of(call);
	request->clear = flags & CLONE_CHILD_CLEARTID ? (int *)arguments[CLONE_CHILD_ID] : 0;
	pthread_t created;
	int error = create_thread(&created, request);
	if (error) {
		free(request);
		return -error;
	}
	int index = 0;
	while (threads[index].ended || threads[index].id != created) index++;
	if (flags & CLONE_PARENT_SETTID) *(int *)arguments[2] = thread_id(index);
	return thread_id(index);
}

// A vfork becomes a fork, as in children.c. New namespaces are refused.
static long clone_process(ucontext_t *call, const long arguments[6]) {
	long flags = arguments[0];
	if (flags & ~(CLONE_VM | CLONE_VFORK | CLONE_CHILD_SETTID | CLONE_CHILD_CLEARTID | CSIGNAL)) return -EINVAL;
	if (!application()) { // the child would leave virtual time, which a guest cannot
		static const char why[] = "holdfast: this Go or static program cannot start a child process in virtual time\n";
		KERNEL(SYS_write, 2, why, sizeof why - 1);
		_exit(126);
	}
	int forking = self;
	has_forked = 1;
	pid_t child = fork();
	if (child) return child < 0 ? -errno : child;
	// The thread that has forked is now the main thread, and keeps its signal stack.
	struct guest_thread *thread = guest_threads[forking];
	guest_threads[forking] = guest_threads[0];
	guest_threads[0] = thread;
	resume_guest_thread();
	if (flags & CLONE_CHILD_SETTID) *(int *)arguments[CLONE_CHILD_ID] = thread_id(0);
	if (arguments[1]) registers_of(call)[STACK_POINTER] = arguments[1];
	return 0;
}

long clone_guest(ucontext_t *call, const long arguments[6]) {
	return arguments[0] & CLONE_THREAD ? clone_thread(call, arguments) : clone_process(call, arguments);
}
