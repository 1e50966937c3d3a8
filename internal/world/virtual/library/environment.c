// A program that gives its child an environment of its own, as Python's ctypes does for ldconfig, would take the child
// out of virtual time without meaning to. Such a child gets the variables of this library back.
#include "application.h"
#include <string.h>
#include <unistd.h>

enum { MAX_SAVED = 32 };

// The variables are copied, because a program that sets its title overwrites the originals.
static char text[16 << 10], *saved[MAX_SAVED];
static int saved_count;

static int leads_to_simulator(const char *entry) {
	return has_prefix(entry, "LD_PRELOAD=") || has_prefix(entry, "HOLDFAST_SIMULATOR=");
}

void save_environment(void) {
	char *end = text;
	for (char **entry = environ; *entry; entry++) {
		int is_ours = leads_to_simulator(*entry) || has_prefix(*entry, "HOLDFAST_");
		if (!is_ours && !has_prefix(*entry, "PYTHONHASHSEED=")) continue;
		if (saved_count == MAX_SAVED || strlen(*entry) >= (size_t)(text + sizeof text - end)) {
			saved_count = 0;
			return;
		}
		saved[saved_count++] = end;
		end = stpcpy(end, *entry) + 1;
	}
}

int environment_size(char *const env[]) {
	int count = 0;
	while (env && env[count]) count++;
	return count + saved_count + 1;
}

char *const *restore_environment(char *const env[], char *buffer[]) {
	if (!saved_count) return env;
	int count = 0;
	for (; env && env[count]; count++) {
		if (leads_to_simulator(env[count])) return env; // it is complete, or the library was left out on purpose
		buffer[count] = env[count];
	}
	memcpy(buffer + count, saved, saved_count * sizeof *saved);
	buffer[count + saved_count] = 0;
	return buffer;
}
