// Undoes what holdfast's triggers change in the result of a statement. The library corrects the session's state, and
// internal/app/wire corrects the reply.
//
//   - A trigger makes the server forget that LAST_INSERT_ID(expr) was called, so the reply lacks that value.
//   - With a trigger for DELETE, REPLACE deletes and inserts a row that it would have left alone, and counts both.
//   - In MySQL, a table with a trigger remembers a NULL for a column that is NOT NULL, and fails a later statement.
#define _GNU_SOURCE
#include "mysql.h"
#include <dlfcn.h>
#include <inttypes.h>
#include <string.h>

// Only REPLACE fires a table's triggers in this order.
enum replacement { NONE, BEGUN, DELETED, INSERTED };

static PER_THREAD struct {
	int64_t table;
	enum replacement step;
	uint64_t old_row; // a hash
	// surplus counts the identical rows of the current statement, and corrected those of the one that has ended.
	int64_t surplus, corrected;
} replacing;

static PER_THREAD uint64_t insert_id;
static PER_THREAD int has_insert_id, has_written;

static enum replacement next_step(int trigger) {
	int event = trigger & TRIGGER_EVENT;
	if (!(trigger & KEEPS_IDENTICAL_ROWS)) return NONE;
	if (event == BEFORE_INSERT) return BEGUN;
	if (event == AFTER_DELETE && replacing.step == BEGUN) return DELETED;
	return event == AFTER_INSERT && replacing.step == DELETED ? INSERTED : NONE;
}

int enter_trigger(int64_t table, int trigger) {
	char *session = current_session();
	has_written = 1;
	if (trigger & HAS_OTHER_TRIGGER) { // then an ordinary server forgets the call too
		has_insert_id = 0;
	} else if (*(char *)field_of(session, HAS_INSERT_ID)) {
		has_insert_id = 1;
		insert_id = *(uint64_t *)field_of(session, INSERT_ID);
	}
	if (table != replacing.table) { // the client does not get the count of a nested statement
		replacing.table = table;
		replacing.step = NONE;
		replacing.surplus = 0;
	}
	replacing.step = next_step(trigger);
	return replacing.step >= DELETED;
}

void note_replaced_row(const char *text, size_t size) {
	uint64_t hash = 0xcbf29ce484222325; // FNV-1a
	for (size_t i = 0; replacing.step >= DELETED && i < size; i++) hash = (hash ^ (uint8_t)text[i]) * 0x100000001b3;
	if (replacing.step == DELETED) replacing.old_row = hash;
	if (replacing.step == INSERTED && hash == replacing.old_row) replacing.surplus++;
}

void end_statement(int has_failed) {
	if (has_failed) replacing.surplus = 0;
	if (replacing.surplus == 0) return;
	int64_t *row_count = field_of(current_session(), ROW_COUNT);
	if (*row_count <= replacing.surplus) return; // the count is not that of the REPLACE
	*row_count -= replacing.surplus;
	replacing.corrected = replacing.surplus;
	replacing.surplus = 0;
}

// skip_number returns the end of a length-encoded integer.
static size_t skip_number(const uint8_t *bytes, size_t size, size_t at) {
	if (at >= size) return size;
	return at + (bytes[at] == 0xfc ? 3 : bytes[at] == 0xfd ? 4 : bytes[at] == 0xfe ? 9 : 1);
}

// may_have_refused_null reports whether a reply is the error for such a NULL, or follows a write with warnings.
static int may_have_refused_null(const uint8_t *payload, size_t size) {
	enum { OK = 0, ERROR = 0xff, BAD_NULL = 1048, STATUS_SIZE = 2 };
	if (size > 2 && payload[0] == ERROR) return (payload[1] | payload[2] << 8) == BAD_NULL;
	size_t warnings = skip_number(payload, size, skip_number(payload, size, 1)) + STATUS_SIZE;
	return has_written && warnings + 1 < size && payload[0] == OK && (payload[warnings] || payload[warnings + 1]);
}

void correct_result(const uint8_t *payload, size_t size) {
	if (may_have_refused_null(payload, size)) {
		void (*close_unused_tables)(void) = dlsym(RTLD_DEFAULT, "_Z23tdc_flush_unused_tablesv"); // only MySQL has it
		if (close_unused_tables) close_unused_tables();
	}
	if (!has_written) return;
	// The session has another ID if the statement has generated one, or if the call was in a stored function.
	if (has_insert_id && insert_id == *(uint64_t *)field_of(current_session(), INSERT_ID)) {
		add_note("{\"insertID\": %" PRIu64 "}", insert_id);
	}
	if (replacing.corrected > 0) add_note("{\"surplus\": %" PRId64 "}", replacing.corrected);
	memset(&replacing, 0, sizeof replacing);
	has_insert_id = 0;
	has_written = 0;
}
