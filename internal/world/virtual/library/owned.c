// Files that an application has made its own before it is copied. All copies would share them:
// one would read what another has written to a temporary file, or miss the directory that
// another has removed, and a file lock would stay with the original for good.
#include "application.h"
#include <dirent.h>
#include <dlfcn.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>

enum { MAX_CREATED = 32 };
static char created[MAX_CREATED][PATH_MAX];
static int overflowed;

static int exists(const char *path) { return !KERNEL(SYS_faccessat, AT_FDCWD, path, 0); }

// note_in_memory lets the simulator remove a new file in /dev/shm after the test, in case its owner is killed.
static void note_in_memory(const char *path) {
	if (controlled() && has_prefix(path, "/dev/shm/")) ask_text(TEMPORARY_FILE, 1, path);
}

int shm_open(const char *name, int flags, mode_t mode) {
	NEXT(shm_open);
	char path[PATH_MAX];
	snprintf(path, sizeof path, "/dev/shm/%s", name + strspn(name, "/"));
	int fd = real(name, flags, mode);
	if (fd >= 0 && flags & O_EXCL) note_in_memory(path);
	return fd;
}

// Libraries create and remove a few on their way, so the entries of those are reused.
void note_created(const char *path) {
	note_in_memory(path);
	if (!controlled() || overflowed || is_compiler_cache(path)) return;
	if (is_private(path)) return; // the simulator restores those for each copy
	for (int i = 0; i < MAX_CREATED; i++) {
		if (exists(created[i])) continue;
		snprintf(created[i], sizeof created[i], "%s", path);
		return;
	}
	overflowed = 1;
}

void note_semaphore(const char *name) {
	if (!controlled()) return;
	char path[PATH_MAX];
	snprintf(path, sizeof path, "/dev/shm/sem.%s", name + strspn(name, "/"));
	note_created(path);
	// Python's multiprocessing has a helper process remove these after a crash, but the simulator kills the helper too.
	if (has_prefix(name, "/mp-")) ask_text(TEMPORARY_FILE, 0, path);
}

// These create their files past open and mkdir.
char *mkdtemp(char *path) {
	NEXT(mkdtemp);
	char *made = real(path);
	if (made) note_created(made);
	return made;
}

#define MKSTEMP(name) \
	int name(char *path) { \
		NEXT(name); \
		int fd = real(path); \
		if (fd >= 0) note_created(path); \
		return fd; \
	}
MKSTEMP(mkstemp)
MKSTEMP(mkstemp64)

static int is_locked(int fd) {
	char path[48];
	snprintf(path, sizeof path, "/proc/self/fdinfo/%d", fd);
	return strstr(slurp(path), "\nlock:") != 0;
}

// Each descriptor of a copy has an offset of its own, which duplicates do not.
static int has_duplicate(int fd, ino_t inode) {
	long offset = KERNEL(SYS_lseek, fd, 0, SEEK_CUR);
	int found = 0;
	for (int other = 0; other < fd && !found; other++) {
		struct stat s = {0};
		if (KERNEL(SYS_fstat, other, &s) || s.st_ino != inode || KERNEL(SYS_lseek, other, 0, SEEK_CUR) != offset) continue;
		KERNEL(SYS_lseek, fd, offset + 1, SEEK_SET);
		found = KERNEL(SYS_lseek, other, 0, SEEK_CUR) != offset;
		KERNEL(SYS_lseek, fd, offset, SEEK_SET);
	}
	return found;
}

static int is_owned(int fd) {
	struct stat s = {0};
	if (KERNEL(SYS_fstat, fd, &s) || !(S_ISREG(s.st_mode) || S_ISDIR(s.st_mode)) || is_random(fd)) return 0;
	if (is_inherited(fd)) return 0;
	if (!s.st_nlink) return is_locked(fd); // each copy gets a new one
	char path[PATH_MAX];
	if (appended_file(fd, path) && ask_text(IS_LOG, TO_APPEND, path)) return is_locked(fd);
	return (KERNEL(SYS_fcntl, fd, F_GETFL) & O_ACCMODE) != O_RDONLY || is_locked(fd) || has_duplicate(fd, s.st_ino);
}

// Python's multiprocessing, and so Celery, makes a directory for files that it unlinks at once.
// While that is empty, each copy can get it back.
static char scratch[PATH_MAX];

static int is_scratch(const char *path) {
	const char *name = strrchr(path, '/');
	if (*scratch || !name || strncmp(name, "/pymp-", strlen("/pymp-"))) return 0;
	if (KERNEL(SYS_unlinkat, AT_FDCWD, path, AT_REMOVEDIR)) return 0; // it is not empty
	KERNEL(SYS_mkdirat, AT_FDCWD, path, 0700);
	strcpy(scratch, path);
	return 1;
}

void renew_scratch(void) {
	if (!*scratch || !KERNEL(SYS_mkdirat, AT_FDCWD, scratch, 0700)) return;
	_Alignas(struct dirent64) char entries[4096];
	int dir = KERNEL(SYS_openat, AT_FDCWD, scratch, O_RDONLY | O_DIRECTORY);
	for (long size; (size = KERNEL(SYS_getdents64, dir, entries, sizeof entries)) > 0;)
		for (char *at = entries; at < entries + size; at += ((struct dirent64 *)at)->d_reclen)
			KERNEL(SYS_unlinkat, dir, ((struct dirent64 *)at)->d_name, 0); // an earlier copy has left it
	KERNEL(SYS_close, dir);
}

const char *owned_file(void) {
	static char path[PATH_MAX];
	*scratch = 0;
	for (int i = 0; i < MAX_CREATED; i++)
		if (exists(created[i]) && !is_scratch(created[i])) return created[i];
	const char *line = strstr(slurp("/proc/self/status"), "FDSize:");
	for (int fd = 0, size = line ? parse_number(line + strlen("FDSize:"), 10) : 0; fd < size; fd++)
		if (is_owned(fd)) return descriptor_path(fd, path);
	return overflowed ? "many files" : 0;
}
