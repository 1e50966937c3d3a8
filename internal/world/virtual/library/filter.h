#ifndef HOLDFAST_FILTER_H
#define HOLDFAST_FILTER_H

// Only a connect system call that has this as its fourth argument is allowed.
enum { CONNECT_KEY = 0x686f6c64 };

// forbid_connections filters the system calls of this process and of all its later children, and reports whether the
// kernel supports that.
__attribute__((visibility("hidden"))) int forbid_connections(void);

#endif
