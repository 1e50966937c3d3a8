// Clocks and sleeps. All clocks show the simulator's, but those of the processor's time.
#include "application.h"
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

int clock_gettime(clockid_t clock, struct timespec *t) {
	if (!virtual() || is_cpu_time(clock)) return told(KERNEL(SYS_clock_gettime, clock, t));
	if (turns()) {
		spins(AT_MEMORY);
		note_poll(is_wall(clock) ? READS_TIME_OF_DAY : READS_MONOTONIC);
	}
	if (is_wall(clock)) touch_clock();
	*t = timespec_of(is_wall(clock) ? now + ahead : now);
	return 0;
}

int timespec_get(struct timespec *t, int base) { return clock_gettime(CLOCK_REALTIME, t) ? 0 : base; }

int gettimeofday(struct timeval *t, void *zone) {
	struct timespec s;
	clock_gettime(CLOCK_REALTIME, &s);
	*t = (struct timeval){s.tv_sec, s.tv_nsec / 1000};
	return 0;
}

time_t time(time_t *t) {
	struct timespec s;
	clock_gettime(CLOCK_REALTIME, &s);
	if (t) *t = s.tv_sec;
	return s.tv_sec;
}

// A JVM that stops its threads for a dump looks at them every 10 microseconds. If time passed
// there, the request would leave before the dump that locates it.
enum { SAFEPOINT_POLL = 10000 };
int free_safepoint_polls;

int clock_nanosleep(clockid_t clock, int flags, const struct timespec *t, struct timespec *left) {
	if (!turns()) return -KERNEL(SYS_clock_nanosleep, clock, flags, t, left);
	if (t->tv_sec < 0 || t->tv_nsec < 0 || t->tv_nsec >= SECOND) return EINVAL;
	if (free_safepoint_polls && !flags && nanoseconds(t) == SAFEPOINT_POLL) {
		free_safepoint_polls--;
		return await(NEVER, ready_now, 0) < 0 ? EINTR : 0;
	}
	int64_t deadline = flags & TIMER_ABSTIME ? at(clock, t) : after(t);
	if (!await(deadline, ready_never, 0)) return 0;
	if (left && !(flags & TIMER_ABSTIME)) *left = timespec_of(deadline > now ? deadline - now : 0);
	return EINTR;
}

int nanosleep(const struct timespec *t, struct timespec *left) {
	int error = clock_nanosleep(CLOCK_MONOTONIC, 0, t, left);
	return error ? told(-error) : 0;
}

int usleep(useconds_t us) {
	struct timespec t = timespec_of(us * INT64_C(1000));
	return nanosleep(&t, 0);
}

unsigned sleep(unsigned seconds) {
	struct timespec t = {seconds, 0};
	return nanosleep(&t, &t) ? t.tv_sec : 0;
}
