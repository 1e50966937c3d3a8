// Host names of a guest, which has its own resolver in the place of getaddrinfo. The resolver finds
// a configuration that is the same on every machine, and name_server.c answers its DNS queries.
#include "guest_parts.h"
#include <string.h>
#include <sys/mman.h>

static const struct {
	const char *path, *text;
} files[] = {
	{"/etc/resolv.conf", "nameserver 127.0.0.1\n"},
	{"/etc/hosts", "127.0.0.1 localhost\n"},
	{"/etc/nsswitch.conf", "hosts: files dns\n"},
};

int open_resolver_file(const char *path, long *fd) {
	for (size_t i = 0; i < sizeof files / sizeof *files; i++) {
		if (strcmp(path, files[i].path)) continue;
		*fd = KERNEL(SYS_memfd_create, "resolver", MFD_CLOEXEC);
		KERNEL(SYS_pwrite64, *fd, files[i].text, strlen(files[i].text), 0);
		return 1;
	}
	return 0;
}
