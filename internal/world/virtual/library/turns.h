// Virtual time for a program that does not know of it. This library is loaded before all
// others (LD_PRELOAD) and stands between the program and the C library: its clock is the
// simulator's, its waits take no real time, and what it takes for TCP connections lead
// into the simulated network.
//
// Of the program's threads one at a time has the turn and runs. It gives the turn on where
// it would wait; when none can run, the one that has the turn asks the simulator for time.
// So the threads run in the same order every time, and to the simulator the program has
// one thread. ../protocol_linux.go is the other end of the conversation.
#pragma once
#define _GNU_SOURCE
#include <errno.h>
#include <stdint.h>
#include <sys/syscall.h>
#include <time.h>

// These names are the library's own: a program may have the same.
#pragma GCC visibility push(hidden)

#define SECOND INT64_C(1000000000)
#define NEVER INT64_MAX

// question is what the library says, and answer what it is told then.
struct question {
	int64_t what, a, b;
};
enum { HELLO = 1, WAIT, CONNECT, KEPT, COPIED, OPTION, UNSUPPORTED };
// Only applications send these.
enum { TOUCH = UNSUPPORTED + 1, SPAWNED, SIGNAL, LOCATION, FILE_ACCESS, LOCAL_SOCKET, HOST_NAME };
// With UNSUPPORTED comes what the program needs and virtual time lacks.
enum feature { POSIX_TIMER, BLOCKED_ALARM, UNTRAPPED_CALLS, UNLOADABLE_PROGRAM, FOREIGN_PROGRAM };
// An order may answer WAIT or TOUCH: to ask again, to become an original, whose copies do, or only
// to report whether that is possible. The seed is then 1 if the simulator knows children of the
// process. With CHILD, the seed and the signal are the arguments of update_adopted.
enum { AGAIN = 1, KEEP, CHILD, PROBE };
// With KEPT comes what stands in the way of copies, and after OF_FILE the file's path.
enum obstacle {
	NONE, OF_KERNEL, OF_CHILD, OF_THREAD, OF_MEMORY, OF_DESCRIPTOR, OF_TIMER, OF_SIGNAL, OF_FILE, OF_WATCHER,
};
struct answer {
	int64_t now;   // nanoseconds of the simulator's clock
	int64_t ahead; // of that is the time of day
	int64_t order; // or 0
	int64_t seed;  // of all randomness from here on, or 0 to go on as before
	int64_t signal; // for the main thread, or 0
};

// now is the simulator's clock. It stands while the program computes. The time of day is
// ahead of it by what it has jumped.
extern int64_t now, ahead;

// virtual says that this process lives in virtual time. It does not before the library is
// set up, nor do processes that the program starts.
int virtual(void);

// turns says that the calling thread takes turns.
int turns(void);

// The descriptor that leads to the simulator, and the kernel's number of this process.
extern int simulator, process;

// tell says something to the simulator, and hands it a descriptor unless that is negative.
void tell(int64_t what, int64_t a, int64_t b, int fd);

// unsupported ends the run without a verdict on the lock.
_Noreturn void unsupported(enum feature);

// await lets others run until ready gives something else than 0, which is the result, or
// until the deadline, when it is 0. Whoever has the turn calls ready. The result is -EINTR
// if the handler of an alarm has interrupted the wait.
long await(int64_t deadline, long (*ready)(void *), void *arg);

// await_readable is await where nothing is ready before a descriptor can be read.
long await_readable(int fd, int64_t deadline, long (*ready)(void *), void *arg);

static inline int64_t nanoseconds(const struct timespec *t) {
	return t->tv_sec < 0 ? 0 : t->tv_sec > NEVER / SECOND / 2 ? NEVER : t->tv_sec * SECOND + t->tv_nsec;
}

static inline int is_cpu_time(clockid_t clock) {
	return clock < 0 || clock == CLOCK_PROCESS_CPUTIME_ID || clock == CLOCK_THREAD_CPUTIME_ID;
}

static inline int is_wall(clockid_t clock) {
	return clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE || clock == CLOCK_REALTIME_ALARM || clock == CLOCK_TAI;
}

// A deadline is after a span that begins now, or at a reading of a clock. A time of day is kept
// negative, since each jump changes when it is due.
static inline int64_t after(const struct timespec *t) { return nanoseconds(t) == NEVER ? NEVER : now + nanoseconds(t); }
static inline int64_t at(clockid_t clock, const struct timespec *t) {
	return is_wall(clock) && nanoseconds(t) != NEVER ? -nanoseconds(t) : nanoseconds(t);
}
static inline int64_t due(int64_t deadline) { return deadline < 0 ? -deadline - ahead : deadline; }

// expiry is the deadline of a timer that is set to t, where zero disarms it.
static inline int64_t expiry(clockid_t clock, int absolute, const struct timespec *t) {
	return !nanoseconds(t) ? NEVER : absolute ? at(clock, t) : after(t);
}

// parse_number reads a decimal or lower-case hexadecimal number after optional blanks. With the
// headers of glibc 2.38 or later, atoi and strtol refer to symbols that older versions lack.
static inline uint64_t parse_number(const char *s, unsigned base) {
	uint64_t n = 0;
	while (*s == ' ' || *s == '\t') s++;
	for (;; s++) {
		unsigned digit = *s >= 'a' ? *s - 'a' + 10u : *s <= '9' ? *s - '0' + 0u : base;
		if (digit >= base) return n;
		n = n * base + digit;
	}
}

static inline struct timespec timespec_of(int64_t ns) { return (struct timespec){ns / SECOND, ns % SECOND}; }

