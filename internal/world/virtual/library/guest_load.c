// The guest's executable. A dynamically linked Go program has loaded this library as any other
// program does. A static program is mapped into its host, much as the kernel would have mapped it.
#include "guest_parts.h"
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <unistd.h>

// A position-independent program is loaded here, below the host and its libraries; see trap_calls.
enum { LOW_BASE = 0x10000000 };

struct image image;

#define EACH_SEGMENT(s, headers) \
	for (const Elf64_Phdr *s = (headers).segments; s < (headers).segments + (headers).file.e_phnum; s++)

static int read_at(int fd, void *to, size_t size, off_t offset) {
	return KERNEL(SYS_pread64, fd, to, size, offset) == (long)size;
}

enum linking read_executable(int fd, struct executable *headers) {
	Elf64_Ehdr *file = &headers->file;
	if (!read_at(fd, file, sizeof *file, 0) || memcmp(file->e_ident, ELFMAG, SELFMAG)) return NOT_ELF;
	if (file->e_ident[EI_CLASS] != ELFCLASS64 || file->e_machine != MACHINE) return FOREIGN;
	if (file->e_phnum > MAX_SEGMENTS) return NOT_ELF;
	if (!read_at(fd, headers->segments, file->e_phnum * sizeof(Elf64_Phdr), file->e_phoff)) return NOT_ELF;
	EACH_SEGMENT(s, *headers)
		if (s->p_type == PT_INTERP) return DYNAMIC;
	return STATIC;
}

// read_sections also looks for the section that every Go executable has, even a stripped one.
static void read_sections(int fd) {
	Elf64_Ehdr *file = &image.headers.file;
	Elf64_Shdr *sections = image.headers.sections;
	int fits = file->e_shnum <= MAX_SECTIONS && file->e_shstrndx < file->e_shnum;
	if (!fits || !read_at(fd, sections, file->e_shnum * sizeof *sections, file->e_shoff)) {
		file->e_shnum = 0;
		return;
	}
	char names[4096] = {0};
	KERNEL(SYS_pread64, fd, names, sizeof names - 1, sections[file->e_shstrndx].sh_offset);
	for (const Elf64_Shdr *s = sections; s < sections + file->e_shnum; s++) {
		if (s->sh_name >= sizeof names || strcmp(names + s->sh_name, ".go.buildinfo")) continue;
		image.build = (char *)image.bias + s->sh_addr;
		image.build_size = s->sh_size;
	}
}

static uintptr_t page_start(uintptr_t address) { return address & -getauxval(AT_PAGESZ); }
static uintptr_t page_end(uintptr_t address) { return page_start(address + getauxval(AT_PAGESZ) - 1); }

static void measure_image(void) {
	EACH_SEGMENT(s, image.headers) {
		if (s->p_type != PT_LOAD) continue;
		if (!image.end) image.start = page_start(image.bias + s->p_vaddr);
		image.end = page_end(image.bias + s->p_vaddr + s->p_memsz);
	}
}

const Elf64_Phdr *segment_of(uintptr_t address) {
	EACH_SEGMENT(s, image.headers)
		if (s->p_type == PT_LOAD && address - image.bias - s->p_vaddr < s->p_memsz) return s;
	return 0;
}

int access_of(const Elf64_Phdr *s) {
	int access = s->p_flags & PF_R ? PROT_READ : 0;
	if (s->p_flags & PF_W) access |= PROT_WRITE;
	if (s->p_flags & PF_X) access |= PROT_EXEC;
	return access;
}

static int map(uintptr_t start, uintptr_t end, int access, int flags, int fd, off_t offset) {
	return end <= start || KERNEL(SYS_mmap, start, end - start, access, MAP_PRIVATE | flags, fd, offset) == (long)start;
}

// map_segment maps the part of a segment that the file has, and zeros for the rest.
static int map_segment(int fd, const Elf64_Phdr *s) {
	uintptr_t start = image.bias + s->p_vaddr, zeros = page_start(start);
	if (s->p_filesz) {
		uintptr_t end = start + s->p_filesz;
		zeros = page_end(end);
		if (!map(page_start(start), end, access_of(s), MAP_FIXED, fd, page_start(s->p_offset))) return 0;
		if (s->p_memsz > s->p_filesz && s->p_flags & PF_W) memset((void *)end, 0, zeros - end);
	}
	return map(zeros, start + s->p_memsz, access_of(s), MAP_FIXED | MAP_ANONYMOUS, -1, 0);
}

static int map_image(int fd) {
	if (!map(image.start, image.end, PROT_NONE, MAP_FIXED_NOREPLACE | MAP_ANONYMOUS, -1, 0)) return 0;
	EACH_SEGMENT(s, image.headers)
		if (s->p_type == PT_LOAD && !map_segment(fd, s)) return 0;
	return 1;
}

// find_go_program reports whether this process's own executable is a guest.
static int find_go_program(void) {
	int fd = KERNEL(SYS_openat, AT_FDCWD, "/proc/self/exe", O_RDONLY | O_CLOEXEC);
	if (read_executable(fd, &image.headers) == DYNAMIC) {
		image.bias = getauxval(AT_ENTRY) - image.headers.file.e_entry;
		read_sections(fd);
	}
	KERNEL(SYS_close, fd);
	if (!image.build || is_go_command((char *)getauxval(AT_EXECFN)) || !may_be_guest()) return 0;
	measure_image();
	return 1;
}

