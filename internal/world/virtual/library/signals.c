// Timers that expire as signals. The alarm of alarm(2) and setitimer(2) runs in virtual time
// and interrupts the main thread. POSIX timers are not simulated: one that expires ends the run.
#include "guest.h"
#include "threads.h"
#include <dlfcn.h>
#include <signal.h>
#include <sys/time.h>
#include <unistd.h>

static int64_t alarm_at = NEVER, alarm_interval;
int alarm_pending;

enum { MAX_POSIX_TIMERS = 64 };
// The program knows a timer by the address of its entry: a copy does not inherit the kernel's
// timers, and makes them anew under other IDs.
static struct posix_timer {
	enum { UNUSED, SIMULATED, REAL } kind;
	clockid_t clock;
	int64_t at, interval;
	// Of a real one: the kernel's ID, and what a copy needs to make it again.
	int id;
	struct sigevent event;
	struct itimerspec left;
} posix_timers[MAX_POSIX_TIMERS];
static int posix_count; // no entry from here on has been used

// has_cpu_timer is set once the program has created a timer that counts CPU time.
static int has_cpu_timer;

static int delivered = SIGALRM;

static struct sigaction action_of(int signal) {
	struct sigaction action = {0};
	sigaction(signal, 0, &action);
	return action;
}

// A guest has to return from its call for the handler to run, and then repeats the call.
int alarm_restarts(void) { return !guest_call && action_of(delivered).sa_flags & SA_RESTART; }

void cancel_alarm(void) {
	alarm_at = NEVER;
	alarm_interval = alarm_pending = posix_count = has_cpu_timer = 0;
}

int64_t expire_signal_timers(void) {
	if (alarm_at <= now) {
		alarm_at = alarm_interval ? now + alarm_interval - (now - alarm_at) % alarm_interval : NEVER;
		if (action_of(SIGALRM).sa_handler != SIG_IGN) alarm_pending = SIGALRM;
		if (alarm_pending && threads[0].ended) unsupported(BLOCKED_ALARM);
	}
	int64_t first = alarm_at;
	for (struct posix_timer *t = posix_timers; t < posix_timers + posix_count; t++) {
		if (t->kind != SIMULATED) continue;
		if (due(t->at) <= now) unsupported(POSIX_TIMER);
		if (due(t->at) < first) first = due(t->at);
	}
	return first;
}

void deliver_alarm(void) {
	if (!alarm_pending || self != 0) return;
	delivered = alarm_pending;
	alarm_pending = 0;
	sigset_t blocked;
	pthread_sigmask(SIG_BLOCK, 0, &blocked);
	if (guest_call) blocked = guest_call->uc_sigmask;
	// The handler runs before tgkill returns. In a copy, the main thread need not have the ID of the process.
	if (!sigismember(&blocked, delivered)) KERNEL(SYS_tgkill, process, KERNEL(SYS_gettid), delivered);
	else if (delivered == SIGALRM) unsupported(BLOCKED_ALARM);
	else KERNEL(SYS_kill, process, delivered);
}

static int64_t duration_of(struct timeval t) { return nanoseconds(&(struct timespec){t.tv_sec, t.tv_usec * 1000}); }
static struct timeval timeval_of(int64_t ns) { return (struct timeval){ns / SECOND, ns % SECOND / 1000}; }

int getitimer(__itimer_which_t which, struct itimerval *left) {
	if (!turns() || which != ITIMER_REAL) return told(KERNEL(SYS_getitimer, which, left));
	int64_t remaining = alarm_at == NEVER ? 0 : alarm_at - now > 1000 ? alarm_at - now : 1000;
	*left = (struct itimerval){timeval_of(alarm_interval), timeval_of(remaining)};
	return 0;
}

int setitimer(__itimer_which_t which, const struct itimerval *to, struct itimerval *left) {
	if (!turns() || which != ITIMER_REAL) return told(KERNEL(SYS_setitimer, which, to, left));
	struct itimerval value = to ? *to : (struct itimerval){0};
	if (value.it_value.tv_sec < 0 || (unsigned long)value.it_value.tv_usec >= 1000000) return told(-EINVAL);
	if (left) getitimer(which, left);
	int64_t delay = duration_of(value.it_value), interval = duration_of(value.it_interval);
	alarm_at = delay && delay != NEVER ? now + delay : NEVER;
	alarm_interval = delay && interval != NEVER ? interval : 0;
	return 0;
}

static int64_t set_alarm(int64_t delay, int64_t interval) {
	struct itimerval left = {0};
	setitimer(ITIMER_REAL, &(struct itimerval){timeval_of(interval), timeval_of(delay)}, &left);
	return duration_of(left.it_value);
}