// Two things to be ready for.
long ready_now(void *), ready_never(void *);

// sleep_on waits like a futex: for a wake with the same address. It returns 1 if one came, 0 at
// the deadline, or -EINTR.
int sleep_on(const void *what, int64_t deadline);

// wake lets those that sleep on an address go on, in the order in which they came.
enum { ALL = 1 << 30 };
int wake(const void *what, int most);

// spins is called by what a thread may do again and again to wait, and lets a microsecond pass now and then. That
// gives the other threads a turn, and ends the shortest waits: Netty polls through the last microseconds before a
// timer. A look counts by what it costs.
enum look { AT_MEMORY = 1, AT_DESCRIPTORS = 2000 };
void spins(enum look look);

// note_poll ends the longer waits of that kind; see polling.c. A server's scripts take no time, whatever they read.
enum poll_kind { READS_MONOTONIC, READS_TIME_OF_DAY, WAITS_NO_TIME, RUNS_CHILD };
#ifdef SERVER
static inline void note_poll(enum poll_kind kind) {}
#else
void note_poll(enum poll_kind kind);
#endif

// note_input takes the result of a read, and returns it. A thread that gets input is working, not polling.
long note_input(long size);

// free_safepoint_polls is how many more of a JVM's waits for a safepoint take no time.
extern int free_safepoint_polls;

// seeded fills a buffer with random bytes that the seed decides; reseed sets the seed.
void seeded(void *buffer, unsigned long size);
void reseed(int64_t seed);

// random_device opens a stand-in if the path is that of a random device, and is -1 otherwise.
int random_device(const char *path);

// exchange replaces the question to the simulator in a server; see server/server.h. It reports
// whether the simulator was asked.
int exchange(int64_t what, int64_t deadline);

// Descriptors that stand for a random device, and for timers.
int is_random(int fd), is_timer(int fd);
void forget_random(int fd), forget_timer(int fd);

// ring_timers rings those that are due, and gives the instant of the next.
int64_t ring_timers(void);

// expire_signal_timers does the same for the timers of signals.c. An alarm that has expired is
// pending until the main thread calls deliver_alarm, and so is a signal from the simulator;
// alarm_pending is its number. alarm_restarts reports whether the last one's handler has SA_RESTART.
int64_t expire_signal_timers(void);
extern int alarm_pending;
void deliver_alarm(void), cancel_alarm(void);
int alarm_restarts(void);

// A copy inherits no timer of the kernel's. suspend_timers stops those of an original, and
// renew_timers continues them in a copy. Those that counts_cpu_time reports cannot be continued.
void suspend_timers(void), renew_timers(void);
int counts_cpu_time(void);

// owned_file returns a file that each start of an application must have for itself, or null.
// note_created is called for each path that the application creates.
const char *owned_file(void);
void note_created(const char *path);

// is_connection reports whether a descriptor leads into the simulated network. send_options
// sends the simulator the options that were set before it was connected.
enum { MAX_DESCRIPTORS = 65536 };
int is_connection(int fd);
void send_options(int fd);

// replace_stdin makes the stdin of stdio wait in virtual time.
void replace_stdin(void);

// Four lines lead to the simulator: the library's, standard input and output, and the error
// output. is_line knows them wherever the program has moved them since note_lines.
enum { LINES = 4 };
void note_lines(const int lines[LINES]);
int is_line(int fd);

// is_inherited reports whether a descriptor comes from whoever started the simulator.
int is_inherited(int fd);

// list_descriptors says whether renew_descriptors can give a copy its own. That of an application
// gets no lines, and borrows them.
int list_descriptors(void);
// watches_files reports whether list_descriptors has failed because of a file watcher.
int watches_files(void);
void renew_descriptors(const int lines[LINES]);

// list_mappings and renew_mappings do the same for the files that a server has mapped for reading.
int list_mappings(void);
void renew_mappings(void);

// slurp gives the text of a file of the kernel's, until it is called again.
const char *slurp(const char *path);

#pragma GCC visibility pop

// The kernel's own calls, past the functions that are replaced here; they give -errno.
static inline long kernel6(long number, long a, long b, long c, long d, long e, long f) {
#if defined(__x86_64__)
	long r;
	register long r10 __asm__("r10") = d, r8 __asm__("r8") = e, r9 __asm__("r9") = f;
	__asm__ volatile("syscall" : "=a"(r) : "0"(number), "D"(a), "S"(b), "d"(c), "r"(r10), "r"(r8), "r"(r9)
	                 : "rcx", "r11", "memory");
	return r;
#elif defined(__aarch64__)
	register long x8 __asm__("x8") = number, x0 __asm__("x0") = a, x1 __asm__("x1") = b, x2 __asm__("x2") = c,
	              x3 __asm__("x3") = d, x4 __asm__("x4") = e, x5 __asm__("x5") = f;
	__asm__ volatile("svc 0" : "+r"(x0) : "r"(x8), "r"(x1), "r"(x2), "r"(x3), "r"(x4), "r"(x5) : "memory");
	return x0;
#else
#error "virtual time knows x86-64 and arm64"
#endif
}
#define KERNEL_(number, a, b, c, d, e, f, ...) \
	kernel6(number, (long)(a), (long)(b), (long)(c), (long)(d), (long)(e), (long)(f))
#define KERNEL(...) KERNEL_(__VA_ARGS__, 0, 0, 0, 0, 0, 0, 0)

// told turns a kernel's answer into one of the C library's.
static inline long told(long r) {
	if (r >= 0) return r;
	errno = -r;
	return -1;
}
