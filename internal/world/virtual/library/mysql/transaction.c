// Reports what becomes of the reported rows. InnoDB numbers the undo records of a transaction, and a row's position is
// their count after its change. When that count has fallen, the session's counters show whether a rollback or a commit
// was the reason. That covers savepoints, failed statements, deadlocks, XA and implicit commits alike.
//
// The server reads the clock before each statement, also within a procedure, and the library looks at the counts then.
#define _GNU_SOURCE
#include "mysql.h"
#include <inttypes.h>

// followed is the transaction that has rows without a fate, or null. InnoDB never unmaps the memory of a transaction.
static PER_THREAD char *followed;
// position is that of the latest reported row, and highest bounds the positions of the rows without a fate.
static PER_THREAD uint64_t position, highest;
// is_detached is true if MySQL has taken the transaction from its session, as it does after XA PREPARE.
static PER_THREAD int is_detached;
static PER_THREAD uint64_t seen[COUNTERS];

static uint64_t undo_records(char *transaction) { return *(uint64_t *)field_of(transaction, UNDO_RECORDS); }

static int has_counted(char *session, enum counter counter) {
	uint64_t before = seen[counter];
	seen[counter] = read_counter(session, counter);
	return seen[counter] > before; // FLUSH STATUS lowers it
}

static void report_fate(const char *fate, uint64_t kept) {
	add_note("{\"fate\": \"%s\", \"kept\": %" PRIu64 "}", fate, kept);
	highest = kept;
	if (kept == 0) followed = NULL;
}

void follow_transaction(int is_at_rest) {
	char *session = followed ? current_session() : NULL;
	if (!session) return;
	int has_committed = has_counted(session, COMMITS);
	int has_rolled_back = has_counted(session, ROLLBACKS);
	has_rolled_back |= has_counted(session, PARTIAL_ROLLBACKS);
	if (has_committed || has_rolled_back) end_statement(has_rolled_back);
	if (is_detached) { // these statements are counted when they begin
		has_committed = is_at_rest && has_counted(session, XA_COMMITS);
		has_rolled_back = is_at_rest && has_counted(session, XA_ROLLBACKS);
	}
	uint64_t records = undo_records(followed);
	if (has_rolled_back && (records < highest || records == 0)) {
		report_fate("rolled back", records);
	} else if (has_committed && records == 0 && highest > 0) {
		report_fate("committed", 0);
	} else if (is_at_rest && !is_detached && current_transaction() != followed) {
		is_detached = 1;
		has_counted(session, XA_COMMITS);
		has_counted(session, XA_ROLLBACKS);
	}
}

void note_position(void) {
	char *transaction = current_transaction();
	if (followed && followed != transaction) report_fate("unknown", 0);
	if (!followed) {
		for (int i = 0; i < COUNTERS; i++) has_counted(current_session(), i);
	}
	followed = transaction;
	is_detached = 0;
	highest = transaction ? undo_records(transaction) : 0;
	if (highest != position) add_note("{\"position\": %" PRIu64 "}", highest);
	position = highest;
}
