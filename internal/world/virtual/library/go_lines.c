// The goroutine and the line of the user's code on whose behalf a Go program makes a call.
#include "go.h"
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

static int has_lines;

// Each is null in a program that lacks it.
static const struct function *network_wait, *http_write_loop, *http_round_trip;

// The directories of the standard library and of the program's start, and the path of the main module.
static char standard[PATH_MAX], directory[PATH_MAX], main_module[PATH_MAX];

// The length of the part of directory that has the nearest go.mod, or 0.
static int module_root;

static void find_standard_library(void) {
	static const char suffix[] = "/runtime/proc.go";
	const struct function *f = function_named("runtime.main");
	const char *file = f ? position_at(f, entry_of(f)).file : "", *end = strstr(file, suffix);
	if (end) snprintf(standard, sizeof standard, "%.*s", (int)(end - file), file);
}

static void find_main_module(void) {
	static const char key[] = "\nmod\t";
	const char *line = memmem(image.build, image.build_size, key, strlen(key)), *path = line ? line + strlen(key) : "";
	snprintf(main_module, sizeof main_module, "%.*s", (int)strcspn(path, "\t"), path);
}

static void find_module_root(void) {
	char path[PATH_MAX + 16];
	for (module_root = strlen(directory); module_root > 0; module_root--) {
		if (directory[module_root] && directory[module_root] != '/') continue;
		snprintf(path, sizeof path, "%.*s/go.mod", module_root, directory);
		if (!KERNEL(SYS_faccessat, AT_FDCWD, path, F_OK)) return;
	}
}

void prepare_go(void) {
	static int prepared;
	if (prepared) return;
	prepared = 1;
	has_lines = is_known_release();
	if (!has_lines) return;
	KERNEL(SYS_getcwd, directory, sizeof directory);
	find_standard_library();
	find_main_module();
	find_module_root();
	find_goroutines();
	network_wait = function_named("internal/poll.runtime_pollWait");
	http_write_loop = function_named("net/http.(*persistConn).writeLoop");
	http_round_trip = function_named("net/http.(*persistConn).roundTrip");
}

// within returns the rest of a path that is inside a directory, or null.
static const char *within(const char *path, const char *parent) {
	size_t size = strlen(parent);
	return size && !strncmp(path, parent, size) && path[size] == '/' ? path + size + 1 : 0;
}

// from_directory shortens a path in the main module if the program runs in a subdirectory that has the file.
static const char *from_directory(const char *path) {
	int is_below_root = module_root && directory[module_root];
	return (is_below_root ? within(path, directory + module_root + 1) : 0) ?: path;
}

// shown_name returns the name of a file of the user's, or null for a library's. With -trimpath, a
// file's path begins with its module, and in the standard library it has no prefix.
static const char *shown_name(const char *file) {
	const char *version = strstr(file, "@v"), *own = *main_module ? strstr(file, main_module) : 0;
	if (version && own && own + strlen(main_module) == version) { // the program is from "go install"
		const char *rest = strchr(version, '/');
		return rest ? rest + 1 : 0;
	}
	if (version || strstr(file, "/vendor/") || within(file, standard)) return 0;
	if (*file == '/') return within(file, directory) ?: file;
	if (within(file, main_module)) return from_directory(within(file, main_module));
	int has_domain = strchr(file, '/') && file[strcspn(file, "./")] == '.'; // another module of a workspace
	return within(file, ".") ?: has_domain ? file : 0;
}

// origin is a goroutine with the innermost line of the user's on its stack, if there is one.
struct origin {
	uintptr_t goroutine;
	const char *file;
	int line;
};

// origin_in searches one frame, with the calls that are inlined there.
static struct origin origin_in(const struct frame *f) {
	for (uintptr_t pc = f->function ? f->pc : 0; pc;) {
		struct position position = position_at(f->function, pc);
		const char *file = shown_name(position.file);
		if (file) return (struct origin){f->goroutine, file, position.line};
		pc = position.caller;
	}
	return (struct origin){f->goroutine};
}

// origin_from searches a frame and its callers.
static struct origin origin_from(struct frame f) {
	struct origin origin = origin_in(&f);
	while (!origin.file && to_caller(&f)) origin = origin_in(&f);
	return origin;
}

// to_function moves to the frame of a library's function, and reports whether the goroutine waits
// there for another goroutine. It does not if it waits for the network, as a server does that accepts
// connections, or if the function has called the user's code, as one does that renews a lock meanwhile.
static int to_function(struct frame *f, const struct function *function) {
	while (to_caller(f) && f->function && f->function != network_wait) {
		if (f->function == function) return 1;
		if (origin_in(f).file) return 0;
	}
	return 0;
}

// origin_of also searches the ancestors, because a library may start a goroutine for one call, as
// redsync does. The parent then waits inside the function that has the go statement.
static struct origin origin_of(struct frame f) {
	struct origin own = origin_from(f), inherited = own;
	for (uintptr_t child = f.goroutine, parent; !inherited.file && (parent = parent_of(child)); child = parent) {
		f = parked_frame(parent);
		if (!to_function(&f, creator_of(child))) break;
		inherited = origin_from(f);
	}
	return inherited.file ? inherited : own;
}

// client_of returns the frame in which a goroutine waits for the request that another one writes, as
// each connection of net/http has a goroutine for writing. Otherwise it returns the writer's frame.
static struct frame client_of(struct frame writer) {
	struct frame loop = writer;
	uintptr_t connection = to_function(&loop, http_write_loop) ? receiver_of(&loop) : 0, other;
	for (size_t i = 0; connection && (other = goroutine_number(i)); i++) {
		struct frame client = parked_frame(other);
		if (to_function(&client, http_round_trip) && receiver_of(&client) == connection) return client;
	}
	return writer;
}

static const char *line_of(struct origin origin) {
	static char text[PATH_MAX];
	if (!origin.file) return "";
	snprintf(text, sizeof text, "%s:%d", origin.file, origin.line);
	return text;
}

// Without lines, the goroutines of libraries would pass for threads of the user's, so none is named.
void locate_go(ucontext_t *call) {
	prepare_go();
	struct frame sender = running_frame(call);
	if (!has_lines || !sender.goroutine) return;
	struct origin origin = origin_of(client_of(sender));
	char text[PATH_MAX + 64];
	int size = snprintf(text, sizeof text, "%d.%lu\t%s", getpid(), goroutine_id(origin.goroutine), line_of(origin));
	set_location(text, size);
}

const char *current_go_line(ucontext_t *interrupted) {
	prepare_go();
	struct frame f = running_frame(interrupted);
	return has_lines && f.goroutine ? line_of(origin_from(f)) : "";
}
