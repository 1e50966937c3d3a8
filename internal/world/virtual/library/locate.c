// The source line of a request. Only the runtime knows it: Python is asked through its C API,
// node reports it before it writes, the JVM prints its threads' stacks to a log, and Go's
// stacks are read from memory.
#include "guest.h"
#include <dlfcn.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static char location[1024];

void set_location(const char *text, size_t size) {
	if (size >= sizeof location) size = 0;
	memcpy(location, text, size);
	location[size] = 0;
}

// PYTHON names a function of Python's C API, if this process has it.
#define PYTHON(result, name, ...) ((result (*)(__VA_ARGS__))dlsym(RTLD_DEFAULT, #name))
enum { PY_FILE_INPUT = 257 };

// call_python calls a function of the module in HOLDFAST_PYTHON, and reports whether this is Python.
static int call_python(const char *function) {
	static void *module;
	static int absent;
	const char *path = getenv("HOLDFAST_PYTHON");
	if (absent || (absent = !path || !PYTHON(int, Py_IsInitialized, void))) return 0;
	if (!PYTHON(int, Py_IsInitialized, void)()) return 1;
	int state = PYTHON(int, PyGILState_Ensure, void)();
	if (!PYTHON(void *, PyErr_Occurred, void)()) {
		void *code = module ? 0 : PYTHON(void *, Py_CompileString, const char *, const char *, int)(slurp(path), "<holdfast>", PY_FILE_INPUT);
		if (code) module = PYTHON(void *, PyImport_ExecCodeModule, const char *, void *)("_holdfast", code);
		void *result = module ? PYTHON(void *, PyObject_CallMethod, void *, const char *, const char *, ...)(module, function, 0) : 0;
		const char *text = result ? PYTHON(const char *, PyUnicode_AsUTF8, void *)(result) : 0;
		if (text) set_location(text, strlen(text));
		PYTHON(void, Py_DecRef, void *)(result);
		PYTHON(void, PyErr_Clear, void)();
	}
	PYTHON(void, PyGILState_Release, int)(state);
	return 1;
}

// The JVM's threads block SIGQUIT, so its handler is called directly. A dump does not show which
// thread has written, so each gets a line in the file HOLDFAST_LOCATE: time, connection and thread.
static void dump_threads(int connection) {
	struct sigaction action;
	const char *path = getenv("HOLDFAST_LOCATE");
	if (!path || !dlsym(RTLD_DEFAULT, "JNI_CreateJavaVM") || sigaction(SIGQUIT, 0, &action)) return;
	if (action.sa_handler == SIG_DFL || action.sa_handler == SIG_IGN) return;
	char line[64];
	int size = snprintf(line, sizeof line, "%lld %d %ld\n", (long long)now, connection, KERNEL(SYS_gettid));
	int log = KERNEL(SYS_openat, AT_FDCWD, path, O_WRONLY | O_APPEND | O_CREAT, 0600);
	KERNEL(SYS_write, log, line, size);
	KERNEL(SYS_close, log);
	free_safepoint_polls = 16;
	action.sa_sigaction(SIGQUIT, &(siginfo_t){0}, 0);
}

static __thread int busy __attribute__((tls_model("initial-exec")));

void prepare_runtime(void) {
	if (busy) return;
	int error = errno;
	busy = 1;
	if (guest_call) prepare_go();
	else call_python("prepare");
	busy = 0;
	errno = error;
}

void skip_taken_names(void) {
	if (!controlled() || busy || guest_call) return;
	int error = errno;
	busy = 1;
	call_python("skip_taken_names");
	busy = 0;
	errno = error;
}

void locate(int number) {
	if (!controlled() || busy) return;
	int error = errno;
	busy = 1;
	if (guest_call) locate_go(guest_call);
	else if (!call_python("locate")) dump_threads(number);
	if (*location) tell_text(LOCATION, number, location);
	*location = busy = 0;
	errno = error;
}
