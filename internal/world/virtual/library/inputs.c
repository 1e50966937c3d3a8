// The list of the paths that a migration uses. internal/app/dbcache/usage.go is the other end.
#include "application.h"
#include <dirent.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/auxv.h>
#include <sys/stat.h>

#define VARIABLE "HOLDFAST_INPUTS"

// The path is copied, because a program may clear its environment.
static char list_path[PATH_MAX];

// hash_names returns the sum of the FNV-1a hashes of a directory's names.
static uint64_t hash_names(const char *path) {
	char entries[2048] __attribute__((aligned(8)));
	uint64_t sum = 0;
	int dir = KERNEL(SYS_openat, AT_FDCWD, path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	for (long size; (size = KERNEL(SYS_getdents64, dir, entries, sizeof entries)) > 0;) {
		for (char *at = entries; at < entries + size; at += ((struct dirent *)at)->d_reclen) {
			const char *name = ((struct dirent *)at)->d_name;
			if (!strcmp(name, ".") || !strcmp(name, "..") || !strcmp(name, "__pycache__")) continue;
			uint64_t hash = UINT64_C(0xcbf29ce484222325);
			for (; *name; name++) hash = (hash ^ (unsigned char)*name) * UINT64_C(0x100000001b3);
			sum += hash;
		}
	}
	KERNEL(SYS_close, dir);
	return sum;
}

// append adds a record with the present version of a path, so that a later edit shows. A list that would be
// incomplete is removed.
__attribute__((noinline)) static void append(enum input kind, int dir, const char *path) {
	char resolved[PATH_MAX], record[PATH_MAX + 80];
	struct stat s = {0};
	path = resolve(dir, path, resolved);
	KERNEL(SYS_newfstatat, AT_FDCWD, path, &s, 0);
	long long changed = S_ISREG(s.st_mode) ? s.st_ctim.tv_sec * (long long)SECOND + s.st_ctim.tv_nsec : 0;
	unsigned long long inode = s.st_ino, names = kind == INPUT_LISTED ? hash_names(path) : 0;
	long size = snprintf(record, sizeof record, "%c %llu %lld %llu %.4095s", kind, inode, changed, names, path) + 1;
	int list = KERNEL(SYS_openat, AT_FDCWD, list_path, O_WRONLY | O_APPEND | O_CLOEXEC);
	if (KERNEL(SYS_write, list, record, size) != size) KERNEL(SYS_unlinkat, AT_FDCWD, list_path, 0);
	KERNEL(SYS_close, list);
}

// append_target adds the file that a descriptor has open, unless that has no name or has a certain one.
__attribute__((noinline)) static void append_target(enum input kind, int fd, const char *except) {
	char path[PATH_MAX];
	struct stat s;
	if (KERNEL(SYS_fstat, fd, &s) < 0 || !S_ISREG(s.st_mode) || s.st_nlink == 0) return;
	if (*descriptor_path(fd, path) == '/' && strcmp(path, except)) append(kind, AT_FDCWD, path);
}

void note_path(enum input kind, int dir, const char *path) {
	if (!*list_path || !path || !*path) return;
	append(kind, dir, path);
	if (kind != INPUT_READ) return;
	// The path may lead through /proc, or through a link that the migration removes afterwards.
	int fd = KERNEL(SYS_openat, dir, path, O_PATH | O_CLOEXEC);
	if (fd < 0) return;
	append_target(kind, fd, path);
	KERNEL(SYS_close, fd);
}

void note_call(long number, const long a[3]) {
	enum { OPEN_AT_2 = 437 };
#ifdef SYS_open
	if (number == SYS_open) note_opened(AT_FDCWD, (const char *)a[0], a[1]);
#endif
	if (number == SYS_openat) note_opened(a[0], (const char *)a[1], a[2]);
	if (number == OPEN_AT_2 && a[2]) note_opened(a[0], (const char *)a[1], *(const uint64_t *)a[2]);
	if (number == SYS_linkat) note_path(INPUT_READ, a[0], (const char *)a[1]);
}

// note_inherited adds the files that a new program can read without opening them. The C library opens those of
// posix_spawn by itself, and possibly in another directory.
static void note_inherited(void) {
	char entries[2048] __attribute__((aligned(8)));
	int dir = KERNEL(SYS_openat, AT_FDCWD, "/proc/self/fd", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	for (long size; (size = KERNEL(SYS_getdents64, dir, entries, sizeof entries)) > 0;) {
		for (char *at = entries; at < entries + size; at += ((struct dirent *)at)->d_reclen) {
			const char *name = ((struct dirent *)at)->d_name;
			int fd = *name == '.' ? -1 : parse_number(name, 10);
			long flags = KERNEL(SYS_fcntl, fd, F_GETFL);
			if (flags >= 0 && (flags & O_ACCMODE) != O_WRONLY) append_target(INPUT_READ, fd, "");
		}
	}
	KERNEL(SYS_close, dir);
}

void note_opened(int dir, const char *path, int flags) {
	if (flags & O_PATH) {
		note_path(INPUT_EXAMINED, dir, path);
	} else if (flags & O_DIRECTORY) {
		note_path((flags & O_ACCMODE) == O_RDONLY ? INPUT_LISTED : INPUT_EXAMINED, dir, path);
	} else {
		if ((flags & O_ACCMODE) != O_WRONLY && !(flags & O_TRUNC)) note_path(INPUT_READ, dir, path);
		if (flags & (O_ACCMODE | O_CREAT)) note_path(INPUT_WRITTEN, dir, path);
	}
}

void note_stream(const char *path, const char *mode) {
	if (*mode != 'r') note_opened(AT_FDCWD, path, O_WRONLY);
	else note_opened(AT_FDCWD, path, strchr(mode, '+') ? O_RDWR : O_RDONLY);
}

void note_pattern(const char *pattern) {
	if (!*list_path) return;
	char dir[PATH_MAX];
	const char *slash = strrchr(pattern, '/');
	snprintf(dir, sizeof dir, "%.*s.", slash ? (int)(slash - pattern) + 1 : 0, pattern);
	if (strpbrk(dir, "*?[{~\\")) note_path(INPUT_UNKNOWN, AT_FDCWD, pattern);
	else note_path(INPUT_LISTED, AT_FDCWD, dir);
}

void note_program(const char *path, char *const env[], int keeps_library) {
	if (!*list_path) return;
	while (*env && !has_prefix(*env, VARIABLE "=")) env++;
	note_path(keeps_library && *env ? INPUT_READ : INPUT_UNKNOWN, AT_FDCWD, path);
}

void note_mapped_files(void) {
	if (!*list_path) return;
	char path[PATH_MAX] = "";
	for (const char *at = slurp("/proc/self/maps"); (at = strstr(at, " /"));) {
		int length = strcspn(++at, "\n"), is_repeated = !strncmp(path, at, length) && !path[length];
		snprintf(path, sizeof path, "%.*s", length, at);
		if (!is_repeated && !strstr(path, " (deleted)")) note_path(INPUT_READ, AT_FDCWD, path);
		at += length;
	}
}

void start_inputs(void) {
	const char *path = getenv(VARIABLE);
	if (!path || strlen(path) >= sizeof list_path) return;
	strcpy(list_path, path);
	note_path(INPUT_READ, AT_FDCWD, (const char *)getauxval(AT_EXECFN));
	note_inherited();
	note_mapped_files();
}
