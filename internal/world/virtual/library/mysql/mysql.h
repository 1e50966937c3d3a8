// The library for holdfast's own MySQL or MariaDB server, in which each session is a thread.
//
//	clock.c        gives sessions the time that holdfast has put into shared memory
//	connection.c   follows a session from its greeting to its end, and adds the reports of rows to its replies
//	waits.c        parks a session that sleeps or waits for a lock, so that one session runs at a time
//	functions.c    has the SQL functions that holdfast's triggers call
//	transaction.c  reports whether those rows are committed or rolled back
//	results.c      undoes what the triggers change in a statement's result
//	fields.c       finds the fields of a session that the last two need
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

// add_note is like add_report for JSON that is about no row.
HIDDEN void add_note(const char *format, ...) __attribute__((format(printf, 1, 2)));

// The fields are in the structure THD, except for UNDO_RECORDS in InnoDB's trx_t. The bits describe the calling
// trigger. internal/world/database has the same constants.
enum field { INSERT_ID, HAS_INSERT_ID, ROW_COUNT, ROLLBACK_COUNT, UNDO_RECORDS, SQL_MODE, FIELDS };
enum { BEFORE_INSERT = 1, AFTER_INSERT, AFTER_DELETE, TRIGGER_EVENT = 3 };
enum { HAS_OTHER_TRIGGER = 4, KEEPS_IDENTICAL_ROWS = 8 };

enum counter { COMMITS, ROLLBACKS, PARTIAL_ROLLBACKS, XA_COMMITS, XA_ROLLBACKS, COUNTERS };

// locate_field rules out the places in which the calling session does not have a value. No other function of fields.c
// may be called before has_all_fields reports true.
HIDDEN void locate_field(enum field field, int64_t value);
HIDDEN int has_all_fields(void);

// These return the calling thread's THD and trx_t, or null.
HIDDEN char *current_session(void);
HIDDEN char *current_transaction(void);

HIDDEN void *field_of(char *structure, enum field field);
HIDDEN uint64_t read_counter(char *session, enum counter counter);

// note_position precedes the reports of a changed row.
HIDDEN void note_position(void);

// follow_transaction reports the fates that have become known. A session is at rest when it sends a packet.
HIDDEN void follow_transaction(int is_at_rest);

// enter_trigger reports whether note_replaced_row needs the trigger's row.
HIDDEN int enter_trigger(int64_t table, int trigger);
HIDDEN void note_replaced_row(const char *text, size_t size);

// end_statement corrects ROW_COUNT(). It may also be called within a statement.
HIDDEN void end_statement(int has_failed);

// correct_result reports what is wrong in the packet that the session is about to send.
HIDDEN void correct_result(const uint8_t *payload, size_t size);

#endif
