// Calls that look at a path or change it without opening it. Only listing, renaming and removing are
// requests. But a copy must not begin with what its original has seen of a data file, and all of these
// calls show that a check looks at the data.
#include "application.h"
#include <dirent.h>
#include <dlfcn.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static void note_examined(void) {
	static int noted_by;
	if (noted_by != process) tell(EXAMINED, 0, 0, -1);
	noted_by = process;
}

static int examine_for(enum way way, int dir, const char *path) {
	note_path(INPUT_EXAMINED, dir, path);
	if (!controlled() || !path) return 0;
	seek_in_proc(path);
	stamp_open_files();
	if (!is_shared(path)) return 0;
	touch_data(path, way);
	note_examined();
	stamp(dir, path);
	return 1;
}

int examine(int dir, const char *path) { return examine_for(AS_DATA, dir, path); }

int examine_status(int dir, const char *path) { return examine_for(TO_STAT, dir, path); }

// A directory anywhere may have the data files that the workers write outside the run's own.
void examine_directory(const char *path) {
	const char *files = getenv("HOLDFAST_FILES");
	if (!examine(AT_FDCWD, path) && controlled() && files && strcmp(files, "//")) note_examined();
}

// before_stream returns the file that fopen is to open.
static const char *before_stream(const char *path, const char *mode) {
	note_stream(path, mode);
	examine(AT_FDCWD, path);
	return *mode == 'r' && !strchr(mode, '+') ? trusted_path(AT_FDCWD, path, TLS_LIBRARY) : path;
}

static void before_moving(int dir, const char *path, int to_dir, const char *to) {
	note_path(INPUT_WRITTEN, to_dir, to);
	before_renaming(dir, path);
}