// load_program fails if the host occupies the program's addresses, as one does that is not
// position-independent.
static void load_program(const char *path) {
	static char absolute[PATH_MAX];
	image.path = realpath(path, absolute) ?: path;
	KERNEL(SYS_prctl, PR_SET_NAME, basename(path));
	int fd = KERNEL(SYS_openat, AT_FDCWD, path, O_RDONLY | O_CLOEXEC);
	if (read_executable(fd, &image.headers) != STATIC) unsupported(UNLOADABLE_PROGRAM);
	image.bias = image.headers.file.e_type == ET_DYN ? LOW_BASE : 0;
	read_sections(fd);
	measure_image();
	if (!map_image(fd)) unsupported(UNLOADABLE_PROGRAM);
	KERNEL(SYS_close, fd);
}

// The auxiliary vector follows the arguments and the environment on the first stack.
static Elf64_auxv_t *auxiliary_vector(char **argv) {
	while (*argv++) {}
	while (*argv++) {}
	return (Elf64_auxv_t *)argv;
}

// hide_machine replaces the real clock, and the random bytes that seed Go's maps, select and math/rand.
static void hide_machine(Elf64_auxv_t *entry) {
	enum { RANDOM_SIZE = 16 };
	if (entry->a_type == AT_RANDOM) seeded((void *)entry->a_un.a_val, RANDOM_SIZE);
	if (entry->a_type != AT_SYSINFO_EHDR) return;
	if (image.build) entry->a_un.a_val = (uintptr_t)make_vdso();
	else entry->a_type = AT_IGNORE; // a C library then makes system calls
}

// hide_host makes an entry describe the loaded program.
static void hide_host(Elf64_auxv_t *entry) {
	const Elf64_Ehdr *file = &image.headers.file;
	uint64_t *value = &entry->a_un.a_val;
	if (entry->a_type == AT_PHDR) *value = image.start + file->e_phoff;
	if (entry->a_type == AT_PHNUM) *value = file->e_phnum;
	if (entry->a_type == AT_ENTRY) *value = image.bias + file->e_entry;
	if (entry->a_type == AT_EXECFN) *value = (uintptr_t)image.path;
	if (entry->a_type == AT_BASE) *value = 0;
}

// start_program lets the program's stack begin behind the host's arguments. Their number is even,
// so the stack stays aligned.
static _Noreturn void start_program(char **argv) {
	static struct context first;
	long *host_stack = (long *)argv - 1, *stack = host_stack + HOST_ARGUMENTS;
	*stack = *host_stack - HOST_ARGUMENTS; // argc
	first.registers[STACK_POINTER] = (uintptr_t)stack;
	first.registers[PROGRAM_COUNTER] = image.bias + image.headers.file.e_entry;
	first.thread_pointer = get_thread_pointer();
	KERNEL(SYS_rt_sigprocmask, SIG_BLOCK, 0, &first.mask, sizeof first.mask);
	enter_guest(&first);
}

#if defined(__x86_64__)
// is_old_go reports whether the guest was built with a Go before 1.22. Since 1.18, the version follows the header of
// the build information, behind its length.
static int is_old_go(void) {
	enum { FLAGS_AT = 15, HAS_TEXT = 2, VERSION_AT = 33 };
	static const char prefix[] = "go1.";
	if (!image.build) return 0;
	if (!(image.build[FLAGS_AT] & HAS_TEXT)) return 1;
	const char *version = image.build + VERSION_AT;
	return !strncmp(version, prefix, strlen(prefix)) && parse_number(version + strlen(prefix), 10) < 22;
}

// Go before 1.22, as in Debian's etcd, seeds select and maps from the processor's counter.
// This makes runtime.cputicks return 1.
static void stop_ticks(void) {
	static const char ending[] = "\x48\xc1\xe2\x20\x48\x01\xd0\x48\x89\x44\x24\x08\xc3"; // shl, add, mov, ret
	static const char constant[] = {0x48, 0xc7, 0xc0, 1, 0, 0, 0};                       // mov $1, %rax
	if (!is_old_go()) return;
	EACH_SEGMENT(s, image.headers) {
		if (s->p_type != PT_LOAD || !(s->p_flags & PF_X)) continue;
		char *at = memmem((void *)(image.bias + s->p_vaddr), s->p_filesz, ending, sizeof ending - 1);
		if (!at) continue;
		int follows_rdtsc = !memcmp(at - 2, "\x0f\x31", 2), follows_rdtscp = !memcmp(at - 3, "\x0f\x01\xf9", 3);
		if (!follows_rdtsc && !follows_rdtscp) continue;
		uintptr_t page = page_start((uintptr_t)at), size = page_end((uintptr_t)at + sizeof constant) - page;
		if (KERNEL(SYS_mprotect, page, size, PROT_READ | PROT_WRITE)) continue;
		memcpy(at, constant, sizeof constant);
		KERNEL(SYS_mprotect, page, size, access_of(s));
	}
}
#else
// Here Go takes its ticks from the clock.
static void stop_ticks(void) {}
#endif

int is_host(char **argv) {
	for (int i = 0; i < HOST_ARGUMENTS; i++)
		if (!argv[i]) return 0;
	return !strcmp(argv[2], HOST_SCRIPT);
}

void start_guest(char **argv) {
	const char *path = hosted_path(argv);
	if (path) load_program(path);
	else if (!find_go_program()) return;
	stop_ticks();
	if (!trap_calls()) unsupported(UNTRAPPED_CALLS);
	note_clock(); // its vDSO reports no read
	for (Elf64_auxv_t *entry = auxiliary_vector(argv); entry->a_type != AT_NULL; entry++) {
		hide_machine(entry);
		if (path) hide_host(entry);
	}
	if (path) start_program(argv);
}
