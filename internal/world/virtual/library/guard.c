// Programs that bypass this library, such as those that start without LD_PRELOAD: the kernel keeps
// them off the real network, and the simulator learns that one has run.
#include "application.h"
#include <stdlib.h>
#include <unistd.h>

void guard_program(void) {
	// The shell that starts a program requires this.
	if (forbid_connections()) setenv("HOLDFAST_GUARDED", "1", 0);
}

// A process that exits without this notice has not used the C library.
__attribute__((destructor)) static void announce_exit(void) {
	if (!controlled() || KERNEL(SYS_getpid) != process) return;
	stamp_open_files();
	note_mapped_files();
	tell(EXITING, 0, 0, -1);
}

void _exit(int status) {
	announce_exit();
	for (;;) KERNEL(SYS_exit_group, status);
}

void _Exit(int status) { _exit(status); }
