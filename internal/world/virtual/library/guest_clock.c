// The clock of a Go program. Go reads it too often for a trap each time, so it gets a vDSO.
#include "guest_parts.h"
#include <stddef.h>

// A goroutine may wait by reading the clock, or by calling Gosched, which reads it too. Time passes
// after this many reads at one instant, but never faster than it would in real time.
enum { FREE_READS = 100000, SHORTEST_SPIN = 1000, LONGEST_SPIN = SECOND / 1000 };

// The steps grow while the program does nothing else.
void spin(void) {
	static int64_t step, ended;
	if (now != ended) step = SHORTEST_SPIN;
	else if (step < LONGEST_SPIN) step *= 2;
	await(now + step, ready_never, 0);
	ended = now;
}

// read_clock runs with the guest's thread pointer. See raise_request for the alignment.
__attribute__((aligned(4096))) static int read_clock(clockid_t clock, struct timespec *t) {
	static int64_t reads, instant;
	if (instant != now) reads = 0;
	instant = now;
	if (++reads % FREE_READS == 0) request_spin();
	*t = timespec_of(is_wall(clock) ? now + ahead : now);
	return 0;
}

// vdso is the least that the Go runtime accepts as one. It lacks getrandom, so that stays a system call.
static struct vdso {
	Elf64_Ehdr file;
	Elf64_Phdr segments[2];
	Elf64_Dyn dynamic[5];
	Elf64_Sym symbols[2];
	Elf64_Verdef version;
	Elf32_Word hash[5];
	char names[32];
} vdso = {
	.file = {.e_phoff = offsetof(struct vdso, segments), .e_phnum = 2},
	.segments = {{PT_LOAD}, {PT_DYNAMIC, .p_offset = offsetof(struct vdso, dynamic)}},
	.dynamic = {
		{DT_STRTAB, {offsetof(struct vdso, names)}},
		{DT_SYMTAB, {offsetof(struct vdso, symbols)}},
		{DT_HASH, {offsetof(struct vdso, hash)}},
		{DT_VERDEF, {offsetof(struct vdso, version)}},
	},
	.symbols = {{0}, {.st_name = 1, .st_info = ELF64_ST_INFO(STB_GLOBAL, STT_FUNC), .st_shndx = 1}},
	.version = {.vd_flags = VER_FLG_BASE},
	.hash = {1, 2, 1}, // one bucket, which leads to symbol 1
	.names = "\0" VDSO_CLOCK,
};

void *make_vdso(void) {
	vdso.symbols[1].st_value = (uintptr_t)read_clock - (uintptr_t)&vdso;
	return &vdso;
}
