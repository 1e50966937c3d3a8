// The name of an application's machine. Each replica has its own, because libraries use it as the owner of a lock.
#include "sockets.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/utsname.h>
#include <unistd.h>

static char host_name[sizeof((struct utsname *)0)->nodename];

// The name is kept from the start, because a program may clear its environment or overwrite it with its title.
__attribute__((constructor)) static void keep_host_name(void) {
	snprintf(host_name, sizeof host_name, "%s", getenv("HOLDFAST_HOST") ?: "");
}

int uname(struct utsname *system) {
	long result = KERNEL(SYS_uname, system);
	if (!*host_name) keep_host_name(); // another library's constructor may ask first
	if (!result && *host_name) memcpy(system->nodename, host_name, sizeof host_name);
	return told(result);
}

int gethostname(char *name, size_t size) {
	struct utsname system;
	if (uname(&system)) return -1;
	size_t needed = strlen(system.nodename) + 1;
	memcpy(name, system.nodename, needed < size ? needed : size);
	return told(needed > size ? -ENAMETOOLONG : 0);
}

// Programs that are compiled with _FORTIFY_SOURCE call this, and the C library's would bypass gethostname.
int __gethostname_chk(char *name, size_t size, size_t capacity) {
	if (size > capacity) abort();
	return gethostname(name, size);
}
