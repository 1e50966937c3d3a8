// The library for holdfast's own PostgreSQL server. The server's clock shows the time that holdfast has put into
// shared memory, and its timers fire only when holdfast asks. A session that waits for a lock continues only when
// holdfast resumes it, so that one session runs at a time. Process IDs and random numbers repeat in every run.
// The server and its children can connect to nothing.
//
// internal/app/postgres/sessions_linux.go is the other end, and has the same layout and constants.
#define _GNU_SOURCE
#include "../filter.h"
#include <dlfcn.h>
#include <errno.h>
#include <limits.h>
#include <linux/futex.h>
#include <netdb.h>
#include <pwd.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/shm.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

enum { SHARED_FD = 4, MAX_SESSIONS = 512, MICROS = 1000000 };

// Session IDs begin above the kernel's largest process ID.
enum { FIRST_ID = 5000001 };

enum state { GONE, RUNNING, READING, LOCKED, SLEEPING };

// Times are microseconds since 1970, and 0 means never.
struct session {
	_Atomic int64_t deadline; // of the earliest timer
	_Atomic uint32_t id, pid, state;
	_Atomic uint32_t waits;      // counts the waits, to show progress
	_Atomic uint32_t due;        // holdfast has asked to fire the timer
	_Atomic uint32_t terminated; // another session has called pg_terminate_backend
};

static struct {
	_Atomic int64_t now;
	uint64_t seed;
	_Atomic uint32_t loaded, started;
	char refused[256]; // the first address that a session has tried to reach
	struct session sessions[MAX_SESSIONS];
} *shared; // is null in initdb

// self is null in processes other than sessions.
static struct session *self;
static int64_t alarm_at;
static uint64_t draws;
static int has_accepted;

// PostgreSQL reports here what a process waits for. The first byte is the class, as in utils/wait_event.h.
extern uint32_t *my_wait_event_info __attribute__((weak));
extern const char *pgstat_get_wait_event(uint32_t info) __attribute__((weak));
enum { CLASS_LOCK = 3, CLASS_CLIENT = 6, CLASS_TIMEOUT = 9 };

__attribute__((constructor)) static void attach(void) {
	if (!getenv("HOLDFAST_POSTGRES") || !&my_wait_event_info) return;
	if (!forbid_connections()) {
		fputs("keeping it off the real network needs seccomp\n", stderr);
		_exit(1);
	}
	void *memory = mmap(0, sizeof *shared, PROT_READ | PROT_WRITE, MAP_SHARED, SHARED_FD, 0);
	if (memory == MAP_FAILED) return;
	shared = memory;
	shared->loaded = 1;
}

int gettimeofday(struct timeval *restrict t, void *restrict zone) {
	if (!shared) return syscall(SYS_gettimeofday, t, zone);
	int64_t now = shared->now;
	*t = (struct timeval){now / MICROS, now % MICROS};
	return 0;
}

int clock_gettime(clockid_t clock, struct timespec *t) {
	if (!self) return syscall(SYS_clock_gettime, clock, t);
	int64_t now = shared->now;
	*t = (struct timespec){now / MICROS, now % MICROS * 1000};
	return 0;
}

// glibc declares some parameters with types of its own.
#ifdef __GLIBC__
typedef __itimer_which_t timer_kind;
#define SOCKET_ADDRESS __SOCKADDR_ARG
#define PEER_ADDRESS __CONST_SOCKADDR_ARG
#define ADDRESS_OF(peer) (peer).__sockaddr__
#else
typedef int timer_kind;
#define SOCKET_ADDRESS struct sockaddr *restrict
#define PEER_ADDRESS const struct sockaddr *
#define ADDRESS_OF(peer) (peer)
#endif

// The filter refuses every connection. The next functions only record the address, because a program may swallow the
// error, and its run must not pass then. The port is null for a Unix socket.
static void record_refusal(const char *host, const char *port) {
	if (!self || *shared->refused) return;
	snprintf(shared->refused, sizeof shared->refused, "%s%s%s", host, port ? ":" : "", port ? port : "");
}

// A name cannot be resolved without a connection, so it would never get as far as connect.
int getaddrinfo(const char *host, const char *port, const struct addrinfo *hints, struct addrinfo **found) {
	if (self && host && port) {
		record_refusal(host, port);
		return EAI_FAIL;
	}
	__typeof__(getaddrinfo) *real = dlsym(RTLD_NEXT, "getaddrinfo");
	return real(host, port, hints, found);
}

static int is_own_address(int fd, const struct sockaddr *address, socklen_t size) {
	struct sockaddr_storage own;
	socklen_t own_size = sizeof own;
	return syscall(SYS_getsockname, fd, &own, &own_size) == 0 && own_size == size && memcmp(&own, address, size) == 0;
}

int connect(int fd, PEER_ADDRESS peer, socklen_t size) {
	const struct sockaddr *address = ADDRESS_OF(peer);
	// Release 14 collects its statistics through a socket that is connected to itself.
	if (is_own_address(fd, address, size)) return syscall(SYS_connect, fd, address, size, CONNECT_KEY);
	char host[INET6_ADDRSTRLEN], port[sizeof "65535"];
	if (address->sa_family == AF_UNIX) {
		record_refusal(((const struct sockaddr_un *)address)->sun_path, 0);
	} else if (!getnameinfo(address, size, host, sizeof host, port, sizeof port, NI_NUMERICHOST | NI_NUMERICSERV)) {
		record_refusal(host, port);
	}
	return syscall(SYS_connect, fd, address, size, 0);
}

// All timeouts of a session share one alarm.
int setitimer(timer_kind which, const struct itimerval *restrict timer, struct itimerval *restrict old) {
	if (!self || which != ITIMER_REAL) return syscall(SYS_setitimer, which, timer, old);
	int64_t delay = timer->it_value.tv_sec * MICROS + timer->it_value.tv_usec;
	alarm_at = delay ? shared->now + delay : 0;
	return 0;
}

static void publish(struct session *s, enum state state) {
	s->state = state;
	syscall(SYS_futex, &s->state, FUTEX_WAKE, INT_MAX);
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

static struct session *with_id(uint32_t id) {
	for (int i = 0; i < MAX_SESSIONS; i++)
		if (shared->sessions[i].id == id) return &shared->sessions[i];
	return NULL;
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
