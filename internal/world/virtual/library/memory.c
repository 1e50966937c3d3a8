// Shared memory without a name, such as the semaphores of Python's multiprocessing. The processes
// of a copy share a new file in its place.
#include "application.h"
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>

enum { MAX_MAPPINGS = 256, MAX_MAPPING_SIZE = 64 << 20 };
static struct mapping {
	uint64_t start, size, offset, inode;
} mappings[MAX_MAPPINGS];
static int mapped;

// A line has the form "7f00-7f10 rw-s 0000 00:01 1024 /dev/zero (deleted)".
int list_memory(void) {
	static const char shared[] = " rw-s ", unnamed[] = "(deleted)";
	const char *maps = slurp("/proc/self/maps");
	mapped = 0;
	for (const char *at = maps; (at = strstr(at, shared)); at++) {
		const char *line = at, *end = strchr(at, '\n'), *offset = at + strlen(shared);
		while (line > maps && line[-1] != '\n') line--;
		if (mapped == MAX_MAPPINGS || !end || strncmp(end - strlen(unnamed), unnamed, strlen(unnamed))) return 0;
		struct mapping *m = &mappings[mapped++];
		m->start = parse_number(line, 16);
		m->size = parse_number(strchr(line, '-') + 1, 16) - m->start;
		m->offset = parse_number(offset, 16);
		m->inode = parse_number(strchr(strchr(offset, ' ') + 1, ' '), 10);
		if (m->size > MAX_MAPPING_SIZE) return 0;
	}
	return 1;
}

void renew_memory(void) {
	for (struct mapping *m = mappings; m < mappings + mapped; m++) {
		int fd = borrow_descriptor(unlinked_key(m->inode));
		if (fd < 0) {
			fd = KERNEL(SYS_memfd_create, "shared", 0);
			tell(LEND, unlinked_key(m->inode), 0, fd);
		}
		KERNEL(SYS_pwrite64, fd, m->start, m->size, m->offset);
		if (KERNEL(SYS_mmap, m->start, m->size, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_FIXED, fd, m->offset) < 0) {
			dprintf(2, "holdfast: cannot recreate shared memory in a copy of the program\n");
			KERNEL(SYS_exit_group, 1);
		}
		KERNEL(SYS_close, fd);
	}
}
