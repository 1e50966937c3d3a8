// The data files of an application. Opening, renaming or removing one, listing their directory, and beginning or
// committing a transaction of SQLite, is a request: other workers may run before it, and faults may strike there.
#include "application.h"
#include <dlfcn.h>
#include <fcntl.h>
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <unistd.h>

// "go generate" copies the numbers to ../protocol_numbers.go.
enum use { READ, WRITE, OPEN, BEGIN, MODIFY, COMMIT, LIST, REMOVE, RENAME };

// An operation on a directory takes next to no time, so that it does not move the times in saved plans.
enum { ACCESS_TIME = 100000, DIRECTORY_TIME = 1000 };

static int has_suffix(const char *text, const char *suffix) {
	size_t n = strlen(text), m = strlen(suffix);
	return n >= m && !strcmp(text + n - m, suffix);
}

// is_listed reports whether a file's name is in HOLDFAST_FILES, which has the form /a.db/b.txt/.
static int is_listed(const char *path) {
	const char *list = getenv("HOLDFAST_FILES"), *slash = strrchr(path, '/');
	char name[NAME_MAX + 3];
	return list && snprintf(name, sizeof name, "/%s/", slash ? slash + 1 : path) > 2 && strstr(list, name);
}

int is_shared(const char *path) { return has_prefix(path, getenv("HOLDFAST_DIR")) || is_listed(path); }

int may_be_log(const char *path) { return is_listed(path) && !has_prefix(path, getenv("HOLDFAST_DIR")); }

static int only_appends(int flags) {
	return (flags & (O_ACCMODE | O_APPEND | O_TRUNC | O_EXCL)) == (O_WRONLY | O_APPEND);
}

const char *descriptor_path(int fd, char path[PATH_MAX]) {
	char link[32];
	snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
	long n = KERNEL(SYS_readlinkat, AT_FDCWD, link, path, PATH_MAX - 1);
	path[n < 0 ? 0 : n] = 0;
	return path;
}

const char *appended_file(int fd, char path[PATH_MAX]) {
	return only_appends(KERNEL(SYS_fcntl, fd, F_GETFL)) && may_be_log(descriptor_path(fd, path)) ? path : 0;
}

int is_private(const char *path) { return has_prefix(path, getenv("HOLDFAST_PRIVATE")); }

int is_compiler_cache(const char *path) {
	const char *temporary = getenv("TMPDIR") ?: "/tmp";
	if (strstr(path, "__pycache__")) return 1;
	if (!has_prefix(path, temporary)) return 0;
	const char *name = path + strlen(temporary);
	return has_prefix(name + strspn(name, "/"), "tsx-cache-");
}

// is_cached reports whether a file is in a cache directory. The project itself may be in one, as on some CI servers.
static int is_cached(const char *path) {
	if (!strstr(path, "cache/")) return 0;
	char project[PATH_MAX];
	long end = KERNEL(SYS_getcwd, project, sizeof project) - 1;
	int is_inside = end > 0 && has_prefix(path, project) && path[end] == '/';
	return !is_inside || strstr(path + end, "cache/");
}

// is_data reports whether a file holds data: it is in the run's directory, is being written, or
// was written in an earlier run. Caches, and temporary files with their random names, do not.
static int is_data(const char *path, int flags) {
	static char temporary[PATH_MAX];
	if (flags & O_DIRECTORY || has_suffix(path, "-journal") || has_suffix(path, "-wal") || has_suffix(path, "-shm")) return 0;
	if (is_shared(path)) return strcmp(path, getenv("HOLDFAST_DIR") ?: "") != 0;
	if ((flags & O_ACCMODE) == O_RDONLY || has_prefix(path, "/dev/") || has_prefix(path, "/proc/")) return 0;
	if (strstr(path, ".pyc") || is_compiler_cache(path) || is_cached(path) || is_private(path)) return 0;
	// HOLDFAST_TMPDIR is the machine's directory, which a program may name although its own is another.
	int is_temporary = has_prefix(path, getenv("TMPDIR") ?: "/tmp/") || has_prefix(path, getenv("HOLDFAST_TMPDIR"));
	if (flags & O_EXCL && is_temporary) snprintf(temporary, sizeof temporary, "%s", path);
	return strcmp(path, temporary) != 0;
}

// request_for lets time pass before an access. The simulator sees it when the process waits.
static void request_for(enum way way, enum use use, const char *path) {
	touch_data(path, way);
	locate(-1);
	tell_text(FILE_ACCESS, use, path);
	int64_t until = now + (use >= LIST ? DIRECTORY_TIME : ACCESS_TIME);
	while (now < until) await(until, ready_never, 0);
}

static void request(enum use use, const char *path) { request_for(AS_DATA, use, path); }

const char *resolve(int dir, const char *path, char resolved[PATH_MAX]) {
	if (path[0] == '/') return path;
	char link[32] = "/proc/self/cwd";
	if (dir != AT_FDCWD) snprintf(link, sizeof link, "/proc/self/fd/%d", dir);
	long n = KERNEL(SYS_readlinkat, AT_FDCWD, link, resolved, PATH_MAX - 1);
	if (n < 0) return path;
	snprintf(resolved + n, PATH_MAX - n, "/%s", path);
	return resolved;
}

void before_listing(int dir, const char *path) {
	char resolved[PATH_MAX];
	note_path(INPUT_LISTED, dir, path);
	if (!controlled() || !path) return;
	examine_directory(path);
	path = resolve(dir, path, resolved);
	if (has_prefix(path, getenv("HOLDFAST_DIR"))) request(LIST, path);
}

