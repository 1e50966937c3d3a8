// The clocks of the server. Sessions have virtual time. The other threads need a clock that runs, or they would spin.
// Theirs is years behind, so that no timer of a session, such as MariaDB's statement timeout, is ever due for them.
#define _GNU_SOURCE
#include "mysql.h"
#include <dlfcn.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <unistd.h>

// BACKGROUND_START is 2020-01-01, and a monotonic clock is always below FIRST_TIME_OF_DAY.
enum { BACKGROUND_START = 1577836800, FIRST_TIME_OF_DAY = 1000000000, YEAR = 365 * 24 * 3600 };

// fast_clock is null until the library is loaded, and an allocator may read the clock before.
static int (*fast_clock)(clockid_t, struct timespec *);
static int64_t background_lag;
static _Atomic int64_t steady_offset, latest_steady;

static int read_kernel_clock(clockid_t clock, struct timespec *t) {
	return fast_clock ? fast_clock(clock, t) : syscall(SYS_clock_gettime, clock, t);
}

static int64_t kernel_time(clockid_t clock) {
	struct timespec t;
	read_kernel_clock(clock, &t);
	return (int64_t)t.tv_sec * NANOS + t.tv_nsec;
}

__attribute__((constructor)) static void attach(void) {
	fast_clock = dlsym(RTLD_NEXT, "clock_gettime");
	if (!getenv("HOLDFAST_DATABASE") || !attach_shared()) return;
	background_lag = kernel_time(CLOCK_REALTIME) - (int64_t)BACKGROUND_START * NANOS;
	// InnoDB ends the server if a session seems to have waited for a latch since long ago.
	latest_steady = kernel_time(CLOCK_MONOTONIC) + (int64_t)YEAR * NANOS;
}

static int64_t time_of_day(void) {
	if (!self) return kernel_time(CLOCK_REALTIME) - background_lag;
	follow_transaction(0);
	return shared->now * 1000;
}

int clock_gettime(clockid_t clock, struct timespec *t) {
	if (clock != CLOCK_REALTIME && clock != CLOCK_REALTIME_COARSE) return read_kernel_clock(clock, t);
	int64_t now = time_of_day();
	*t = (struct timespec){now / NANOS, now % NANOS};
	return 0;
}

int gettimeofday(struct timeval *restrict t, void *restrict zone) {
	int64_t now = time_of_day() / 1000;
	*t = (struct timeval){now / MICROS, now % MICROS};
	return 0;
}

time_t time(time_t *result) {
	time_t now = time_of_day() / NANOS;
	if (result) *result = now;
	return now;
}

struct timespec to_kernel_time(const struct timespec *deadline) {
	if (deadline->tv_sec < FIRST_TIME_OF_DAY || deadline->tv_sec > INT32_MAX) return *deadline;
	int64_t at = (int64_t)deadline->tv_sec * NANOS + deadline->tv_nsec - time_of_day() + kernel_time(CLOCK_REALTIME);
	return (struct timespec){at / NANOS, at % NANOS};
}

// MySQL measures the wait for a row with std::chrono::steady_clock, and its other timeouts with the kernel's clock.
int64_t steady_now(void) __asm__("_ZNSt6chrono3_V212steady_clock3nowEv");

int64_t steady_now(void) {
	if (!self && !is_checker) return kernel_time(CLOCK_MONOTONIC);
	return latest_steady = shared->now * 1000 + steady_offset;
}

void advance_steady_clock(void) {
	enum { GAP = 10 }; // exceeds the second that MySQL leaves between two searches for timeouts
	steady_offset = latest_steady + (int64_t)GAP * NANOS - shared->now * 1000;
}

// MySQL's statement timeout is a timer of the kernel. It would fire at a moment of real time, so it is put off.
int timer_settime(timer_t timer, int flags, const struct itimerspec *restrict value, struct itimerspec *restrict old) {
	__typeof__(timer_settime) *real = dlsym(RTLD_NEXT, "timer_settime");
	struct itimerspec later = *value;
	if (self && (value->it_value.tv_sec || value->it_value.tv_nsec)) later.it_value.tv_sec = YEAR;
	return real(timer, flags, &later, old);
}

// No data has to survive a crash of the machine.
int fsync(int fd) { return 0; }
int fdatasync(int fd) { return 0; }
