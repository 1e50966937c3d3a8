// What a server that is a guest has in the place of the parts of an application; see ../guest.h.
#include "../guest_parts.h"

// The simulator itself starts the host of a static server.
const char *hosted_path(char **argv) { return is_host(argv) ? argv[HOST_ARGUMENTS - 1] : 0; }

int is_go_command(const char *path) { return 0; }
long execute(const char *path, char *const argv[], char *const env[]) { return -EPERM; }
const char *current_go_line(ucontext_t *interrupted) { return ""; }

// A server shares no files, and its use of the clock is not reported.
void note_clock(void) {}
void note_call(long number, const long arguments[3]) {}
void examine_directory(const char *path) {}
int examine_status(int dir, const char *path) { return 0; }
void before_listing(int dir, const char *path) {}
void before_removing(int dir, const char *path) {}
void before_renaming(int dir, const char *path) {}
