// The loadable SQL functions. Each returns an integer.
#define _GNU_SOURCE
#include "mysql.h"
#include <dlfcn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

// The beginnings of the structures UDF_INIT and UDF_ARGS, and the types of arguments.
struct call {
	char may_be_null;
	unsigned decimals;
	unsigned long max_length;
	char *state;
	char is_constant;
};

struct arguments {
	unsigned count;
	int *types;
	char **values;
	unsigned long *lengths;
};

enum { TEXT = 0, INTEGER = 2 };

static char declare(struct call *call, struct arguments *arguments, char *message, unsigned count, int type) {
	if (arguments->count != count) return strcpy(message, "it has another number of arguments") != NULL;
	call->is_constant = 0;
	for (unsigned i = 0; i < count; i++) arguments->types[i] = type;
	return 0;
}

#define FUNCTION(name, count, type) \
	char name##_init(struct call *call, struct arguments *arguments, char *message) { \
		return declare(call, arguments, message, count, type); \
	} \
	long long name(struct call *call, struct arguments *arguments, char *is_null, char *has_failed)

static long long integer(const struct arguments *arguments, int index) {
	return arguments->values[index] ? *(long long *)arguments->values[index] : 0;
}

// holdfast_touch marks a table for the next reset, and returns whether its changed row is to be reported. It must be
// the first thing that a trigger evaluates. The second argument describes the trigger.
FUNCTION(holdfast_touch, 2, INTEGER) {
	if (!self) return 0;
	shared->touched[(unsigned long long)integer(arguments, 0) % TABLE_SLOTS] = 1;
	follow_transaction(0);
	return enter_trigger(integer(arguments, 0), integer(arguments, 1)) || wants_reports();
}

// holdfast_report reports a row. The arguments are JSON objects: the description, the old values and the new values.
// A description of NULL stands for unknown rows.
FUNCTION(holdfast_report, 3, TEXT) {
	enum { DESCRIPTION, OLD, NEW };
	if (!self) return 0;
	const char *texts[3];
	int sizes[3];
	for (int i = DESCRIPTION; i <= NEW; i++) {
		texts[i] = arguments->values[i] ? arguments->values[i] : "null";
		sizes[i] = arguments->values[i] ? arguments->lengths[i] : strlen("null");
	}
	int latest = arguments->values[NEW] ? NEW : OLD;
	note_replaced_row(texts[latest], sizes[latest]);
	if (!wants_reports()) return 0;
	note_position();
	char *report;
	int size = asprintf(&report, "%.*s, \"old\": %.*s, \"new\": %.*s}", sizes[DESCRIPTION] - 1, texts[DESCRIPTION],
		sizes[OLD], texts[OLD], sizes[NEW], texts[NEW]);
	if (size < 0) abort();
	add_report(report, arguments->values[DESCRIPTION] ? size : 0);
	free(report);
	return 0;
}

// holdfast_ask waits in the middle of a statement while holdfast looks at other tables, and reports what it has found.
FUNCTION(holdfast_ask, 1, INTEGER) {
	if (!self) return 0;
	shared->question = integer(arguments, 0);
	shared->answer[0] = 0;
	park(ASKING);
	if (shared->answer[0]) note_position();
	for (const char *text = shared->answer; *text; text += strlen(text) + 1) add_report(text, strlen(text));
	return 0;
}

// holdfast_locate gets a field of the calling session and its present value. It returns whether all fields are found.
FUNCTION(holdfast_locate, 2, INTEGER) {
	if (!self) locate_field(integer(arguments, 0), integer(arguments, 1));
	return has_all_fields();
}

// holdfast_begin_run makes the IDs of connections continue after a number, and returns whether that has succeeded.
FUNCTION(holdfast_begin_run, 1, INTEGER) {
	uint64_t *mariadb_id = dlsym(RTLD_DEFAULT, "global_thread_id");
	void **manager = dlsym(RTLD_DEFAULT, "_ZN18Global_THD_manager11thd_managerE");
	void (*set_next_id)(void *, uint32_t) = dlsym(RTLD_DEFAULT, "_ZN18Global_THD_manager21set_thread_id_counterEj");
	advance_steady_clock();
	if (mariadb_id) *mariadb_id = integer(arguments, 0);
	if (manager && set_next_id) set_next_id(*manager, integer(arguments, 0) + 1);
	return mariadb_id || (manager && set_next_id);
}
