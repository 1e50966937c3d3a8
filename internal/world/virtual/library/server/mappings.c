// Files that a server writes with system calls and reads through a mapping, as etcd does with its
// database. A copy would otherwise write its own file, and go on reading that of its original.
#include "server.h"
#include <fcntl.h>
#include <sys/mman.h>

enum { MAX_MAPPINGS = 16 };
static struct mapping {
	uint64_t start, size, offset;
	char name[96]; // in the server's directory
} mappings[MAX_MAPPINGS];
static int mapped;

// A line has the form "7f00-7f10 r--s 0000 00:01 1024 /path".
int list_mappings(void) {
	static const char shared[] = " r--s ";
	char directory[PATH_MAX];
	long n = KERNEL(SYS_getcwd, directory, sizeof directory) - 1;
	const char *maps = slurp("/proc/self/maps");
	mapped = 0;
	for (const char *at = maps; (at = strstr(at, shared)); at++) {
		const char *line = at, *end = strchrnul(at, '\n'), *path = memchr(at, '/', end - at);
		if (n < 0 || !path || strncmp(path, directory, n) || path[n] != '/') continue;
		const char *name = path + n + 1;
		if (mapped == MAX_MAPPINGS || (size_t)(end - name) >= sizeof mappings->name) return 0;
		while (line > maps && line[-1] != '\n') line--;
		struct mapping *m = &mappings[mapped++];
		*m = (struct mapping){.start = parse_number(line, 16), .offset = parse_number(at + strlen(shared), 16)};
		m->size = parse_number(strchr(line, '-') + 1, 16) - m->start;
		memcpy(m->name, name, end - name);
	}
	return 1;
}

void renew_mappings(void) {
	for (struct mapping *m = mappings; m < mappings + mapped; m++) {
		long fd = KERNEL(SYS_openat, AT_FDCWD, m->name, O_RDONLY);
		long start = KERNEL(SYS_mmap, m->start, m->size, PROT_READ, MAP_SHARED | MAP_FIXED, fd, m->offset);
		if (start < 0) KERNEL(SYS_exit_group, 1);
		KERNEL(SYS_close, fd);
	}
}
