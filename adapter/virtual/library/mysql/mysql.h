// The library for holdfast's own MySQL or MariaDB server, in which each session is a thread.
//
//	clock.c       gives sessions the time that holdfast has put into shared memory
//	connection.c  follows a session from its greeting to its end, and adds the reports of rows to its replies
//	waits.c       parks a session that sleeps or waits for a lock, so that one session runs at a time
//	functions.c   has the SQL functions that holdfast's triggers call
#ifndef HOLDFAST_MYSQL_H
#define HOLDFAST_MYSQL_H

#include "../database/shared.h"
#include <stddef.h>
#include <time.h>

enum { NANOS = 1000000000 };

// is_checker is true in MySQL's thread that finds the deadlocks and the timeouts of row locks.
extern HIDDEN PER_THREAD int is_checker;

// request_at is when the session's latest request has arrived.
extern HIDDEN PER_THREAD int64_t request_at;

// to_kernel_time translates the deadline of a wait that passes in real time.
HIDDEN struct timespec to_kernel_time(const struct timespec *deadline);

// advance_steady_clock makes the steady clock continue after its latest reading, although a new run turns time back.
HIDDEN void advance_steady_clock(void);

// watch_waits asks the server to announce each wait, and reports whether this build of the server can do that.
HIDDEN int watch_waits(void);

// park returns when holdfast resumes the session.
HIDDEN void park(enum state state);

// add_report sends a report of a row before the session's next packet. An empty report stands for unknown rows.
HIDDEN void add_report(const char *text, size_t size);

// wants_reports reports whether holdfast can use a further report before the session's next packet.
HIDDEN int wants_reports(void);

#endif
