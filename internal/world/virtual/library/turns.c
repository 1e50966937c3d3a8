// The threads of the program, and their turns.
#include "guest.h"
#include "threads.h"
#include <dlfcn.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/futex.h>
#include <poll.h>
#include <pthread.h>
#include <sched.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <unistd.h>

struct thread threads[MAX_THREADS];
int count, process, simulator = -1;
__thread int self = -1;
static int sleepers;
static int64_t sleeps, spun;
static pthread_key_t leaving;

int64_t now, ahead;

int virtual(void) { return simulator >= 0; }
int turns(void) { return self >= 0; }

void tell(int64_t what, int64_t a, int64_t b, int fd) {
	if (application()) reconnect();
	struct question q = {what, a, b};
	char room[CMSG_SPACE(sizeof fd)] = {0};
	struct iovec part = {&q, sizeof q};
	struct msghdr message = {.msg_iov = &part, .msg_iovlen = 1};
	if (fd >= 0) {
		message.msg_control = room;
		message.msg_controllen = sizeof room;
		struct cmsghdr *c = CMSG_FIRSTHDR(&message);
		c->cmsg_level = SOL_SOCKET;
		c->cmsg_type = SCM_RIGHTS;
		c->cmsg_len = CMSG_LEN(sizeof fd);
		memcpy(CMSG_DATA(c), &fd, sizeof fd);
	}
	while (KERNEL(SYS_sendmsg, simulator, &message, MSG_NOSIGNAL) == -EINTR) {}
}

void tell_text(int64_t what, int64_t a, const char *text) {
	size_t size = strnlen(text, PATH_MAX);
	tell(what, a, size, -1);
	while (size && KERNEL(SYS_sendto, simulator, text, size, MSG_NOSIGNAL) == -EINTR) {}
}

int64_t ask_text(int64_t what, int64_t a, const char *text) {
	int64_t value;
	long r;
	tell_text(what, a, text);
	while ((r = KERNEL(SYS_recvfrom, simulator, &value, sizeof value, MSG_WAITALL)) == -EINTR) {}
	if (r != sizeof value) KERNEL(SYS_exit_group, 0); // the run is over
	return value;
}

void unsupported(enum feature feature) {
	tell(UNSUPPORTED, feature, 0, -1);
	for (;;) KERNEL(SYS_exit_group, 1);
}

#ifdef SERVER
static int ran;

static void ask(int64_t what, int64_t a) {
	if (exchange(what, a)) spun = 0;
}
#else
// ran is set if a thread has run since the simulator last answered. Another process of the
// application may then have work.
static int ran = 1;

// end_disconnected ends an adapter that can no longer reach the simulator. Its error shows the message.
static void end_disconnected(void) {
	static const char why[] = "holdfast: this program has closed or replaced file descriptor 3, "
		"which connects it to the simulator\n";
	KERNEL(SYS_write, 2, why, sizeof why - 1);
	KERNEL(SYS_exit_group, 1);
}

// ask tells the simulator something, and hears what time it is then.
static void ask(int64_t what, int64_t a) {
	struct answer answer = {0};
	stamp_open_files();
	do {
		long r;
		tell(what, a, ran, -1);
		// One that waits in the read is also woken when its question is taken.
		KERNEL(SYS_ppoll, (&(struct pollfd){simulator, POLLIN, 0}), 1, 0, 0, 8);
		while ((r = KERNEL(SYS_recvfrom, simulator, &answer, sizeof answer, MSG_WAITALL)) == -EINTR) {}
		if ((r == -EBADF || r == -ENOTSOCK) && !application()) end_disconnected();
		if (r != sizeof answer) KERNEL(SYS_exit_group, 0); // the run is over
		if (answer.order && !application()) stop_compiler();
		if (answer.order == KEEP) keep(answer.seed);
		if (answer.order == PROBE) report_obstacle(answer.seed);
		if (answer.order == CHILD) update_adopted(answer.seed, answer.signal);
	} while (answer.order);
	now = answer.now;
	ahead = answer.ahead;
	if (answer.seed) reseed(answer.seed);
	if (answer.signal) alarm_pending = answer.signal;
	if (answer.signal && threads[0].ended) KERNEL(SYS_kill, process, answer.signal);
	ran = what != WAIT;
	spun = 0;
}

void ask_touch(int is_sharing, int keeps_spins) {
	int64_t spun_before = spun;
	ask(TOUCH, is_sharing);
	if (keeps_spins) spun = spun_before;
}
#endif

void rouse(struct thread *t, int why) {
	int frozen = t->frozen != 0;
	t->turn = why;
	if (frozen) thaw(t);
	else KERNEL(SYS_futex, &t->turn, FUTEX_WAKE_PRIVATE, 1);
}

static void give(int to) { rouse(&threads[to], RUN); }

// One look at the descriptors of all threads: a JVM has dozens that wait for theirs.
static struct pollfd needed[sizeof threads / sizeof *threads];

static void look(void) {
	for (int i = 0; i < count; i++)
		if (!threads[i].needs) needed[i].fd = -1;
	while (KERNEL(SYS_ppoll, needed, count, &(struct timespec){0}, 0, 8) == -EINTR) {}
}

