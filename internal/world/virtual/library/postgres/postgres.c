// The library for holdfast's own PostgreSQL server. The server's clock shows the time that holdfast has put into
// shared memory, and its timers fire only when holdfast asks. A session that waits for a lock continues only when
// holdfast resumes it, so that one session runs at a time. Process IDs and random numbers repeat in every run.
#define _GNU_SOURCE
#include "../database/shared.h"
#include "transaction.h"
#include <dlfcn.h>
#include <errno.h>
#include <linux/futex.h>
#include <pwd.h>
#include <signal.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/shm.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

// Session IDs begin above the kernel's largest process ID.
enum { FIRST_ID = 5000001 };

static int64_t alarm_at;
static uint64_t draws;
static int has_accepted;

// PostgreSQL reports here what a process waits for. The first byte is the class, as in utils/wait_event.h.
extern uint32_t *my_wait_event_info __attribute__((weak));
extern const char *pgstat_get_wait_event(uint32_t info) __attribute__((weak));
enum { CLASS_LOCK = 3, CLASS_CLIENT = 6, CLASS_TIMEOUT = 9 };

__attribute__((constructor)) static void attach(void) {
	if (getenv("HOLDFAST_DATABASE") && &my_wait_event_info && attach_shared()) shared->loaded = 1;
}

int gettimeofday(struct timeval *restrict t, void *restrict zone) {
	if (!shared) return syscall(SYS_gettimeofday, t, zone);
	int64_t now = shared->now + shared->skew;
	*t = (struct timeval){now / MICROS, now % MICROS};
	return 0;
}

int clock_gettime(clockid_t clock, struct timespec *t) {
	if (!self) return syscall(SYS_clock_gettime, clock, t);
	int is_wall_clock = clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE;
	int64_t now = shared->now + (is_wall_clock ? shared->skew : 0);
	*t = (struct timespec){now / MICROS, now % MICROS * 1000};
	return 0;
}

// glibc declares some parameters with types of its own.
#ifdef __GLIBC__
typedef __itimer_which_t timer_kind;
#define SOCKET_ADDRESS __SOCKADDR_ARG
#else
typedef int timer_kind;
#define SOCKET_ADDRESS struct sockaddr *restrict
#endif

// All timeouts of a session share one alarm.
int setitimer(timer_kind which, const struct itimerval *restrict timer, struct itimerval *restrict old) {
	if (!self || which != ITIMER_REAL) return syscall(SYS_setitimer, which, timer, old);
	int64_t delay = timer->it_value.tv_sec * MICROS + timer->it_value.tv_usec;
	alarm_at = delay ? shared->now + delay : 0;
	return 0;
}

// awaits_checkpointer reports whether the session naps until the checkpointer, which runs in real time, has started or
// has room in its queue. The number of that wait event differs between releases.
static int awaits_checkpointer(void) {
	return pgstat_get_wait_event && strcmp(pgstat_get_wait_event(*my_wait_event_info), "RegisterSyncRequest") == 0;
}

static enum state waiting_state(void) {
	switch (self ? *my_wait_event_info >> 24 : 0) {
	case CLASS_LOCK: return LOCKED;
	case CLASS_CLIENT: return READING;
	case CLASS_TIMEOUT: return awaits_checkpointer() ? RUNNING : SLEEPING;
	}
	return RUNNING;
}

// fire_alarm runs the handler of the timeouts if holdfast has asked for that, and reports whether it did.
static int fire_alarm(void) {
	if (!self->due) return 0;
	self->due = 0;
	if (!alarm_at || shared->now < alarm_at) return 0;
	alarm_at = 0;
	raise(SIGALRM);
	errno = EINTR;
	return 1;
}

// DROP DATABASE waits until every session has seen a barrier.
extern volatile sig_atomic_t ProcSignalBarrierPending __attribute__((weak));

// park returns when holdfast resumes the session, or when the session must see a barrier.
static void park(enum state state) {
	pid_t postmaster = getppid();
	for (publish(self, state); self->state == state;) {
		syscall(SYS_futex, &self->state, FUTEX_WAIT, state, &(struct timespec){1, 0});
		if (getppid() != postmaster) _exit(1);
		if (&ProcSignalBarrierPending && ProcSignalBarrierPending) self->state = RUNNING;
	}
}

static int kernel_wait(int fd, struct epoll_event *events, int size, int timeout) {
	return syscall(SYS_epoll_pwait, fd, events, size, timeout, NULL, 0);
}

