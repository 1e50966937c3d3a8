// What a server learns about its machine must be the same in every run: it appears in INFO.
#include "server.h"
#include "../guest.h"
#include <dlfcn.h>
#include <stdio.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

int getrusage(__rusage_who_t who, struct rusage *usage) {
	if (!virtual()) return told(KERNEL(SYS_getrusage, who, usage));
	memset(usage, 0, sizeof *usage);
	return 0;
}

// Every copy has its own directory, and knows it by this name. /proc/self would disappear when
// the first thread of a copy exits.
static const char own_directory[] = "/proc/thread-self/cwd";

// What a Go program reads about the machine changes its allocations, and with them the order of its goroutines.
static int is_hidden_from_guest(const char *path) {
	int describes_machine = !strncmp(path, "/proc/", 6) || !strncmp(path, "/sys/", 5);
	return guest_call && describes_machine && strncmp(path, own_directory, strlen(own_directory));
}

// is_hidden reports whether a file describes the memory of a process, or the processor: a server
// that finds a constant TSC there reads it instead of the C library's clock.
static int is_hidden(const char *path) {
	if (!virtual() || strncmp(path, "/proc/", 6) || !strcmp(path, "/proc/stat")) return 0;
	const char *name = strrchr(path, '/');
	return !strcmp(name, "/stat") || !strcmp(name, "/smaps") || !strcmp(name, "/cpuinfo");
}

long open_file(int dir, const char *path, int flags, int mode) {
	return is_hidden(path) || is_hidden_from_guest(path) ? -ENOENT : KERNEL(SYS_openat, dir, path, flags, mode);
}

// fopen does not call open. Redis opens its log for every line.
FILE *fopen(const char *path, const char *mode) {
	NEXT(fopen);
	if (is_hidden(path)) {
		errno = ENOENT;
		return 0;
	}
	if (turns() && *mode == 'a') emit((struct record){LOGGED}, 0);
	int fd = random_device(path);
	return fd >= 0 ? fdopen(fd, mode) : real(path, mode);
}
FILE *fopen64(const char *path, const char *mode) __attribute__((alias("fopen")));

char *getcwd(char *to, size_t size) {
	NEXT(getcwd);
	if (!virtual()) return real(to, size);
	if (!to) return strdup(own_directory);
	if (size >= sizeof own_directory) return strcpy(to, own_directory);
	errno = ERANGE;
	return 0;
}

// Only the process is ever killed, so the kernel keeps what was written.
int fsync(int fd) { return virtual() ? 0 : told(KERNEL(SYS_fsync, fd)); }
int fdatasync(int fd) { return fsync(fd); }

// etcd reserves 64 MB for each of two logs. Without this call it makes them sparse, and cheap to copy.
int fallocate(int fd, int mode, off_t offset, off_t size) {
	return told(virtual() && guest_call ? -EOPNOTSUPP : KERNEL(SYS_fallocate, fd, mode, offset, size));
}