// lender is the thread that gets the turn back when the running one waits or ends, or -1.
static int lender = -1;

// next chooses who runs: the first behind this thread that can, or whose time has come.
static int next(int behind) {
	if (lender >= 0) return lender;
	for (;;) {
		notice_child_signal();
		int64_t first = ring_timers(), signal = expire_signal_timers();
		if (signal < first) first = signal;
		for (int i = 1, looked = 0; i <= count; i++) {
			int k = (behind + i) % count;
			struct thread *t = &threads[k];
			if (!t->waits || t->stopped) continue;
			if (t->needs && !looked++) look();
			t->result = t->needs && !t->needs->revents ? 0 : t->ready(t->arg);
			if (!t->result && due(t->deadline) > now && (t->interrupted || (k == 0 && alarm_pending))) t->result = -EINTR;
			if (t->result || due(t->deadline) <= now) {
				t->waits = t->interrupted = 0;
				ran = 1;
				return k;
			}
			if (due(t->deadline) < first) first = due(t->deadline);
		}
		ask(WAIT, first);
	}
}

// last_ended is the thread in whose place another one is woken to SCHEDULE.
static int last_ended;

static void park(void) {
	struct thread *t = &threads[self];
	for (int why; (why = atomic_exchange(&t->turn, PARKED)) != RUN;) {
		if (why == FREEZE) freeze();
		else if (why == KEEP_FOR_OTHER) keep_for_other();
		else if (why == SCHEDULE) give(next(last_ended));
		else KERNEL(SYS_futex, &t->turn, FUTEX_WAIT_PRIVATE, PARKED, 0);
	}
}

void lend_turn(struct thread *t) {
	if (!t->waits || !t->on || !t->woken) return;
	int error = errno;
	int64_t spun_before = spun;
	t->waits = spun = 0;
	t->result = 1;
	lender = self;
	rouse(t, RUN);
	park();
	lender = -1;
	spun = spun_before;
	errno = error;
}

// suspend is await without the delivery of an alarm. A handler may leave with longjmp, so it
// runs only after the wait has been cleaned up.
static long suspend(int64_t deadline, long (*ready)(void *), void *arg) {
	struct thread *t = &threads[self];
	t->ready = ready;
	t->arg = arg;
	t->deadline = deadline;
	t->waits = 1;
	int to = next(self);
	if (to != self) {
		give(to);
		park();
	}
	return t->result;
}

// end_wait follows suspend. A wait that had no time from its start, and has found nothing, is a poll.
static long end_wait(long result, int64_t deadline, int64_t began) {
	deliver_alarm();
	if (!result && due(deadline) <= began) note_poll(WAITS_NO_TIME);
	return result;
}

long await(int64_t deadline, long (*ready)(void *), void *arg) {
	int64_t began = now;
	return end_wait(suspend(deadline, ready, arg), deadline, began);
}

long await_readable(int fd, int64_t deadline, long (*ready)(void *), void *arg) {
	needed[self] = (struct pollfd){fd, POLLIN, 0};
	threads[self].needs = &needed[self];
	int64_t began = now;
	long result = suspend(deadline, ready, arg);
	threads[self].needs = 0;
	return end_wait(result, deadline, began);
}

long ready_now(void *nothing) { return 1; }
long ready_never(void *nothing) { return 0; }

void pass_time(int64_t span) {
	struct polling *p = &threads[self].polling;
	int is_polling = p->instant == now;
	await(now + span, ready_never, 0);
	if (is_polling) p->instant = now;
}

// The first looks are free: a start of the JVM has a hundred thousand.
void spins(enum look look) {
	if ((spun += look) > 1000000) pass_time(1000);
}

static long woken(void *t) { return ((struct thread *)t)->woken; }

int sleep_on(const void *what, int64_t deadline) {
	struct thread *t = &threads[self];
	t->on = what;
	t->woken = 0;
	t->since = ++sleeps;
	sleepers++;
	int64_t began = now;
	int came = suspend(deadline, woken, t);
	sleepers--;
	t->on = 0;
	return end_wait(came, deadline, began);
}

int wake(const void *what, int most) {
	int n = 0;
	for (; sleepers && n < most; n++) {
		struct thread *first = 0;
		for (int i = 0; i < count; i++) {
			struct thread *t = &threads[i];
			if (t->on == what && !t->woken && (!first || t->since < first->since)) first = t;
		}
		if (!first) break;
		first->woken = 1;
	}
	return n;
}

// leave runs when a thread ends, in the last round of destructors.
static void leave(void *round) {
	if ((intptr_t)round < PTHREAD_DESTRUCTOR_ITERATIONS) {
		pthread_setspecific(leaving, (char *)round + 1);
		return;
	}
	threads[self].ended = 1;
#ifndef SERVER
	// The thread that waits for the simulator becomes the main thread of every copy, so it must
	// be one that stays.
	if ((application() || !original_id()) && !threads[0].ended) {
		last_ended = self;
		self = -1;
		rouse(&threads[0], SCHEDULE);
		return;
	}
#endif
	int to = next(self);
	self = -1;
	give(to);
}

