// The classes that a JVM loads after it first uses the network, which each copy would load again.
// One run lists them, and later runs load and link them just before that point, as the JVM's
// specification allows. None is initialized, so no code of the program runs early.
#include "application.h"
#include <dlfcn.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

// The library is built without a JDK's headers. The specifications of JNI and JVM TI fix these numbers.
enum { GET_ENV = 6, JNI_1_8 = 0x10008, JVMTI_1_0 = 0x30010000 };
enum { FIND_CLASS = 6, CLEAR_EXCEPTION = 17, PUSH_FRAME = 19, POP_FRAME = 20, CLASS_OF = 31, METHOD = 33, CALL = 34 };
enum { STATIC_METHOD = 113, CALL_STATIC = 114, NEW_STRING = 167, STRING_CHARS = 169, RELEASE_CHARS = 170, HAS_EXCEPTION = 228 };
enum { ENABLE_EVENT = 1, DEALLOCATE = 46, CLASS_SIGNATURE = 47, SET_CALLBACKS = 121, FIRST_EVENT = 50, CLASS_PREPARE = 56 };

// An interface points to a table of functions, each of which takes the interface first.
typedef void ***interface;
typedef void *object;
#define INVOKE(result, env, index, ...) ((result (*)(interface, ...))(*env)[index])(env, ##__VA_ARGS__)

static char list_path[PATH_MAX];

// The list is not kept open, because that would change the program's descriptors.
static void record_class(interface tool, interface env, object thread, object class) {
	char *signature; // Lpackage/Name;
	if (INVOKE(int, tool, CLASS_SIGNATURE, class, &signature, NULL)) return;
	if (!strstr(signature, "$$Lambda") && !strchr(signature, '.')) { // hidden classes cannot be loaded by name
		for (char *c = signature; *c; c++) *c = *c == '/' ? '.' : *c == ';' ? '\n' : *c;
		int list = KERNEL(SYS_openat, AT_FDCWD, list_path, O_WRONLY | O_APPEND);
		KERNEL(SYS_write, list, signature + 1, strlen(signature + 1));
		KERNEL(SYS_close, list);
	}
	INVOKE(int, tool, DEALLOCATE, signature);
}

static void record_classes(interface vm) {
	interface tool;
	void *callbacks[] = {[CLASS_PREPARE - FIRST_EVENT] = record_class};
	if (INVOKE(int, vm, GET_ENV, &tool, JVMTI_1_0) || INVOKE(int, tool, SET_CALLBACKS, callbacks, (int)sizeof callbacks)) return;
	INVOKE(int, tool, ENABLE_EVENT, 1, CLASS_PREPARE, NULL);
}

// checked returns the result of a call, or null if that has thrown an exception, which it discards.
static object checked(interface env, object result) {
	if (!INVOKE(unsigned char, env, HAS_EXCEPTION)) return result;
	INVOKE(void, env, CLEAR_EXCEPTION);
	return NULL;
}
#define TRY(env, ...) checked(env, INVOKE(object, env, __VA_ARGS__))

// get calls a method without parameters. It returns null for a null target.
static object get(interface env, object target, const char *name, const char *signature) {
	object method = target ? TRY(env, METHOD, TRY(env, CLASS_OF, target), name, signature) : NULL;
	return method ? TRY(env, CALL, target, method) : NULL;
}

// is_plain reports whether a loader is known to do nothing but read class files. Spring Boot's loader is one, so
// the classes of such an application can be loaded before a copy.
static int is_plain(interface env, object loader) {
	static const char *const plain[] = {
		"jdk.internal.loader.ClassLoaders$AppClassLoader", "sun.misc.Launcher$AppClassLoader",
		"org.springframework.boot.loader.launch.LaunchedClassLoader", "org.springframework.boot.loader.LaunchedURLClassLoader",
	};
	object name = get(env, TRY(env, CLASS_OF, loader), "getName", "()Ljava/lang/String;");
	const char *text = name ? TRY(env, STRING_CHARS, name, NULL) : NULL;
	if (!text) return 0;
	int found = 0;
	for (size_t i = 0; i < sizeof plain / sizeof *plain; i++) found |= !strcmp(text, plain[i]);
	INVOKE(void, env, RELEASE_CHARS, name, text);
	return found;
}

// plain_loader returns the nearest such loader of the calling thread, or null.
static object plain_loader(interface env) {
	object class = TRY(env, FIND_CLASS, "java/lang/Thread");
	object current = class ? TRY(env, STATIC_METHOD, class, "currentThread", "()Ljava/lang/Thread;") : NULL;
	if (!current) return NULL;
	object loader = get(env, TRY(env, CALL_STATIC, class, current), "getContextClassLoader", "()Ljava/lang/ClassLoader;");
	while (loader && !is_plain(env, loader)) loader = get(env, loader, "getParent", "()Ljava/lang/ClassLoader;");
	return loader;
}

enum { LOCAL_REFERENCES = 64 };

static void load_classes(interface env, char *names) {
	object loader = plain_loader(env), class = TRY(env, FIND_CLASS, "java/lang/Class");
	if (!loader || !class) return;
	object for_name = TRY(env, STATIC_METHOD, class, "forName", "(Ljava/lang/String;ZLjava/lang/ClassLoader;)Ljava/lang/Class;");
	for (char *name; for_name && (name = strsep(&names, "\n")) && *name;) {
		if (INVOKE(int, env, PUSH_FRAME, LOCAL_REFERENCES)) return;
		object loaded = TRY(env, CALL_STATIC, class, for_name, TRY(env, NEW_STRING, name), 0, loader);
		get(env, loaded, "getFields", "()[Ljava/lang/reflect/Field;"); // reflection links a class
		INVOKE(object, env, POP_FRAME, NULL);
	}
}

// An agent or Javassist may yet want to rewrite a class, which must not have been loaded by then.
static int may_rewrite(const char *names) {
	return strstr(names, "sun.instrument.") || strstr(names, "javassist.") || strstr(slurp("/proc/self/maps"), "/libinstrument.so");
}

static void preload_classes(interface env) {
	char *names = strdup(slurp(list_path));
	if (names && *names && !may_rewrite(names) && !INVOKE(int, env, PUSH_FRAME, LOCAL_REFERENCES)) {
		load_classes(env, names);
		INVOKE(object, env, POP_FRAME, NULL);
	}
	INVOKE(void, env, CLEAR_EXCEPTION);
	free(names);
}

void prepare_classes(void) {
	static int begun;
	// The first letter is R to record the list or P to preload it, and the rest is its path.
	const char *order = getenv("HOLDFAST_CLASSES");
	if (begun++ || !order || !*order) return;
	int (*created)(interface *, int, int *) = dlsym(RTLD_DEFAULT, "JNI_GetCreatedJavaVMs");
	interface vm, env;
	int found = 0;
	if (!created || created(&vm, 1, &found) || !found) return;
	if (INVOKE(int, vm, GET_ENV, &env, JNI_1_8) || INVOKE(unsigned char, env, HAS_EXCEPTION)) return;
	snprintf(list_path, sizeof list_path, "%s", order + 1);
	if (*order == 'R') record_classes(vm);
	if (*order == 'P') preload_classes(env);
}
