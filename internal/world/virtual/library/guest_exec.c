// Starting programs. A static program cannot load this library, so /bin/sh starts in its place as
// a host, and the library loads the program there before the shell begins. "go run" gets a host
// too, which has the simulator build the package, and then executes the result.
#include "guest_parts.h"
#include <dlfcn.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define HOST "/bin/sh"

static char host_script[] = HOST_SCRIPT;

static int count_of(char *const list[]) {
	int n = 0;
	while (list[n]) n++;
	return n;
}

int is_go_command(const char *path) { return !strcmp(basename(path), "go"); }

// Only the flag -C may precede the go command's verb.
static int is_go_run(const char *path, char *const argv[]) {
	int count = count_of(argv), verb = 1;
	if (count > 1 && has_prefix(argv[1], "-C")) verb = strcmp(argv[1], "-C") ? 2 : 3;
	return is_go_command(path) && count > verb && !strcmp(argv[verb], "run");
}

// keeps_library reports whether a program with this environment stays in virtual time.
static int keeps_library(char *const env[]) {
	Dl_info library;
	int preloads = 0, has_simulator = 0, has_application = 0;
	if (!dladdr(host_script, &library)) return 0;
	for (; *env; env++) {
		preloads |= has_prefix(*env, "LD_PRELOAD=") && strstr(*env, library.dli_fname);
		has_simulator |= has_prefix(*env, "HOLDFAST_SIMULATOR=");
		has_application |= has_prefix(*env, "HOLDFAST_APPLICATION=");
	}
	return preloads && has_simulator && has_application;
}

static enum linking linking_of(const char *path) {
	struct executable headers;
	int fd = KERNEL(SYS_openat, AT_FDCWD, path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	if (fd < 0) return NOT_ELF;
	enum linking linking = read_executable(fd, &headers);
	KERNEL(SYS_close, fd);
	// The dynamic loader names no interpreter either, but it does preload libraries.
	int is_loader = has_prefix(basename(path), "ld-") || has_prefix(basename(path), "ld.so");
	return linking == STATIC && is_loader ? DYNAMIC : linking;
}

static int is_executable(const char *path) {
	note_path(INPUT_EXAMINED, AT_FDCWD, path);
	return !KERNEL(SYS_faccessat, AT_FDCWD, path, X_OK);
}

static int needs_host(const char *path, char *const argv[], char *const env[]) {
	if (!controlled() || !argv || !env || !is_executable(path)) return 0;
	note_program(path, env, !is_go_command(path) && keeps_library(env));
	if (is_go_command(path)) return is_go_run(path, argv) && keeps_library(env);
	enum linking linking = linking_of(path);
	if (linking == FOREIGN && keeps_library(env)) unsupported(FOREIGN_PROGRAM);
	return linking == STATIC && keeps_library(env) && may_be_guest();
}

// fill_host_arguments needs room for HOST_ARGUMENTS more than argv has.
static char **fill_host_arguments(char **to, const char *path, char *const argv[]) {
	memcpy(to, (char *[HOST_ARGUMENTS]){"sh", "-c", host_script, (char *)path}, HOST_ARGUMENTS * sizeof *to);
	memcpy(to + HOST_ARGUMENTS, argv, (count_of(argv) + 1) * sizeof *to);
	return to;
}

long execute(const char *path, char *const argv[], char *const given[]) {
	char *variables[environment_size(given)];
	char *const *env = restore_environment(given, variables);
	if (image.path && !strcmp(path, "/proc/self/exe")) path = image.path;
	if (!needs_host(path, argv, env)) return KERNEL(SYS_execve, path, argv, env);
	char *arguments[HOST_ARGUMENTS + count_of(argv) + 1];
	return KERNEL(SYS_execve, HOST, fill_host_arguments(arguments, path, argv), env);
}

// search_path returns the path of a command, which may be in the buffer, or "" if there is none.
static const char *search_path(const char *name, char buffer[PATH_MAX]) {
	if (strchr(name, '/')) return name;
	for (const char *directory = getenv("PATH"), *end; directory; directory = *end ? end + 1 : 0) {
		end = strchrnul(directory, ':');
		snprintf(buffer, PATH_MAX, "%.*s%s%s", (int)(end - directory), directory, end > directory ? "/" : "", name);
		if (is_executable(buffer)) return buffer;
	}
	return "";
}

int execve(const char *path, char *const argv[], char *const env[]) { return told(execute(path, argv, env)); }
int execv(const char *path, char *const argv[]) { return execve(path, argv, environ); }

int execvpe(const char *name, char *const argv[], char *const given[]) {
	NEXT(execvpe);
	char buffer[PATH_MAX], *variables[environment_size(given)];
	char *const *env = restore_environment(given, variables);
	const char *path = controlled() ? search_path(name, buffer) : "";
	return needs_host(path, argv, env) ? execve(path, argv, env) : real(name, argv, env);
}

int execvp(const char *name, char *const argv[]) { return execvpe(name, argv, environ); }

int spawn_program(__typeof__(posix_spawn) *spawn, int searches, pid_t *child, const char *name,
                  const posix_spawn_file_actions_t *actions, const posix_spawnattr_t *attributes, char *const argv[],
                  char *const given[]) {
	char buffer[PATH_MAX], *variables[environment_size(given)];
	char *const *env = restore_environment(given, variables);
	const char *path = searches ? search_path(name, buffer) : name;
	if (!needs_host(path, argv, env)) return spawn(child, name, actions, attributes, argv, env);
	char *arguments[HOST_ARGUMENTS + count_of(argv) + 1];
	return spawn(child, HOST, actions, attributes, fill_host_arguments(arguments, path, argv), env);
}

// execute_built replaces "go run" with the program that it would start. The simulator reads the
// command from /proc. It answers with a directory and the program's arguments, each ended by a zero.
static _Noreturn void execute_built(void) {
	long size = ask_text(GO_RUN, 0, "");
	char *directory = malloc(size), **argv = calloc(size, sizeof *argv);
	if (KERNEL(SYS_recvfrom, simulator, directory, size, MSG_WAITALL) != size) _exit(1); // the run is over
	int count = 0;
	for (char *word = strchr(directory, 0) + 1; word < directory + size; word = strchr(word, 0) + 1)
		argv[count++] = word;
	long error = KERNEL(SYS_chdir, directory) ?: execute(argv[0], argv, environ);
	dprintf(2, "holdfast: cannot execute %s: %s\n", argv[0], strerror(-error));
	_exit(126);
}

const char *hosted_path(char **argv) {
	if (!is_host(argv)) return 0;
	const char *path = argv[HOST_ARGUMENTS - 1];
	if (is_go_command(path)) execute_built();
	return path;
}
