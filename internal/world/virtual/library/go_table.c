// The function table of a Go program, which the runtime calls pclntab.
#include "go.h"
#include <string.h>

struct function {
	uint32_t entry, name, arguments, defer_return, stack_sizes, files, lines, table_count, unit, first_line;
	uint8_t flags[3], data_count;
	uint32_t offsets[]; // of the tables, and then of the data
};

// index_entry is runtime.functab. The last entry only has the end of the code.
struct index_entry {
	uint32_t entry, function;
};

// inlined_call is runtime.inlinedCall.
struct inlined_call {
	uint32_t kind, name, caller, first_line;
};

enum { INLINE_TABLE = 2, INLINE_DATA = 3 };
// The table of Go 1.18 and 1.19 has the same names and entries.
static const uint32_t OLD_TABLE_MAGIC = 0xfffffff0, TABLE_MAGIC = 0xfffffff1, ABSENT = UINT32_MAX;

static const struct module *module;

static int is_in_image(const void *address) { return segment_of((uintptr_t)address) != 0; }

// A module begins with pointers to the table's header, and to the names just behind that.
static int is_module(const struct module *m) {
	uintptr_t header_size = m->names.data - (const char *)m->header;
	if (header_size < sizeof *m->header || header_size > 256 || !is_in_image(m->header)) return 0;
	if (m->header->magic != TABLE_MAGIC && m->header->magic != OLD_TABLE_MAGIC) return 0;
	if (m->header->names_offset != header_size) return 0;
	int has_index = is_in_image(m->index.data) && m->index.length == m->header->function_count + 1;
	return has_index && m->first_pc == m->text + ((const struct index_entry *)m->index.data)->entry;
}

static const struct module *search_segment(const Elf64_Phdr *s) {
	uintptr_t start = image.bias + s->p_vaddr, end = start + s->p_filesz;
	for (uintptr_t address = (start + 7) & -8; address + sizeof *module <= end; address += 8)
		if (is_module((void *)address)) return (void *)address;
	return 0;
}

const struct module *find_module(void) {
	static int searched;
	if (searched || !image.build) return module;
	searched = 1;
	for (int i = image.headers.file.e_phnum - 1; i >= 0 && !module; i--) {
		const Elf64_Phdr *s = &image.headers.segments[i];
		if (s->p_type == PT_LOAD && s->p_flags & PF_W) module = search_segment(s);
	}
	return module;
}

// layout has the indices of two fields in the rest of a module, for a range of minor versions.
static const struct layout {
	uint64_t oldest, newest;
	int types_end, function_data;
} layouts[] = {{21, 26, 0, 2}, {27, 27, 1, 5}}, *layout;

// The version follows the header of the build information, behind one byte with its length.
int is_known_release(void) {
	enum { VERSION_OFFSET = 33 };
	static const char major[] = "go1.";
	if (!find_module() || strncmp(image.build + VERSION_OFFSET, major, strlen(major))) return 0;
	uint64_t minor = parse_number(image.build + VERSION_OFFSET + strlen(major), 10);
	for (const struct layout *l = layouts; l < layouts + sizeof layouts / sizeof *layouts; l++)
		if (minor >= l->oldest && minor <= l->newest) layout = l;
	return layout != 0;
}

uintptr_t types_end(void) { return module->rest[layout->types_end]; }

static const struct index_entry *index_entry(size_t i) { return (const struct index_entry *)module->index.data + i; }

static const struct function *function_number(size_t i) {
	return (const void *)(module->functions.data + index_entry(i)->function);
}

const char *name_of(const struct function *f) { return module->names.data + f->name; }
uintptr_t entry_of(const struct function *f) { return module->text + f->entry; }

const struct function *function_at(uintptr_t pc) {
	if (pc < module->first_pc || pc >= module->last_pc) return 0;
	size_t low = 0, high = module->index.length - 1;
	while (high - low > 1) {
		size_t middle = (low + high) / 2;
		if (index_entry(middle)->entry <= pc - module->text) low = middle;
		else high = middle;
	}
	return function_number(low);
}

const struct function *function_named(const char *name) {
	for (size_t i = 0; i + 1 < module->index.length; i++)
		if (!strcmp(name_of(function_number(i)), name)) return function_number(i);
	return 0;
}

static uint32_t read_varint(const unsigned char **next) {
	uint32_t value = 0;
	for (int shift = 0;; shift += 7) {
		unsigned char byte = *(*next)++;
		value |= (byte & 127u) << shift;
		if (byte < 128) return value;
	}
}

// value_at returns the value that a table has for an instruction, or -1. The table consists of pairs:
// a signed change of the value, and the number of instructions that have the new value.
static int value_at(const struct function *f, uint32_t table, uintptr_t pc) {
	if (!table) return -1;
	const unsigned char *first = (const void *)(module->values.data + table), *next = first;
	uintptr_t end = entry_of(f);
	for (int value = -1; *next || next == first;) {
		uint32_t change = read_varint(&next);
		value += change & 1 ? ~(change >> 1) : change >> 1;
		end += read_varint(&next) * module->header->instruction_size;
		if (pc < end) return value;
	}
	return -1;
}

static const char *file_at(const struct function *f, uintptr_t pc) {
	int number = value_at(f, f->files, pc);
	uint32_t offset = number < 0 ? ABSENT : ((const uint32_t *)module->units.data)[f->unit + number];
	return offset == ABSENT ? "" : module->files.data + offset;
}

static uintptr_t inlining_caller(const struct function *f, uintptr_t pc) {
	if (f->table_count <= INLINE_TABLE || f->data_count <= INLINE_DATA) return 0;
	uint32_t calls = f->offsets[f->table_count + INLINE_DATA];
	int i = value_at(f, f->offsets[INLINE_TABLE], pc);
	if (calls == ABSENT || i < 0) return 0;
	const struct inlined_call *tree = (void *)(module->rest[layout->function_data] + calls);
	return entry_of(f) + tree[i].caller;
}

struct position position_at(const struct function *f, uintptr_t pc) {
	return (struct position){file_at(f, pc), value_at(f, f->lines, pc), inlining_caller(f, pc)};
}
