// The loadable SQL functions. Each has one argument, and returns an integer.
#define _GNU_SOURCE
#include "mysql.h"
#include <dlfcn.h>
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

static char declare(struct call *call, struct arguments *arguments, char *message, int type) {
	if (arguments->count != 1) return strcpy(message, "it needs one argument") != NULL;
	call->is_constant = 0;
	arguments->types[0] = type;
	return 0;
}

#define FUNCTION(name, type) \
	char name##_init(struct call *call, struct arguments *arguments, char *message) { \
		return declare(call, arguments, message, type); \
	} \
	long long name(struct call *call, struct arguments *arguments, char *is_null, char *has_failed)

static long long integer(const struct arguments *arguments) {
	return arguments->values[0] ? *(long long *)arguments->values[0] : 0;
}

// holdfast_touch marks a table for the next reset, and returns whether its changed row is to be reported.
FUNCTION(holdfast_touch, INTEGER) {
	if (self) shared->touched[(unsigned long long)integer(arguments) % TABLE_SLOTS] = 1;
	return wants_reports();
}

// holdfast_report reports a row, or unknown rows for NULL.
FUNCTION(holdfast_report, TEXT) {
	const char *text = arguments->values[0];
	if (self) add_report(text ? text : "", text ? arguments->lengths[0] : 0);
	return 0;
}

// holdfast_ask waits in the middle of a statement while holdfast looks at other tables, and reports what it has found.
FUNCTION(holdfast_ask, INTEGER) {
	if (!self) return 0;
	shared->question = integer(arguments);
	shared->answer[0] = 0;
	park(ASKING);
	for (const char *text = shared->answer; *text; text += strlen(text) + 1) add_report(text, strlen(text));
	return 0;
}

// holdfast_begin_run makes the IDs of connections continue after a number, and returns whether that has succeeded.
FUNCTION(holdfast_begin_run, INTEGER) {
	uint64_t *mariadb_id = dlsym(RTLD_DEFAULT, "global_thread_id");
	void **manager = dlsym(RTLD_DEFAULT, "_ZN18Global_THD_manager11thd_managerE");
	void (*set_next_id)(void *, uint32_t) = dlsym(RTLD_DEFAULT, "_ZN18Global_THD_manager21set_thread_id_counterEj");
	advance_steady_clock();
	if (mariadb_id) *mariadb_id = integer(arguments);
	if (manager && set_next_id) set_next_id(*manager, integer(arguments) + 1);
	return mariadb_id || (manager && set_next_id);
}
