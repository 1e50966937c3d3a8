// The compiler of a JVM. A thread that starts a program hardly ever waits, so the
// compiler would get no turn, and the whole start would be interpreted. It therefore borrows the
// turn as soon as it has work. -Xbatch would also let the program's other threads run there.
#include "application.h"
#include "threads.h"
#include <dlfcn.h>
#include <string.h>

static struct thread *compiler;

int pthread_setname_np(pthread_t id, const char *name) {
	NEXT(pthread_setname_np);
	if (turns() && !compiler && id == pthread_self() && !strcmp(name, "C1 CompilerThre")) {
		compiler = &threads[self];
		compiler->compiles = 1;
	}
	return real(id, name);
}

// The child of a fork has no compiler, and may give its place to another thread.
static int has_compiler(void) { return compiler && turns() && compiler < threads + count && compiler->compiles; }

void run_compiler(void) {
	if (has_compiler() && !compiler->stopped) lend_turn(compiler);
}

void stop_compiler(void) {
	if (has_compiler()) compiler->stopped = 1;
}
