// Java 8 and 11 look up clock_gettime in librt itself, and would get the real clock. So that library stands for the
// whole program, in which this one comes first.
#include "application.h"
#include <dlfcn.h>
#include <string.h>

void *dlopen(const char *file, int mode) {
	NEXT(dlopen);
	if (file && !strcmp(file, "librt.so.1") && real(file, mode | RTLD_GLOBAL)) file = NULL;
	return real(file, mode); // this must be a tail call, because the caller's address decides the search path
}
