// What threads of the program wait for among themselves. The C library's own mutexes hold
// who has them; who wants one that is taken sleeps here.
#include "application.h"
#include <dlfcn.h>
#include <linux/futex.h>
#include <pthread.h>
#include <sched.h>
#include <semaphore.h>
#include <stdarg.h>
#include <string.h>
#include <unistd.h>

static int try_down(void *s) { return sem_trywait(s) ? EBUSY : 0; }

static long is_up(void *s) {
	int value = 0;
	return !sem_getvalue(s, &value) && value > 0;
}

// take tries again and again, and sleeps on the lock in between.
static int take(void *lock, int (*try)(void *), int64_t deadline) {
	int r;
	while ((r = try(lock)) == EBUSY) {
		int woken = 1;
		if (!turns()) KERNEL(SYS_sched_yield);
		else if (try == try_down && application()) woken = await(deadline, is_up, lock); // another process may post it
		else woken = sleep_on(lock, deadline);
		if (!woken) return ETIMEDOUT;
		// Of all locks, a signal interrupts only a semaphore.
		if (woken < 0 && try == try_down && (deadline != NEVER || !alarm_restarts())) return EINTR;
	}
	return r;
}

#define TRY(f) ((int (*)(void *))f)
#define REAL(f) \
	static int (*real)(void *); \
	if (!real) real = dlsym(RTLD_NEXT, f)

int pthread_mutex_lock(pthread_mutex_t *m) { return take(m, TRY(pthread_mutex_trylock), NEVER); }
int pthread_mutex_timedlock(pthread_mutex_t *m, const struct timespec *t) {
	return pthread_mutex_clocklock(m, CLOCK_REALTIME, t);
}
int pthread_mutex_clocklock(pthread_mutex_t *m, clockid_t clock, const struct timespec *t) {
	return take(m, TRY(pthread_mutex_trylock), at(clock, t));
}

static int release(pthread_mutex_t *m) {
	REAL("pthread_mutex_unlock");
	int r = real(m);
	wake(m, 1);
	return r;
}

int pthread_mutex_unlock(pthread_mutex_t *m) {
	int r = release(m);
#ifndef SERVER
	run_compiler();
#endif
	return r;
}

int pthread_rwlock_rdlock(pthread_rwlock_t *l) { return take(l, TRY(pthread_rwlock_tryrdlock), NEVER); }
int pthread_rwlock_wrlock(pthread_rwlock_t *l) { return take(l, TRY(pthread_rwlock_trywrlock), NEVER); }
int pthread_rwlock_unlock(pthread_rwlock_t *l) {
	REAL("pthread_rwlock_unlock");
	int r = real(l);
	wake(l, ALL);
	return r;
}

// Every function on conditions is replaced here, so their memory is this library's to lay out.
// It holds only the clock; the zeros of PTHREAD_COND_INITIALIZER mean CLOCK_REALTIME.
int pthread_cond_init(pthread_cond_t *c, const pthread_condattr_t *attributes) {
	clockid_t clock = CLOCK_REALTIME;
	if (attributes) pthread_condattr_getclock(attributes, &clock);
	memset(c, 0, sizeof *c);
	memcpy(c, &clock, sizeof clock);
	return 0;
}

// A waiter sleeps on the condition's address. A thread that takes no turns, or that handles an
// alarm, wakes spuriously, which POSIX allows.
static int wait_on(pthread_cond_t *c, pthread_mutex_t *m, int64_t deadline) {
	release(m);
	int woken = 1;
	if (turns()) woken = sleep_on(c, deadline);
	else KERNEL(SYS_sched_yield);
	pthread_mutex_lock(m);
	return woken ? 0 : ETIMEDOUT;
}
int pthread_cond_wait(pthread_cond_t *c, pthread_mutex_t *m) { return wait_on(c, m, NEVER); }
int pthread_cond_timedwait(pthread_cond_t *c, pthread_mutex_t *m, const struct timespec *t) {
	clockid_t clock;
	memcpy(&clock, c, sizeof clock);
	return wait_on(c, m, at(clock, t));
}
int pthread_cond_clockwait(pthread_cond_t *c, pthread_mutex_t *m, clockid_t clock, const struct timespec *t) {
	return wait_on(c, m, at(clock, t));
}
int pthread_cond_signal(pthread_cond_t *c) { return wake(c, 1) * 0; }
int pthread_cond_broadcast(pthread_cond_t *c) { return wake(c, ALL) * 0; }
int pthread_cond_destroy(pthread_cond_t *c) { return 0; }

static int down(sem_t *s, int64_t deadline) { return told(-take(s, try_down, deadline)); }
int sem_wait(sem_t *s) { return down(s, NEVER); }
int sem_timedwait(sem_t *s, const struct timespec *t) { return down(s, at(CLOCK_REALTIME, t)); }
int sem_clockwait(sem_t *s, clockid_t clock, const struct timespec *t) { return down(s, at(clock, t)); }
int sem_post(sem_t *s) {
	REAL("sem_post");
	int r = real(s);
	wake(s, 1);
	return r;
}

// futex is the kernel's, between the threads of the program.
static long futex(int *word, int how, int value, const struct timespec *t) {
	clockid_t clock = how & FUTEX_CLOCK_REALTIME ? CLOCK_REALTIME : CLOCK_MONOTONIC;
	switch (how & FUTEX_CMD_MASK) {
	case FUTEX_WAIT:
	case FUTEX_WAIT_BITSET:
		if (*(volatile int *)word != value) return -EAGAIN;
		int woken = sleep_on(word, !t ? NEVER : (how & FUTEX_CMD_MASK) == FUTEX_WAIT ? after(t) : at(clock, t));
		return woken > 0 ? 0 : woken ? woken : -ETIMEDOUT;
	case FUTEX_WAKE:
	case FUTEX_WAKE_BITSET:
		return wake(word, value);
	}
	return -ENOSYS;
}

// Some programs make the kernel's calls by number: libuv closes sockets so.
long syscall(long number, ...) {
	va_list l;
	va_start(l, number);
	long a = va_arg(l, long), b = va_arg(l, long), c = va_arg(l, long), d = va_arg(l, long), e = va_arg(l, long),
	     f = va_arg(l, long);
	va_end(l);
	if (number == SYS_getrandom && virtual()) {
		seeded((void *)a, b);
		return b;
	}
	if (number == SYS_io_uring_setup && virtual()) return told(-ENOSYS); // it would wait past this library
#ifndef SERVER
	note_call(number, (long[3]){a, b, c});
	if (number == SYS_statx) return told(stat_extended(a, (const char *)b, c, d, (struct statx *)e));
#endif
	if (number == SYS_close) return close(a);
	if (number == SYS_futex && turns()) {
		long r = futex((int *)a, b, c, (const struct timespec *)d);
		if (r != -ENOSYS) return told(r);
	}
	return told(kernel6(number, a, b, c, d, e, f));
}
