// The registers of a guest's thread, as a signal handler finds them.
#ifndef HOLDFAST_GUEST_MACHINE_H
#define HOLDFAST_GUEST_MACHINE_H
#include "guest.h"
#include <elf.h>
#pragma GCC visibility push(hidden)

typedef unsigned long long register_value;

#if defined(__x86_64__)
#include <asm/prctl.h>

enum {
	MACHINE = EM_X86_64,
	TRAP_SIGNAL = SIGSYS,
	CALL_SIZE = 2, // of the instruction that makes a system call
	// The positions of clone's last arguments.
	CLONE_CHILD_ID = 3, CLONE_TLS = 4,
};
enum {
	CALL_NUMBER = REG_RAX, CALL_RESULT = REG_RAX, FRAME_POINTER = REG_RBP, GOROUTINE = REG_R14,
	STACK_POINTER = REG_RSP, PROGRAM_COUNTER = REG_RIP, REGISTERS,
};
#define CALL_ARGUMENTS {REG_RDI, REG_RSI, REG_RDX, REG_R10, REG_R8, REG_R9}
#define VDSO_CLOCK "__vdso_clock_gettime"

static inline register_value *registers_of(ucontext_t *call) { return (register_value *)call->uc_mcontext.gregs; }

// leaf_caller returns the return address of a function that has no frame.
static inline uintptr_t leaf_caller(ucontext_t *call) { return *(uintptr_t *)registers_of(call)[STACK_POINTER]; }

// first_argument returns where a Go function with this frame pointer saves its first argument.
static inline uintptr_t first_argument(uintptr_t frame) { return frame + 16; }

// has_fsgsbase is set if the thread pointer can be changed without a system call.
extern int has_fsgsbase;

static inline uintptr_t get_thread_pointer(void) {
	uintptr_t pointer = 0;
	if (has_fsgsbase) __asm__ volatile("rdfsbase %0" : "=r"(pointer));
	else KERNEL(SYS_arch_prctl, ARCH_GET_FS, &pointer);
	return pointer;
}

static inline void set_thread_pointer(uintptr_t pointer) {
	if (has_fsgsbase) __asm__ volatile("wrfsbase %0" : : "r"(pointer) : "memory");
	else KERNEL(SYS_arch_prctl, ARCH_SET_FS, pointer);
}
#else
enum { MACHINE = EM_AARCH64, TRAP_SIGNAL = SIGTRAP, CALL_SIZE = 4, CLONE_TLS = 3, CLONE_CHILD_ID = 4 };
enum {
	CALL_RESULT = 0, CALL_NUMBER = 8, GOROUTINE = 28, FRAME_POINTER, LINK_REGISTER,
	STACK_POINTER, PROGRAM_COUNTER, REGISTERS,
};
#define CALL_ARGUMENTS {0, 1, 2, 3, 4, 5}
#define VDSO_CLOCK "__kernel_clock_gettime"

// The stack pointer and the program counter follow the array of the other registers.
static inline register_value *registers_of(ucontext_t *call) { return (register_value *)&call->uc_mcontext + 1; }

static inline uintptr_t leaf_caller(ucontext_t *call) { return registers_of(call)[LINK_REGISTER]; }
static inline uintptr_t first_argument(uintptr_t frame) { return *(uintptr_t *)frame + 16; }

static inline uintptr_t get_thread_pointer(void) {
	uintptr_t pointer;
	__asm__ volatile("mrs %0, tpidr_el0" : "=r"(pointer));
	return pointer;
}

static inline void set_thread_pointer(uintptr_t pointer) {
	__asm__ volatile("msr tpidr_el0, %0" : : "r"(pointer) : "memory");
}
#endif

#pragma GCC visibility pop
#endif
