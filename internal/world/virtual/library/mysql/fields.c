// The fields of a session that the server offers no function for. Their places differ between builds, so holdfast gives
// each field known values after the server's start, and the library keeps the place that has had them all.
#define _GNU_SOURCE
#include "mysql.h"
#include <dlfcn.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

// MAX_SIZE exceeds the sizes of the structures THD and trx_t.
enum { MAX_SIZE = 48 << 10, DB_TYPE_INNODB = 12 };

// An entry of the server's tables of status variables. The value of a counter is its place among a session's counters.
struct variable {
	const char *name;
	size_t value;
	int type;
};

static const char *const counter_names[COUNTERS] = {
	[COMMITS] = "Handler_commit", [ROLLBACKS] = "Handler_rollback", [PARTIAL_ROLLBACKS] = "Handler_savepoint_rollback",
	[XA_COMMITS] = "xa_commit",   [XA_ROLLBACKS] = "xa_rollback",
};

static size_t counter_places[COUNTERS], places[FIELDS];
static uint8_t is_excluded[FIELDS][MAX_SIZE];
static unsigned located;

static char *(*current_thd)(void);
static char **(*mysql_transaction)(char *thd);
static char *(*engine_data)(char *thd, void *engine);
static void *innodb;

static int find_counters(void) {
	const struct variable *tables[] = {dlsym(RTLD_DEFAULT, "status_vars"), dlsym(RTLD_DEFAULT, "com_status_vars")};
	unsigned found = 0;
	for (int t = 0; t < 2; t++) {
		for (const struct variable *v = tables[t]; v && v->name; v++) {
			for (int i = 0; i < COUNTERS; i++) {
				if (strcmp(v->name, counter_names[i]) != 0) continue;
				counter_places[i] = v->value;
				found |= 1 << i;
			}
		}
	}
	return found == (1 << COUNTERS) - 1;
}

static int find_functions(void) {
	void *(*find_engine)(char *, int) = dlsym(RTLD_DEFAULT, "_Z25ha_resolve_by_legacy_typeP3THD14legacy_db_type");
	void *mariadb_thd = dlsym(RTLD_DEFAULT, "_current_thd");
	current_thd = mariadb_thd ? mariadb_thd : dlsym(RTLD_DEFAULT, "_Z19thd_get_current_thdv");
	if (!mariadb_thd) {
		mysql_transaction = dlsym(RTLD_DEFAULT, "_Z10thd_to_trxP3THD");
		return current_thd && mysql_transaction;
	}
	engine_data = dlsym(RTLD_DEFAULT, "thd_get_ha_data");
	innodb = find_engine ? find_engine(current_thd(), DB_TYPE_INNODB) : NULL;
	return engine_data && innodb;
}

char *current_session(void) { return current_thd(); }

char *current_transaction(void) {
	return mysql_transaction ? *mysql_transaction(current_thd()) : engine_data(current_thd(), innodb);
}

// readable_size returns how much of MAX_SIZE is mapped behind an address.
static size_t readable_size(const char *start) {
	size_t page = getpagesize(), size = page - (uintptr_t)start % page;
	while (size < MAX_SIZE && msync((void *)(start + size), page, MS_ASYNC) == 0) size += page;
	return size < MAX_SIZE ? size : MAX_SIZE;
}

void locate_field(enum field field, int64_t value) {
	static int is_prepared;
	if (!is_prepared) is_prepared = find_functions() && find_counters();
	if (!is_prepared || field >= FIELDS) return;
	const char *start = field == UNDO_RECORDS ? current_transaction() : current_session();
	size_t first = 0, end = start ? readable_size(start) : 0, width = sizeof value;
	if (field == HAS_INSERT_ID) { // this Boolean is declared before the ID
		end = places[INSERT_ID];
		first = end - sizeof value;
		width = 1;
	}
	located &= ~(1 << field);
	for (size_t at = first; at < end && at + width <= end; at += width) {
		is_excluded[field][at] |= memcmp(start + at, &value, width) != 0;
		if (is_excluded[field][at] || located & 1 << field) continue;
		places[field] = at;
		located |= 1 << field;
	}
}

int has_all_fields(void) { return located == (1 << FIELDS) - 1; }

void *field_of(char *structure, enum field field) { return structure + places[field]; }

uint64_t read_counter(char *session, enum counter counter) {
	return *(unsigned long *)(session + places[ROLLBACK_COUNT] - counter_places[ROLLBACKS] + counter_places[counter]);
}
