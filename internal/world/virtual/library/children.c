// The processes of an application. Each has its own connection to the simulator, which lets
// one of them run at a time.
#include "guest.h"
#include "threads.h"
#include <dlfcn.h>
#include <fcntl.h>
#include <semaphore.h>
#include <signal.h>
#include <spawn.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

// The simulator listens at an abstract address, because descriptors do not survive the ways in
// which programs start others.
static struct sockaddr_un address = {.sun_family = AF_UNIX};
static socklen_t address_size;

// The parent of a fork as the kernel knows it, and as it knows itself, which differs in a copy.
static int real_parent, visible_parent;

// Shells and runtimes use low descriptors for their own purposes.
enum { FIRST_PRIVATE_FD = 300 };

static int is_service;

int application(void) { return address_size && virtual(); }
int service(void) { return is_service; }

static void join(void) {
	int fd = KERNEL(SYS_socket, AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
	long r;
	while ((r = KERNEL(SYS_connect, fd, &address, address_size, CONNECT_KEY)) == -EINTR) {}
	if (r < 0) KERNEL(SYS_exit_group, 1); // the simulator has gone
	if ((simulator = KERNEL(SYS_fcntl, fd, F_DUPFD_CLOEXEC, FIRST_PRIVATE_FD)) < 0) simulator = fd;
	else KERNEL(SYS_close, fd);
	note_simulator(simulator);
}

void reconnect(void) {
	if (!is_simulator(simulator)) join();
}

void start_application(const char *name) {
	size_t size = strnlen(name, sizeof address.sun_path - 1);
	memcpy(address.sun_path + 1, name, size);
	address_size = offsetof(struct sockaddr_un, sun_path) + 1 + size;
	is_service = getenv("HOLDFAST_SERVICE") != 0;
	save_environment();
	start_inputs();
	guard_program();
	join();
}

void start_child(void) {
	if (is_simulator(simulator)) KERNEL(SYS_close, simulator);
	real_parent = process;
	visible_parent = original_id() ?: process;
	forget_original();
	forget_adopted();
	process = KERNEL(SYS_getpid);
	join();
}

void start_copy(int parent) {
	KERNEL(SYS_close, simulator);
	real_parent = KERNEL(SYS_getppid);
	visible_parent = parent;
	join();
}

pid_t getppid(void) {
	pid_t parent = KERNEL(SYS_getppid);
	return real_parent && parent == real_parent ? visible_parent : parent;
}

void seek_process(int id) {
	if (controlled() && id > 0 && id != getpid()) tell(SEEKS_PROCESS, id, 0, -1);
}

void seek_in_proc(const char *path) {
	static const char proc[] = "/proc/";
	if (!strncmp(path, proc, sizeof proc - 1)) seek_process(parse_number(path + sizeof proc - 1, 10));
}

pid_t getpgid(pid_t id) {
	seek_process(id);
	return told(KERNEL(SYS_getpgid, id));
}

pid_t getsid(pid_t id) {
	seek_process(id);
	return told(KERNEL(SYS_getsid, id));
}

pid_t fork(void) {
	NEXT(fork);
	if (!controlled()) return real();
	touch(BY_FORK);
	note_poll(RUNS_CHILD);
	pid_t child = real();
	if (child > 0) tell(SPAWNED, child, 0, -1);
	return child;
}

// A child that shared this process's memory could not take turns of its own.
pid_t vfork(void) { return fork(); }

#define SPAWN(name, searches) \
	int name(pid_t *child, const char *path, const posix_spawn_file_actions_t *actions, const posix_spawnattr_t *how, \
	         char *const args[], char *const env[]) { \
		NEXT(name); \
		if (!controlled()) return real(child, path, actions, how, args, env); \
		touch(BY_FORK); \
		note_poll(RUNS_CHILD); \
		pid_t pid; \
		int error = spawn_program(real, searches, &pid, path, actions, how, args, env); \
		if (!error) tell(SPAWNED, pid, 0, -1); \
		if (!error && child) *child = pid; \
		return error; \
	}
SPAWN(posix_spawn, 0)
SPAWN(posix_spawnp, 1)

// The C library's own starts the shell and waits for it past this library.
int system(const char *command) {
	NEXT(system);
	if (!controlled() || !command) return real(command);
	pid_t child;
	int status = 127 << 8;
	if (!posix_spawn(&child, "/bin/sh", 0, 0, (char *[]){"sh", "-c", (char *)command, 0}, environ))
		while (waitpid(child, &status, 0) < 0 && errno == EINTR) {}
	return status;
}

struct waited {
	long which, id, options;
	void *result, *usage;
};

static long has_changed(void *arg) {
	struct waited *w = arg;
	long adopted = reap_adopted(w->id, w->result, 0);
	if (adopted > 0) return adopted;
	long r = KERNEL(SYS_wait4, w->id, w->result, w->options | WNOHANG, w->usage);
	return r == -ECHILD ? adopted : r;
}

static long has_info(void *arg) {
	struct waited *w = arg;
	siginfo_t *info = w->result;
	int status;
	long adopted = w->which == P_PID || w->which == P_ALL ? reap_adopted(w->which == P_PID ? w->id : -1, &status, w->options) : -ECHILD;
	if (adopted > 0) {
		*info = (siginfo_t){.si_signo = SIGCHLD, .si_code = WIFEXITED(status) ? CLD_EXITED : CLD_KILLED};
		info->si_status = WIFEXITED(status) ? WEXITSTATUS(status) : WTERMSIG(status);
		return info->si_pid = adopted;
	}
	info->si_pid = 0;
	long r = KERNEL(SYS_waitid, w->which, w->id, info, w->options | WNOHANG, 0) ?: info->si_pid;
	return r == -ECHILD ? adopted : r;
}

static long wait_for_child(long (*ready)(void *), struct waited *w) {
	long r = ready(w);
	if (w->options & WNOHANG) return r;
	while (!r || (r == -EINTR && alarm_restarts())) r = await(NEVER, ready, w);
	return r;
}

pid_t wait4(pid_t id, int *status, int options, struct rusage *usage) {
	if (!controlled()) return told(KERNEL(SYS_wait4, id, status, options, usage));
	return told(wait_for_child(has_changed, &(struct waited){0, id, options, status, usage}));
}
pid_t wait3(int *status, int options, struct rusage *usage) { return wait4(-1, status, options, usage); }
pid_t waitpid(pid_t id, int *status, int options) { return wait4(id, status, options, 0); }
pid_t wait(int *status) { return wait4(-1, status, 0, 0); }

int waitid(idtype_t which, id_t id, siginfo_t *info, int options) {
	if (!controlled() || !info) return told(KERNEL(SYS_waitid, which, id, info, options, 0));
	return told(wait_for_child(has_info, &(struct waited){which, id, options, info, 0})) < 0 ? -1 : 0;
}

static long is_pending(void *mask) {
	uint64_t pending = 0;
	KERNEL(SYS_rt_sigpending, &pending, sizeof pending);
	return (pending & ~*(const uint64_t *)mask) != 0;
}

int sigsuspend(const sigset_t *mask) {
	while (controlled() && await(NEVER, is_pending, (void *)mask) <= 0) {}
	return told(KERNEL(SYS_rt_sigsuspend, mask, 8));
}

// Copies would share named semaphores and shared memory with each other.
sem_t *sem_open(const char *name, int flags, ...) {
	NEXT(sem_open);
	va_list l;
	va_start(l, flags);
	unsigned mode = va_arg(l, unsigned), value = va_arg(l, unsigned);
	va_end(l);
	touch(BY_MEMORY);
	sem_t *semaphore = real(name, flags, mode, value);
	if (semaphore != SEM_FAILED && flags & O_EXCL) note_semaphore(name);
	return semaphore;
}

#define MMAP(name) \
	void *name(void *at, size_t size, int access, int flags, int fd, off_t offset) { \
		if (access & PROT_WRITE && flags & MAP_SHARED) touch(BY_MEMORY); \
		return (void *)told(KERNEL(SYS_mmap, at, size, access, flags, fd, offset)); \
	}
MMAP(mmap)
MMAP(mmap64)
