// The waits of sessions. Both servers announce each wait, with its kind, to callbacks that are meant for a thread pool.
// A session that then waits on a condition variable is parked. When holdfast resumes it, it sees a spurious wakeup,
// checks its condition, and goes on or waits again.
//
// MariaDB's sessions find their own deadlocks and timeouts. In MySQL another thread, the checker, does that for row
// locks. It is parked too, and makes one pass whenever such a waiter is about to be parked:
//
//	session  waits --> asks for a pass ......... checks its condition --> parked for up to a virtual second
//	checker                            one pass
#define _GNU_SOURCE
#include "mysql.h"
#include <dlfcn.h>
#include <errno.h>
#include <limits.h>
#include <linux/futex.h>
#include <pthread.h>
#include <sys/syscall.h>
#include <unistd.h>

// The kinds of waits, as in mysql/service_thd_wait.h. Those from WAIT_ROW to WAIT_USER_LOCK are for locks.
enum { WAIT_SLEEP = 1, WAIT_ROW = 3, WAIT_USER_LOCK = 7 };

// The checker looks for timeouts only after more than a second.
enum { CHECK_INTERVAL = MICROS + 1 };

PER_THREAD int is_checker;

// waiting is the state in which the session is parked, or GONE outside the waits that holdfast controls.
static PER_THREAD enum state waiting;
static PER_THREAD int64_t next_check;
static PER_THREAD int is_checked, is_identified;

static char *checker_function; // is null in MariaDB
static _Atomic uint32_t passes_asked, passes_made;

static __typeof__(pthread_cond_wait) *real_wait;
static __typeof__(pthread_cond_timedwait) *real_timed_wait;

// On x86-64, dlsym may return the functions for the condition variables of glibc 2.2.
static void *find_current(const char *name) {
	void *(*find_version)(void *, const char *, const char *) = dlsym(RTLD_DEFAULT, "dlvsym");
	void *function = find_version ? find_version(RTLD_NEXT, name, "GLIBC_2.3.2") : NULL;
	return function ? function : dlsym(RTLD_NEXT, name);
}

__attribute__((constructor)) static void find_functions(void) {
	real_wait = find_current("pthread_cond_wait");
	real_timed_wait = find_current("pthread_cond_timedwait");
	checker_function = dlsym(RTLD_DEFAULT, "_Z24lock_wait_timeout_threadv");
}

static void begin_wait(void *thread, int kind) {
	int is_for_lock = kind >= WAIT_ROW && kind <= WAIT_USER_LOCK;
	if (!self || (kind != WAIT_SLEEP && !is_for_lock)) return;
	waiting = is_for_lock ? LOCKED : SLEEPING;
	next_check = shared->now;
	is_checked = 0;
	self->waits++;
}

static void end_wait(void *thread) { waiting = GONE; }

// watch_mariadb fills the two empty callbacks that follow a known one in the structure scheduler_functions.
static int watch_mariadb(void **scheduler) {
	enum { MAX_FIELDS = 8 };
	void *add_connection = dlsym(RTLD_DEFAULT, "_Z34create_thread_to_handle_connectionP7CONNECT");
	for (int i = 0; add_connection && i < MAX_FIELDS; i++) {
		if (scheduler[i] != add_connection || scheduler[i + 1] || scheduler[i + 2]) continue;
		scheduler[i + 2] = end_wait;
		scheduler[i + 1] = begin_wait;
		return 1;
	}
	return 0;
}

int watch_waits(void) {
	static void *callbacks[] = {begin_wait, end_wait, NULL}; // the structure THD_event_functions
	void ***scheduler = dlsym(RTLD_DEFAULT, "thread_scheduler");
	void **mysql_callbacks = dlsym(RTLD_DEFAULT, "_ZN26Connection_handler_manager15event_functionsE");
	if (scheduler) return watch_mariadb(*scheduler);
	if (mysql_callbacks) *mysql_callbacks = callbacks;
	return mysql_callbacks && checker_function;
}

static void await_change(_Atomic uint32_t *word, uint32_t value) {
	syscall(SYS_futex, word, FUTEX_WAIT, value, &(struct timespec){0, NANOS / 4});
}

static void wake(_Atomic uint32_t *word) { syscall(SYS_futex, word, FUTEX_WAKE, INT_MAX); }

void park(enum state state) {
	publish(self, state);
	while (self->state == state) syscall(SYS_futex, &self->state, FUTEX_WAIT, state, NULL);
	self->due = 0;
}

static void park_until(int64_t deadline) {
	self->deadline = deadline;
	park(waiting);
	self->deadline = 0;
	if (shared->now - request_at > shared->longest_wait) shared->longest_wait = shared->now - request_at;
}

static void await_pass(void) {
	uint32_t asked = ++passes_asked;
	wake(&passes_asked);
	for (uint32_t made; (int32_t)((made = passes_made) - asked) < 0;) await_change(&passes_made, made);
}

// await_request ends the checker's pass, and returns when a session asks for the next one.
static void await_request(void) {
	static uint32_t current;
	passes_made = current;
	wake(&passes_made);
	while (passes_asked == current && shared->phase != STOPPING) await_change(&passes_asked, current);
	current = passes_asked;
}

static int runs_checker(void) {
	enum { MAX_FRAMES = 8, MAX_FUNCTION_SIZE = 64 << 10 };
	int (*backtrace)(void **, int) = dlsym(RTLD_DEFAULT, "backtrace");
	void *frames[MAX_FRAMES];
	for (int i = backtrace ? backtrace(frames, MAX_FRAMES) - 1 : -1; i >= 0; i--) {
		Dl_info symbol;
		int is_near = (size_t)((char *)frames[i] - checker_function) < MAX_FUNCTION_SIZE; // dladdr is slow
		if (is_near && dladdr(frames[i], &symbol) && symbol.dli_saddr == checker_function) return 1;
	}
	return 0;
}

int pthread_cond_wait(pthread_cond_t *restrict condition, pthread_mutex_t *restrict mutex) {
	if (!real_wait) find_functions();
	if (!waiting) return real_wait(condition, mutex);
	pthread_mutex_unlock(mutex);
	if (!checker_function) {
		park_until(0);
	} else if ((is_checked = !is_checked)) {
		await_pass();
	} else {
		while (next_check <= shared->now) next_check += CHECK_INTERVAL;
		park_until(next_check);
	}
	pthread_mutex_lock(mutex);
	return 0;
}

int pthread_cond_timedwait(
	pthread_cond_t *restrict condition, pthread_mutex_t *restrict mutex, const struct timespec *restrict deadline) {
	if (!real_timed_wait) find_functions();
	if (shared && checker_function && !self && !is_identified) is_checker = runs_checker();
	is_identified = 1;
	if (is_checker && shared->phase != STOPPING) {
		pthread_mutex_unlock(mutex);
		await_request();
		pthread_mutex_lock(mutex);
		return ETIMEDOUT;
	}
	if (!waiting) {
		struct timespec real_deadline = to_kernel_time(deadline);
		return real_timed_wait(condition, mutex, &real_deadline);
	}
	int64_t end = deadline->tv_sec > INT32_MAX ? 0 : (int64_t)deadline->tv_sec * MICROS + deadline->tv_nsec / 1000;
	if (end && shared->now >= end) return ETIMEDOUT;
	pthread_mutex_unlock(mutex);
	park_until(end);
	pthread_mutex_lock(mutex);
	return 0;
}