// before_changing makes a request if an entry of a directory is a data file.
static void before_changing(enum use use, int dir, const char *path) {
	char resolved[PATH_MAX];
	note_path(INPUT_WRITTEN, dir, path);
	if (!controlled() || !path) return;
	examine(dir, path);
	path = resolve(dir, path, resolved);
	if (is_data(path, O_RDONLY)) request(use, path);
}

void before_removing(int dir, const char *path) { before_changing(REMOVE, dir, path); }

void before_renaming(int dir, const char *path) { before_changing(RENAME, dir, path); }

// The file that this process has last opened for writing. To rename it only completes that write.
static char last_written[PATH_MAX];

long open_file(int dir, const char *path, int flags, int mode) {
	note_opened(dir, path, flags);
	if (!controlled()) return KERNEL(SYS_openat, dir, path, flags, mode);
	seek_in_proc(path);
	// The standard streams are sockets here, which cannot be opened by name.
	int stream = !strcmp(path, "/dev/stdout") ? 1 : !strcmp(path, "/dev/stderr") ? 2 : 0;
	if (stream) return KERNEL(SYS_fcntl, stream, flags & O_CLOEXEC ? F_DUPFD_CLOEXEC : F_DUPFD, 0);
	// SQLite opens its files for reading and writing, whatever it does with them.
	int writes = (flags & O_ACCMODE) == O_WRONLY || flags & (O_TRUNC | O_APPEND | O_EXCL);
	int data = is_data(path, flags);
	enum use use = writes ? WRITE : (flags & O_ACCMODE) == O_RDWR ? OPEN : READ;
	if (data) request_for(only_appends(flags) ? TO_APPEND : AS_DATA, use, path);
	if (data && writes) snprintf(last_written, sizeof last_written, "%s", path);
	if ((flags & (O_ACCMODE | O_CREAT | O_DIRECTORY)) == O_RDONLY) path = trusted_path(dir, path, ANY_READER);
	long fd = KERNEL(SYS_openat, dir, path, flags, mode);
	if (fd >= 0) file_opened = 1;
	if (fd >= 0 && flags & O_EXCL) note_created(path);
	if (fd == -EEXIST && mode == 0600) skip_taken_names();
	if (fd >= 0 && data && (flags & O_ACCMODE) != O_RDONLY) watch_time(fd);
	return fd;
}

int rename(const char *from, const char *to) {
	NEXT(rename);
	note_path(INPUT_WRITTEN, AT_FDCWD, to);
	if (from && strcmp(from, last_written)) before_renaming(AT_FDCWD, from);
	else if (from && controlled() && may_be_log(from)) ask_text(IS_LOG, AS_DATA, from);
	if (controlled() && is_data(to, O_WRONLY)) {
		stamp(AT_FDCWD, from);
		request(WRITE, to);
	}
	return real(from, to);
}

// SQLite locks these bytes of a database, or of its -shm file in WAL mode. See "File Locking
// And Concurrency In SQLite Version 3" and "WAL-mode File Format".
enum { PENDING_BYTE = 0x40000000, RESERVED_BYTE, WAL_WRITE_LOCK = 120, WAL_READ_LOCK = 123, WAL_END = 128 };

static void note_transaction(int fd, const struct flock *l) {
	char path[PATH_MAX];
	if (l->l_len != 1 || l->l_type == F_UNLCK) return;
	int writes = l->l_type == F_WRLCK;
	descriptor_path(fd, path);
	if (!has_suffix(path, "-shm")) {
		if (l->l_start == PENDING_BYTE) request(writes ? COMMIT : BEGIN, path);
		if (l->l_start == RESERVED_BYTE && writes) request(MODIFY, path);
		return;
	}
	path[strlen(path) - strlen("-shm")] = 0;
	if (l->l_start == WAL_WRITE_LOCK && writes) request(MODIFY, path);
	if (l->l_start >= WAL_READ_LOCK && l->l_start < WAL_END && !writes) request(BEGIN, path);
}

// Programs open a lock file for appending so as not to empty it. The lock shows that it is no log.
static void before_locking(int fd) {
	char path[PATH_MAX];
	if (controlled() && appended_file(fd, path)) ask_text(IS_LOG, AS_DATA, path);
}

static int takes_lock(int command) {
	return command == F_SETLK || command == F_SETLKW || command == F_OFD_SETLK || command == F_OFD_SETLKW;
}

// A file lock may be held by another worker, which needs virtual time to release it.
static long poll_lock(long call, int fd, long how, void *arg) {
	long r;
	while ((r = KERNEL(call, fd, how, arg)) == -EAGAIN || r == -EACCES)
		if (await(now + SECOND / 100, ready_never, 0) < 0) return -EINTR;
	return r;
}

#define FCNTL(name) \
	int name(int fd, int command, ...) { \
		NEXT(name); \
		va_list l; \
		va_start(l, command); \
		void *arg = va_arg(l, void *); \
		va_end(l); \
		if (takes_lock(command)) before_locking(fd); \
		if (controlled() && command == F_SETLK) note_transaction(fd, arg); \
		if (controlled() && command == F_SETLKW) return told(poll_lock(SYS_fcntl, fd, F_SETLK, arg)); \
		return real(fd, command, arg); \
	}
FCNTL(fcntl)
FCNTL(fcntl64)

int flock(int fd, int how) {
	before_locking(fd);
	return told(controlled() && !(how & LOCK_NB) ? poll_lock(SYS_flock, fd, how | LOCK_NB, 0) : KERNEL(SYS_flock, fd, how));
}

// Only processes crash here, never the machine.
int fsync(int fd) { return application() ? 0 : told(KERNEL(SYS_fsync, fd)); }
int fdatasync(int fd) { return application() ? 0 : told(KERNEL(SYS_fdatasync, fd)); }
