// Reports what becomes of the rows that holdfast's triggers have reported, also within a procedure or a block with an
// exception handler. PostgreSQL numbers the subtransactions of a transaction in the order of their starts. A row's
// position is the latest such number, so the rollback of a subtransaction undoes the rows from its number on.
#define _GNU_SOURCE
#include "transaction.h"
#include <stdio.h>
#include <string.h>

// The events of access/xact.h, and the structure of libpq/libpq.h.
enum { EVENT_COMMIT = 0, EVENT_ABORT = 2, EVENT_PREPARE = 4 };
enum { EVENT_START_SUB = 0, EVENT_ABORT_SUB = 2 };

struct methods {
	void *before[4];
	int (*put_message)(char kind, const char *body, size_t size);
	void *after;
};

typedef void subtransaction_callback(int event, uint32_t id, uint32_t parent, void *);

extern const struct methods *PqCommMethods __attribute__((weak));
extern void RegisterXactCallback(void (*)(int event, void *), void *) __attribute__((weak));
extern void RegisterSubXactCallback(subtransaction_callback *, void *) __attribute__((weak));

// code is the field by which internal/app/wire knows holdfast's notices, with the ends of both fields around it.
static const char code[] = "\0CHF001";

static const struct methods *real;
// highest bounds the positions of the rows without a fate, and is 0 if there are none.
static uint32_t latest_start = 1, highest;

// add_note sends a notice whose text is a JSON object with a number as its last value.
static void add_note(const char *members, uint32_t number) {
	char body[128];
	int size = snprintf(body, sizeof body, "%s%cM{%s: %u}%c", code + 1, 0, members, number, 0);
	real->put_message('N', body, size + 1);
}

static void report_fate(const char *fate, uint32_t kept) {
	if (highest <= kept) return;
	char members[64];
	snprintf(members, sizeof members, "\"fate\": \"%s\", \"kept\"", fate);
	add_note(members, kept);
	highest = kept;
}

static int put_message(char kind, const char *body, size_t size) {
	if (kind == 'N' && memmem(body, size, code, sizeof code)) {
		highest = latest_start;
		add_note("\"position\"", highest);
	}
	return real->put_message(kind, body, size);
}

static void end_transaction(int event, void *unused) {
	if (event != EVENT_COMMIT && event != EVENT_ABORT && event != EVENT_PREPARE) return;
	// Any session may end a prepared transaction.
	report_fate(event == EVENT_COMMIT ? "committed" : event == EVENT_ABORT ? "rolled back" : "unknown", 0);
	latest_start = 1;
}

static void follow_subtransaction(int event, uint32_t id, uint32_t parent, void *unused) {
	if (event == EVENT_START_SUB) latest_start = id;
	if (event == EVENT_ABORT_SUB) report_fate("rolled back", id - 1);
}

void follow_transactions(void) {
	static struct methods own;
	real = PqCommMethods;
	own = *real;
	own.put_message = put_message;
	PqCommMethods = &own;
	RegisterXactCallback(end_transaction, NULL);
	RegisterSubXactCallback(follow_subtransaction, NULL);
}
