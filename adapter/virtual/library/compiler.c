// The compiler of an application's JVM. A thread that starts a program hardly ever waits, so the
// compiler would get no turn, and the whole start would be interpreted. It therefore borrows the
// turn as soon as it has work. -Xbatch would also let the program's other threads run there.
#include "application.h"
#include "threads.h"
#include <dlfcn.h>
#include <string.h>

static struct thread *compiler;

int pthread_setname_np(pthread_t id, const char *name) {
	NEXT(pthread_setname_np);
	if (controlled() && !compiler && id == pthread_self() && !strcmp(name, "C1 CompilerThre")) {
		compiler = &threads[self];
		compiler->compiles = 1;
	}
	return real(id, name);
}

void run_compiler(void) {
	// The child of a fork has no compiler, and may give its place to another thread.
	if (compiler && turns() && compiler < threads + count && compiler->compiles) lend_turn(compiler);
}