struct start {
	void *(*run)(void *), *arg;
	int self;
};

static void *started(void *p) {
	struct start s = *(struct start *)p;
	self = s.self;
	park();
	prepare_guest_thread();
	free(p);
	pthread_setspecific(leaving, (void *)1);
	return s.run(s.arg);
}

// place is where a new thread goes: into that of one that has ended, if there is one.
static int place(void) {
	for (int i = 1; i < count; i++) // the first place is the main thread's
		if (threads[i].ended && !threads[i].joined) return i;
	return count < (int)(sizeof threads / sizeof *threads) ? count : -1;
}

int pthread_create(pthread_t *id, const pthread_attr_t *how, void *(*run)(void *), void *arg) {
	static int (*real)(pthread_t *, const pthread_attr_t *, void *(*)(void *), void *);
	if (!real) real = dlsym(RTLD_NEXT, "pthread_create");
	if (!turns()) return real(id, how, run, arg);
	int at = place();
	struct start *s = at < 0 ? 0 : malloc(sizeof *s);
	if (!s) return EAGAIN;
	*s = (struct start){run, arg, at};
	threads[at] = (struct thread){.ended = 1};
	int r = real(id, how, started, s);
	if (r) {
		free(s);
		return r;
	}
	threads[at] = (struct thread){.id = *id, .waits = 1, .ready = ready_now, .deadline = NEVER};
	if (at == count) count++;
	return 0;
}

static long ended(void *t) { return ((struct thread *)t)->ended; }

int pthread_join(pthread_t id, void **result) {
	static int (*real)(pthread_t, void **);
	if (!real) real = dlsym(RTLD_NEXT, "pthread_join");
	for (int i = 0; turns() && i < count; i++) {
		struct thread *t = &threads[i];
		if (t->ended || t->id != id) continue;
		t->joined++;
		while (await(NEVER, ended, t) < 0) {}
		t->joined--;
		break;
	}
	return real(id, result);
}

int sched_yield(void) {
	if (!turns()) return told(KERNEL(SYS_sched_yield));
	spins(AT_MEMORY);
	note_poll(WAITS_NO_TIME);
	await(NEVER, ready_now, 0);
	return 0;
}

// The program has one processor on every machine: runtimes choose their collectors and the
// sizes of their pools by that.
int sched_getaffinity(pid_t of, size_t size, cpu_set_t *cores) {
	memset(cores, 0, size);
	if (!virtual()) return told(KERNEL(SYS_sched_getaffinity, of, size, cores)) < 0 ? -1 : 0;
	CPU_SET_S(0, size, cores);
	return 0;
}

// What the program starts ends with it, also where nobody is left to end it.
static void follow_parent(int program) {
	KERNEL(SYS_prctl, PR_SET_PDEATHSIG, SIGKILL);
	if (KERNEL(SYS_kill, program, 0) == -ESRCH) _exit(1); // it ended before the kernel was told
}

#ifndef SERVER // see server/fork.c
// alone is called in a fork of the program: it lives in real time, like every program that
// this one starts. That of an application stays in virtual time, with the thread that forked.
static void alone(void) {
	if (controlled()) {
		threads[0] = (struct thread){.id = pthread_self()};
		self = sleepers = 0;
		count = 1;
		cancel_alarm();
		start_child();
		ask(HELLO, process);
		return;
	}
	KERNEL(SYS_close, simulator);
	simulator = self = -1;
	follow_parent(process);
}
#endif

// The variables of the environment that lead to the simulator. A program that takes the
// place of this one, as after exec in a script, is held to virtual time too; one that it
// starts has another process number, and is not.
#define SIMULATOR "HOLDFAST_SIMULATOR"
#define PROCESS "HOLDFAST_PROCESS"
#define APPLICATION "HOLDFAST_APPLICATION"
#define LAUNCHER "HOLDFAST_LAUNCHER"

static void start_turns(void) {
	pthread_key_create(&leaving, leave);
#ifndef SERVER
	pthread_atfork(0, 0, alone);
#endif
	self = 0;
	count = 1;
	threads[0].id = pthread_self();
	note_lines((int[]){simulator, 0, 1, 2});
#ifndef SERVER
	replace_stdin();
#endif
	ask(HELLO, process);
}

__attribute__((constructor)) static void begin(int argc, char **argv) {
	const char *fd = getenv(SIMULATOR), *first = getenv(PROCESS);
	if (!fd) return;
	process = KERNEL(SYS_getpid);
#ifndef SERVER
	if (getenv(APPLICATION)) {
		start_application(getenv(APPLICATION));
		start_turns();
		start_guest(argv);
		return;
	}
#endif
	if (first && (int)parse_number(first, 10) != process) {
		if (*fd) KERNEL(SYS_close, parse_number(fd, 10));
		setenv(SIMULATOR, "", 1);
		follow_parent(parse_number(first, 10));
		return;
	}
	char id[24];
	snprintf(id, sizeof id, "%d", process);
	setenv(PROCESS, id, 1);
	simulator = parse_number(fd, 10);
	start_turns();
	if (!getenv(LAUNCHER)) start_guest(argv);
}