int epoll_wait(int fd, struct epoll_event *events, int size, int timeout) {
	enum state state = waiting_state();
	if (state == RUNNING || timeout == 0) return kernel_wait(fd, events, size, timeout);
	self->waits++;
	if (state == READING) {
		if (fire_alarm()) return -1;
		self->deadline = alarm_at;
		publish(self, READING);
		int ready = kernel_wait(fd, events, size, timeout);
		self->state = RUNNING;
		return ready;
	}
	for (int64_t end = timeout < 0 ? 0 : shared->now + (int64_t)timeout * 1000;; park(state)) {
		if (fire_alarm()) return -1;
		int ready = kernel_wait(fd, events, size, 0);
		if (ready || (end && shared->now >= end)) return ready;
		self->deadline = alarm_at && (!end || alarm_at < end) ? alarm_at : end;
	}
}

// A session's process is the one that the postmaster forks after it has accepted a connection.
int accept(int fd, SOCKET_ADDRESS address, socklen_t *restrict length) {
	int connection = accept4(fd, address, length, 0);
	has_accepted = shared && connection >= 0;
	return connection;
}

pid_t fork(void) {
	pid_t (*real)(void) = dlsym(RTLD_NEXT, "fork");
	struct session *s = has_accepted ? with_id(0) : NULL;
	has_accepted = 0;
	if (s) {
		s->deadline = s->due = s->terminated = 0;
		s->state = RUNNING;
		s->id = FIRST_ID + shared->started++;
	}
	pid_t pid = real();
	if (pid == 0) {
		self = s;
		draws = 0;
		if (s) follow_transactions();
	}
	if (!s) return pid;
	if (pid < 0) {
		s->id = 0;
		return pid;
	}
	s->pid = pid ? pid : syscall(SYS_getpid);
	return pid ? (pid_t)s->id : 0;
}

pid_t getpid(void) { return self ? (pid_t)self->id : syscall(SYS_getpid); }

int kill(pid_t id, int signal) {
	if (!shared || abs(id) < FIRST_ID) return syscall(SYS_kill, id, signal);
	struct session *s = with_id(abs(id));
	pid_t pid = s ? s->pid : 0;
	if (!pid) {
		errno = ESRCH;
		return -1;
	}
	if (self && signal == SIGTERM) s->terminated = 1;
	return syscall(SYS_kill, id < 0 ? -pid : pid, signal);
}

pid_t waitpid(pid_t which, int *status, int options) {
	pid_t pid = wait4(which, status, options, NULL);
	for (int i = 0; shared && pid > 0 && i < MAX_SESSIONS; i++) {
		struct session *s = &shared->sessions[i];
		if (s->pid != (uint32_t)pid) continue;
		pid_t id = s->id;
		s->id = s->pid = 0;
		publish(s, GONE);
		return id;
	}
	return pid;
}

// A System V segment would outlive a killed server. One that is marked for removal goes with its last process.
void *shmat(int id, const void *address, int flags) {
	void *(*real)(int, const void *, int) = dlsym(RTLD_NEXT, "shmat");
	void *memory = real(id, address, flags);
	struct shmid_ds segment;
	int is_ours = memory != (void *)-1 && shmctl(id, IPC_STAT, &segment) == 0 && segment.shm_cpid == getpid();
	if (is_ours) shmctl(id, IPC_RMID, NULL);
	return memory;
}

// initdb would choose files in /dev/shm, which outlive it if it is killed. Without them it takes System V segments.
int shm_open(const char *, int, mode_t) {
	errno = ENOSYS;
	return -1;
}

// mix is the output function of SplitMix64.
static uint64_t mix(uint64_t x) {
	x = (x ^ x >> 30) * 0xbf58476d1ce4e5b9;
	x = (x ^ x >> 27) * 0x94d049bb133111eb;
	return x ^ x >> 31;
}

// OpenSSL supplies gen_random_uuid, the seed of random, and the keys that cancel queries.
int RAND_bytes(unsigned char *to, int size) {
	if (!shared) return syscall(SYS_getrandom, to, size, 0) == size;
	uint64_t stream = mix(mix(shared->seed) + (self ? self->id : 0));
	for (int i = 0; i < size; i++) to[i] = mix(stream + ++draws * 0x9e3779b97f4a7c15);
	return 1;
}

int RAND_status(void) { return 1; }
int RAND_poll(void) { return 1; }

// The extension uuid-ossp gets version 4 from libuuid.
void uuid_generate_random(unsigned char uuid[16]) {
	RAND_bytes(uuid, 16);
	uuid[6] = (uuid[6] & 0x0f) | 0x40;
	uuid[8] = (uuid[8] & 0x3f) | 0x80;
}

// initdb wants the name of its user, who may have no account, as in a container.
struct passwd *getpwuid(uid_t uid) {
	static struct passwd user = {.pw_name = "postgres", .pw_passwd = "", .pw_dir = "/", .pw_shell = "/bin/sh"};
	user.pw_uid = uid;
	return &user;
}