// WRAP defines a function that does something before it calls the C library's.
#define WRAP(result, name, parameters, before, ...) \
	result name parameters { \
		static result (*real) parameters; \
		if (!real) real = dlsym(RTLD_NEXT, #name); \
		before; \
		return real(__VA_ARGS__); \
	}
WRAP(int, access, (const char *path, int mode), examine_status(AT_FDCWD, path), path, mode)
WRAP(int, faccessat, (int dir, const char *path, int mode, int flags), examine_status(dir, path),
     dir, path, mode, flags)
WRAP(int, euidaccess, (const char *path, int mode), examine_status(AT_FDCWD, path), path, mode)
WRAP(int, chdir, (const char *path), examine(AT_FDCWD, path), path)
WRAP(int, unlink, (const char *path), before_removing(AT_FDCWD, path), path)
WRAP(int, unlinkat, (int dir, const char *path, int flags), before_removing(dir, path), dir, path, flags)
WRAP(int, remove, (const char *path), before_removing(AT_FDCWD, path), path)
WRAP(int, rmdir, (const char *path), before_removing(AT_FDCWD, path), path)
WRAP(int, renameat, (int dir, const char *path, int to_dir, const char *to),
     before_moving(dir, path, to_dir, to), dir, path, to_dir, to)
WRAP(int, renameat2, (int dir, const char *path, int to_dir, const char *to, unsigned flags),
     before_moving(dir, path, to_dir, to), dir, path, to_dir, to, flags)
WRAP(ssize_t, readlink, (const char *path, char *to, size_t n), examine_status(AT_FDCWD, path), path, to, n)
WRAP(FILE *, fopen, (const char *path, const char *mode), path = before_stream(path, mode), path, mode)
WRAP(FILE *, fopen64, (const char *path, const char *mode), path = before_stream(path, mode), path, mode)
WRAP(DIR *, opendir, (const char *path), before_listing(AT_FDCWD, path), path)
WRAP(DIR *, fdopendir, (int dir), before_listing(dir, "."), dir)

// These matter only for the list of a migration's inputs.
#define EXAMINES(dir) note_path(INPUT_EXAMINED, dir, path)
#define WRITES(dir) note_path(INPUT_WRITTEN, dir, path)
#define VARIANTS(define, name) define(name) define(name##64)
WRAP(int, eaccess, (const char *path, int mode), EXAMINES(AT_FDCWD), path, mode)
WRAP(ssize_t, readlinkat, (int dir, const char *path, char *to, size_t n), EXAMINES(dir), dir, path, to, n)
WRAP(char *, __realpath_chk, (const char *path, char *to, size_t n), EXAMINES(AT_FDCWD), path, to, n)
WRAP(int, mkdirat, (int dir, const char *path, mode_t mode), WRITES(dir), dir, path, mode)
WRAP(int, symlink, (const char *target, const char *path), WRITES(AT_FDCWD), target, path)
WRAP(int, symlinkat, (const char *target, int dir, const char *path), WRITES(dir), target, dir, path)
WRAP(int, link, (const char *from, const char *to), note_path(INPUT_READ, AT_FDCWD, from), from, to)
WRAP(int, linkat, (int dir, const char *from, int to_dir, const char *to, int flags), note_path(INPUT_READ, dir, from),
     dir, from, to_dir, to, flags)
WRAP(int, posix_spawn_file_actions_addopen, (void *actions, int fd, const char *path, int flags, mode_t mode),
     note_opened(AT_FDCWD, path, flags), actions, fd, path, flags, mode)
#define CREAT(name) WRAP(int, name, (const char *path, mode_t mode), WRITES(AT_FDCWD), path, mode)
#define FXSTATAT(name) \
	WRAP(int, name, (int version, int dir, const char *path, void *s, int flags), EXAMINES(dir), \
	     version, dir, path, s, flags)
#define FORTIFIED_OPEN(name) \
	WRAP(int, __##name##_2, (const char *path, int flags), note_opened(AT_FDCWD, path, flags), path, flags)
#define FORTIFIED_OPENAT(name) \
	WRAP(int, __##name##_2, (int dir, const char *path, int flags), note_opened(dir, path, flags), dir, path, flags)
#define GLOB(name) \
	WRAP(int, name, (const char *pattern, int flags, void *on_error, void *result), note_pattern(pattern), \
	     pattern, flags, on_error, result)
#define NFTW(name) \
	WRAP(int, name, (const char *path, void *visit, int descriptors, int flags), \
	     note_path(INPUT_UNKNOWN, AT_FDCWD, path), path, visit, descriptors, flags)
#define FTW(name) \
	WRAP(int, name, (const char *path, void *visit, int descriptors), note_path(INPUT_UNKNOWN, AT_FDCWD, path), \
	     path, visit, descriptors)
#define FTS_OPEN(name) \
	WRAP(void *, name, (char *const *paths, int options, void *compare), note_path(INPUT_UNKNOWN, AT_FDCWD, *paths), \
	     paths, options, compare)
FTS_OPEN(fts_open)
FTS_OPEN(fts64_open)
VARIANTS(FTW, ftw)
VARIANTS(CREAT, creat)
VARIANTS(FXSTATAT, __fxstatat)
VARIANTS(FORTIFIED_OPEN, open)
VARIANTS(FORTIFIED_OPENAT, openat)
VARIANTS(GLOB, glob)
VARIANTS(NFTW, nftw)

// dlsym may return the oldest version of this function, which needs a buffer.
char *realpath(const char *path, char *to) {
	NEXT(realpath);
	char resolved[PATH_MAX];
	EXAMINES(AT_FDCWD);
	if (to) return real(path, to);
	return real(path, resolved) ? strdup(resolved) : 0;
}

#define SCANDIR(name, entry) \
	WRAP(int, name, (const char *path, struct entry ***list, int (*filter)(const struct entry *), int (*compare)(const struct entry **, const struct entry **)), \
	     before_listing(AT_FDCWD, path), path, list, filter, compare)
SCANDIR(scandir, dirent)
SCANDIR(scandir64, dirent64)

// The time of a file's last change of status cannot be set, so it reads as that of its last write.
#define STAT(name, parameters, dir, ...) \
	int name parameters { \
		static int (*real) parameters; \
		if (!real) real = dlsym(RTLD_NEXT, #name); \
		if (!real) return told(-ENOSYS); \
		int data = examine_status(dir, path), failed = real(__VA_ARGS__); \
		if (data && !failed) s->st_ctim = s->st_mtim; \
		return failed; \
	}
STAT(stat, (const char *path, struct stat *s), AT_FDCWD, path, s)
STAT(stat64, (const char *path, struct stat64 *s), AT_FDCWD, path, s)
STAT(lstat, (const char *path, struct stat *s), AT_FDCWD, path, s)
STAT(lstat64, (const char *path, struct stat64 *s), AT_FDCWD, path, s)
STAT(fstatat, (int dir, const char *path, struct stat *s, int flags), dir, dir, path, s, flags)
STAT(fstatat64, (int dir, const char *path, struct stat64 *s, int flags), dir, dir, path, s, flags)
// Programs that were built against glibc before 2.33 call these.
STAT(__xstat, (int version, const char *path, struct stat *s), AT_FDCWD, version, path, s)
STAT(__xstat64, (int version, const char *path, struct stat64 *s), AT_FDCWD, version, path, s)
STAT(__lxstat, (int version, const char *path, struct stat *s), AT_FDCWD, version, path, s)
STAT(__lxstat64, (int version, const char *path, struct stat64 *s), AT_FDCWD, version, path, s)

long stat_extended(int dir, const char *path, int flags, unsigned mask, struct statx *s) {
	int data = examine_status(dir, path);
	long r = KERNEL(SYS_statx, dir, path, flags, mask, s);
	if (data && !r) s->stx_btime = s->stx_ctime = s->stx_mtime;
	return r;
}

int statx(int dir, const char *path, int flags, unsigned mask, struct statx *s) { return told(stat_extended(dir, path, flags, mask, s)); }

int mkdir(const char *path, mode_t mode) {
	WRITES(AT_FDCWD);
	examine(AT_FDCWD, path);
	long r = KERNEL(SYS_mkdirat, AT_FDCWD, path, mode);
	if (!r) note_created(path);
	if (r == -EEXIST && mode == 0700) skip_taken_names();
	if (!r && controlled()) stamp(AT_FDCWD, path);
	return told(r);
}