unsigned alarm(unsigned seconds) {
	int64_t left = set_alarm(seconds * SECOND, 0);
	return left && left < SECOND ? 1 : (left + SECOND / 2) / SECOND; // 0 would mean that none was set
}

useconds_t ualarm(useconds_t delay, useconds_t interval) {
	return set_alarm(delay * INT64_C(1000), interval * INT64_C(1000)) / 1000;
}

int pause(void) {
	if (turns() && (application() || (self == 0 && alarm_at != NEVER))) return told(await(NEVER, ready_never, 0));
	return told(KERNEL(SYS_ppoll, 0, 0, 0, 0, 8));
}

static struct posix_timer *find(timer_t id) {
	uintptr_t offset = (uintptr_t)id - (uintptr_t)posix_timers;
	return offset < sizeof posix_timers ? id : 0;
}

static long create_real(struct posix_timer *t) { return KERNEL(SYS_timer_create, t->clock, &t->event, &t->id); }

// Ruby up to 3.2 repeats its own wake-ups with a SIGVTALRM timer. The program does not see
// that timer, so it may stay in real time, like those that measure CPU time.
int timer_create(clockid_t clock, struct sigevent *event, timer_t *id) {
	NEXT(timer_create);
	if (!real) return told(-ENOSYS);
	has_cpu_timer |= is_cpu_time(clock);
	if (!turns() || is_cpu_time(clock)) return real(clock, event, id);
	struct posix_timer *t = posix_timers;
	while (t < posix_timers + posix_count && t->kind != UNUSED) t++;
	if (t == posix_timers + MAX_POSIX_TIMERS) unsupported(POSIX_TIMER);
	struct posix_timer made = {SIMULATED, clock, NEVER};
	if (event && event->sigev_notify == SIGEV_SIGNAL && event->sigev_signo == SIGVTALRM) {
		made.kind = REAL;
		made.event = *event;
		if (told(create_real(&made))) return -1;
	}
	*t = made;
	if (t == posix_timers + posix_count) posix_count++;
	*id = t;
	return 0;
}

int timer_gettime(timer_t id, struct itimerspec *left) {
	NEXT(timer_gettime);
	struct posix_timer *t = find(id);
	if (!t) return real(id, left);
	if (t->kind == REAL) return told(KERNEL(SYS_timer_gettime, t->id, left));
	*left = (struct itimerspec){timespec_of(t->interval), timespec_of(t->at == NEVER ? 0 : due(t->at) - now)};
	return 0;
}

int timer_settime(timer_t id, int flags, const struct itimerspec *to, struct itimerspec *left) {
	struct posix_timer *t = find(id);
	if (!t) {
		NEXT(timer_settime); // not earlier: Ruby calls this in signal handlers
		return real(id, flags, to, left);
	}
	if (t->kind == REAL) return told(KERNEL(SYS_timer_settime, t->id, flags, to, left));
	if (left) timer_gettime(id, left);
	t->at = expiry(t->clock, flags & TIMER_ABSTIME, &to->it_value);
	t->interval = nanoseconds(&to->it_interval);
	return 0;
}

int timer_getoverrun(timer_t id) {
	NEXT(timer_getoverrun);
	struct posix_timer *t = find(id);
	if (!t) return real(id);
	return t->kind == REAL ? told(KERNEL(SYS_timer_getoverrun, t->id)) : 0;
}

int timer_delete(timer_t id) {
	NEXT(timer_delete);
	struct posix_timer *t = find(id);
	if (!t) return real(id);
	if (t->kind == REAL) KERNEL(SYS_timer_delete, t->id);
	t->kind = UNUSED;
	return 0;
}

int counts_cpu_time(void) {
	struct itimerval user = {0}, all = {0};
	KERNEL(SYS_getitimer, ITIMER_VIRTUAL, &user);
	KERNEL(SYS_getitimer, ITIMER_PROF, &all);
	return has_cpu_timer || timerisset(&user.it_value) || timerisset(&all.it_value);
}

void suspend_timers(void) {
	for (struct posix_timer *t = posix_timers; t < posix_timers + posix_count; t++)
		if (t->kind == REAL) KERNEL(SYS_timer_settime, t->id, 0, &(struct itimerspec){0}, &t->left);
}

void renew_timers(void) {
	for (struct posix_timer *t = posix_timers; t < posix_timers + posix_count; t++)
		if (t->kind == REAL && !create_real(t)) KERNEL(SYS_timer_settime, t->id, 0, &t->left, 0);
}
