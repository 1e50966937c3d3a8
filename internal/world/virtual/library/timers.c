// Timers that are descriptors, as event loops use them. Each is an eventfd, which counts up
// when the simulator's clock says so.
#include "turns.h"
#include <poll.h>
#include <sys/timerfd.h>

static struct timer {
	int fd, clock;
	int64_t at, every;
} timers[1024];
static int made;

static struct timer *find(int fd) {
	for (struct timer *t = timers; turns() && t < timers + made; t++)
		if (t->fd == fd) return t;
	return 0;
}

int is_timer(int fd) { return find(fd) != 0; }

void forget_timer(int fd) {
	struct timer *t = find(fd);
	if (t) *t = timers[--made];
}

int64_t ring_timers(void) {
	int64_t first = NEVER;
	for (struct timer *t = timers; t < timers + made; t++) {
		if (due(t->at) <= now) {
			int64_t times = t->every ? (now - due(t->at)) / t->every + 1 : 1;
			KERNEL(SYS_write, t->fd, &times, sizeof times);
			t->at = t->every && t->every != NEVER ? t->at + (t->at < 0 ? -times : times) * t->every : NEVER;
		}
		if (due(t->at) < first) first = due(t->at);
	}
	return first;
}

int timerfd_create(int clock, int flags) {
	if (!turns()) return told(KERNEL(SYS_timerfd_create, clock, flags));
	if (made == sizeof timers / sizeof *timers) return told(-EMFILE);
	long fd = KERNEL(SYS_eventfd2, 0, flags); // they have the same flags
	if (fd >= 0) timers[made++] = (struct timer){fd, clock, NEVER, 0};
	return told(fd);
}

int timerfd_gettime(int fd, struct itimerspec *left) {
	struct timer *t = find(fd);
	if (!t) return told(KERNEL(SYS_timerfd_gettime, fd, left));
	ring_timers();
	*left = (struct itimerspec){timespec_of(t->every), timespec_of(t->at == NEVER ? 0 : due(t->at) - now)};
	return 0;
}

int timerfd_settime(int fd, int flags, const struct itimerspec *to, struct itimerspec *left) {
	struct timer *t = find(fd);
	if (!t) return told(KERNEL(SYS_timerfd_settime, fd, flags, to, left));
	if (left) timerfd_gettime(fd, left);
	int64_t rung;
	struct pollfd p = {fd, POLLIN, 0};
	if (KERNEL(SYS_ppoll, &p, 1, &(struct timespec){0}, 0, 8) > 0) KERNEL(SYS_read, fd, &rung, sizeof rung);
	t->at = expiry(t->clock, flags & TFD_TIMER_ABSTIME, &to->it_value);
	t->every = nanoseconds(&to->it_interval);
	return 0;
}
