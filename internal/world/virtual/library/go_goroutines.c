// The goroutines of a Go program and their stacks, and the threads of its scheduler.
#include "go.h"
#include <string.h>

static uintptr_t word_at(uintptr_t address) { return *(const uintptr_t *)address; }

// The kernel reads the new signal mask before it rejects the invalid request.
static int is_readable(uintptr_t address) {
	return address && KERNEL(SYS_rt_sigprocmask, -1, address, 0, sizeof(uint64_t)) == -EINVAL;
}

// is_called_from reports whether a function is among the innermost callers of a system call.
static int is_called_from(ucontext_t *call, const struct function *function) {
	enum { MAX_DEPTH = 3, MAX_DISTANCE = 4096 };
	const register_value *registers = registers_of(call);
	if (!function) return 0;
	if (function_at(registers[PROGRAM_COUNTER]) == function || function_at(leaf_caller(call)) == function) return 1;
	uintptr_t frame = registers[FRAME_POINTER], lowest = registers[STACK_POINTER] - sizeof frame;
	for (int depth = 0; depth < MAX_DEPTH && frame - lowest < MAX_DISTANCE; depth++) {
		if (function_at(word_at(frame + sizeof frame)) == function) return 1;
		frame = word_at(frame);
	}
	return 0;
}

static const struct function *sysmon, *futex, *netpoll;

static int find_scheduler(void) {
	static int searched;
	if (!find_module()) return 0;
	if (!searched) {
		sysmon = function_named("runtime.sysmon");
		futex = function_named("runtime.futex");
		netpoll = function_named("runtime.netpoll");
	}
	searched = 1;
	return 1;
}

int is_go_monitor(ucontext_t *call) { return find_scheduler() && is_called_from(call, sysmon); }

int is_go_idle(ucontext_t *call) {
	return find_scheduler() && (is_called_from(call, futex) || is_called_from(call, netpoll));
}

// The offsets of the fields of runtime.g. Only the bounds of the stack are the same in every release.
enum { STACK_LOW = 0, STACK_HIGH = 8 };
static struct offsets {
	uintptr_t id, parent, creator, frame;
} offsets;

// all_goroutines is runtime.allgs, or null.
static const struct slice *all_goroutines;

// field is how the runtime describes a field of a struct.
struct field {
	const char *name; // a byte of flags, a byte with the length, and the text
	uintptr_t type, offset;
};

static int is_field(const struct module *m, const struct field *f, const char *name) {
	size_t length = strlen(name);
	if ((uintptr_t)f->name < m->types || (uintptr_t)f->name + 2 + length > types_end()) return 0;
	return f->name[1] == (char)length && !memcmp(f->name + 2, name, length);
}

// read_fields takes the offsets from the fields of runtime.g that surround parentGoid.
static struct offsets read_fields(const struct module *m, const struct field *parent) {
	enum { MAX_FIELDS = 100 };
	struct offsets found = {.parent = parent->offset, .creator = parent[1].offset};
	for (const struct field *f = parent; f->offset && parent - f < MAX_FIELDS; f--) {
		if (is_field(m, f, "goid")) found.id = f->offset;
		if (is_field(m, f, "sched")) found.frame = f[1].offset - sizeof(uintptr_t); // its last word
	}
	return found;
}

// find_offsets looks for the program's own description of runtime.g.
static int find_offsets(const struct module *m) {
	static const char encoded[] = "\0\nparentGoid";
	const char *name = memmem((void *)m->types, types_end() - m->types, encoded, sizeof encoded - 1);
	for (uintptr_t address = m->types; name && address + 2 * sizeof(struct field) < types_end(); address += 8) {
		const struct field *f = (void *)address;
		if (f->name != name || !is_field(m, f + 1, "gopc")) continue;
		offsets = read_fields(m, f);
		return offsets.id && offsets.frame;
	}
	return 0;
}

// is_all_goroutines reports whether a slice begins with the goroutines 1 and 2. With cgo, one for
// callbacks may come between them.
static int is_all_goroutines(const struct slice *s) {
	enum { MAX_CAPACITY = 1 << 24, EXAMINED_GOROUTINES = 4 };
	if (s->length < 2 || s->length > s->capacity || s->capacity > MAX_CAPACITY) return 0;
	uintptr_t found = 0;
	for (uintptr_t i = 0; i < EXAMINED_GOROUTINES && i < s->length; i++) {
		uintptr_t element = (uintptr_t)s->data + i * sizeof element;
		if (!is_readable(element) || !is_readable(word_at(element) + offsets.id)) return 0;
		found += word_at(word_at(element) + offsets.id) == found + 1;
	}
	return found >= 2;
}

void find_goroutines(void) {
	const struct module *m = find_module();
	if (!find_offsets(m)) return;
	for (uintptr_t address = m->bss; !all_goroutines && address + sizeof(struct slice) <= m->bss_end; address += 8)
		if (is_all_goroutines((void *)address)) all_goroutines = (void *)address;
}

uintptr_t goroutine_number(size_t i) {
	return all_goroutines && i < all_goroutines->length ? ((const uintptr_t *)all_goroutines->data)[i] : 0;
}

// Without the offsets, the address tells the living goroutines apart.
uintptr_t goroutine_id(uintptr_t goroutine) { return all_goroutines ? word_at(goroutine + offsets.id) : goroutine; }

uintptr_t parent_of(uintptr_t goroutine) {
	uintptr_t id = all_goroutines ? word_at(goroutine + offsets.parent) : 0, other;
	for (size_t i = 0; id && (other = goroutine_number(i)); i++)
		if (goroutine_id(other) == id) return other;
	return 0;
}

const struct function *creator_of(uintptr_t goroutine) { return function_at(word_at(goroutine + offsets.creator)); }

static int is_on_stack(uintptr_t goroutine, uintptr_t address) {
	return address >= word_at(goroutine + STACK_LOW) && address + 2 * sizeof address <= word_at(goroutine + STACK_HIGH);
}

struct frame running_frame(ucontext_t *interrupted) {
	const register_value *registers = registers_of(interrupted);
	uintptr_t goroutine = registers[GOROUTINE], pc = registers[PROGRAM_COUNTER];
	const struct function *function = find_module() ? function_at(pc) : 0;
	// Assembly code may use the register for something else.
	int is_goroutine = function && is_readable(goroutine) && is_readable(goroutine + STACK_HIGH);
	if (!is_goroutine || !is_on_stack(goroutine, registers[STACK_POINTER])) return (struct frame){0};
	return (struct frame){goroutine, registers[FRAME_POINTER], pc, function};
}

struct frame parked_frame(uintptr_t goroutine) { return (struct frame){goroutine, word_at(goroutine + offsets.frame)}; }

// A caller's frame has a higher address. That ends the walk even on the stale stack of a dead goroutine.
int to_caller(struct frame *f) {
	if (!is_on_stack(f->goroutine, f->pointer)) return 0;
	uintptr_t caller = word_at(f->pointer);
	f->pc = word_at(f->pointer + sizeof caller) - 1; // within the instruction that has made the call
	f->function = function_at(f->pc);
	f->pointer = caller > f->pointer ? caller : 0;
	return 1;
}

uintptr_t receiver_of(const struct frame *f) {
	uintptr_t address = is_on_stack(f->goroutine, f->pointer) ? first_argument(f->pointer) : 0;
	return is_on_stack(f->goroutine, address) ? word_at(address) : 0;
}
