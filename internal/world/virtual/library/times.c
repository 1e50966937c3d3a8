// The times of an application's data files. The kernel gives a file the real time at each write.
// Before virtual time goes on, and before anybody looks, that is replaced by the virtual one.
#include "application.h"
#include <fcntl.h>
#include <stdio.h>
#include <sys/stat.h>
#include <utime.h>

// The data files that were open for writing at the last look. One that does not fit gets its
// time when it is first examined.
static struct {
	int fd;
	ino_t inode; // 0 if the entry is free
	char path[512];
} files[32];
enum { MAX_FILES = sizeof files / sizeof *files };
static int watched;

// is_real reports whether a time has just been read from the real clock.
static int is_real(const struct timespec *t) {
	struct timespec real;
	KERNEL(SYS_clock_gettime, CLOCK_REALTIME, &real);
	return t->tv_sec > real.tv_sec - 600 && t->tv_sec <= real.tv_sec + 1;
}

void stamp(int dir, const char *path) {
	struct stat s = {0};
	if (KERNEL(SYS_newfstatat, dir, path, &s, 0) || !is_real(&s.st_mtim)) return;
	struct timespec time = timespec_of(now + ahead);
	KERNEL(SYS_utimensat, dir, path, ((struct timespec[]){time, time}), 0);
}

static ino_t inode_of(int fd) {
	struct stat s = {0};
	KERNEL(SYS_fstat, fd, &s);
	return s.st_ino;
}

void watch_time(int fd) {
	for (int i = 0; i < MAX_FILES; i++) {
		if (files[i].inode) continue;
		char link[32];
		snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
		long size = KERNEL(SYS_readlinkat, AT_FDCWD, link, files[i].path, sizeof files[i].path);
		if (size <= 0 || size == sizeof files[i].path) return;
		files[i].path[size] = 0;
		files[i].fd = fd;
		files[i].inode = inode_of(fd);
		watched++;
		return;
	}
}

void stamp_open_files(void) {
	for (int i = 0; watched && i < MAX_FILES; i++) {
		if (!files[i].inode) continue;
		stamp(AT_FDCWD, files[i].path);
		if (inode_of(files[i].fd) == files[i].inode) continue;
		files[i].inode = 0;
		watched--;
	}
}

// set_times is the system call utimensat, in which "now" is the virtual time.
static int set_times(int dir, const char *path, const struct timespec given[2], int flags) {
	struct timespec times[2];
	for (int i = 0; i < 2; i++) times[i] = given && given[i].tv_nsec != UTIME_NOW ? given[i] : timespec_of(now + ahead);
	if (path) examine(dir, path);
	long r = application() ? KERNEL(SYS_utimensat, dir, path, times, flags) : -EPERM;
	return told(r == -EPERM ? KERNEL(SYS_utimensat, dir, path, given, flags) : r); // only the owner may choose a time
}

int utimensat(int dir, const char *path, const struct timespec times[2], int flags) { return set_times(dir, path, times, flags); }
int futimens(int fd, const struct timespec times[2]) { return set_times(fd, 0, times, 0); }

int utime(const char *path, const struct utimbuf *times) {
	return set_times(AT_FDCWD, path, times ? (struct timespec[]){{times->actime, 0}, {times->modtime, 0}} : 0, 0);
}
