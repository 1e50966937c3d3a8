// What is read from the memory of a Go program: its function table (go_table.c), its goroutines
// (go_goroutines.c), and from both the source line of a call (go_lines.c). Stripped executables
// have all of it. A program whose layouts are unknown still runs, at worst more slowly and
// without source lines.
#ifndef HOLDFAST_GO_H
#define HOLDFAST_GO_H
#include "guest_parts.h"
#pragma GCC visibility push(hidden)

struct slice {
	const char *data;
	uintptr_t length, capacity;
};

// module is the beginning of runtime.moduledata. The fields up to text have not changed since
// Go 1.20, and are verified. The rest is used only for known releases.
struct module {
	const struct table_header {
		uint32_t magic;
		uint8_t padding[2], instruction_size, pointer_size;
		uintptr_t function_count, file_count, text, names_offset;
	} *header;
	struct slice names, units, files, values, functions, index;
	uintptr_t finder, first_pc, last_pc, text;
	uintptr_t text_end, data[4], bss, bss_end, counters_and_gc[7], types;
	uintptr_t rest[6]; // it differs between releases
};

// find_module returns null if the guest has no function table that this library can read.
const struct module *find_module(void);

// is_known_release reports whether the whole of the module can be used.
int is_known_release(void);

// types_end returns the end of the descriptions of types. It needs a known release.
uintptr_t types_end(void);

// function is runtime._func. These need a module.
struct function;
const struct function *function_at(uintptr_t pc), *function_named(const char *name);
const char *name_of(const struct function *);
uintptr_t entry_of(const struct function *);

// position_at returns the file and the line of an instruction. If that is part of an inlined call,
// caller is an instruction at the position of the call, and otherwise 0. It needs a known release.
struct position {
	const char *file;
	int line;
	uintptr_t caller;
} position_at(const struct function *, uintptr_t pc);

// A goroutine is the address of its runtime.g. find_goroutines makes the following functions work,
// which otherwise find nothing. It needs a known release.
void find_goroutines(void);
uintptr_t goroutine_id(uintptr_t goroutine), parent_of(uintptr_t goroutine);

// goroutine_number returns one of all goroutines, or 0 behind the last.
uintptr_t goroutine_number(size_t i);

// creator_of returns the function that has the goroutine's go statement.
const struct function *creator_of(uintptr_t goroutine);

// frame is a function call on a goroutine's stack.
struct frame {
	uintptr_t goroutine;
	uintptr_t pointer; // the frame pointer of the function
	uintptr_t pc;
	const struct function *function; // null for code that is not Go
};

// running_frame returns the innermost frame of an interrupted thread. Its goroutine is 0 outside Go code.
struct frame running_frame(ucontext_t *interrupted);

// parked_frame returns the innermost frame of a goroutine that is not running, without a function.
struct frame parked_frame(uintptr_t goroutine);

// to_caller moves to the frame of the caller, and reports whether there is one.
int to_caller(struct frame *);

// receiver_of returns the first argument of a frame's function if it has been saved, or else any word.
uintptr_t receiver_of(const struct frame *);

#pragma GCC visibility pop
#endif
