// libuuid mixes the process ID into its random bytes, and keeps state in a daemon or a file of the
// machine's. These replacements depend on the seed and the virtual clock alone (RFC 9562).
#include "application.h"
#include <dlfcn.h>
#include <stdlib.h>
#include <string.h>

enum { UUID_SIZE = 16 };

static void set_version(unsigned char *out, int version) {
	out[6] = (out[6] & 0x0f) | version << 4;
	out[8] = (out[8] & 0x3f) | 0x80;
}

void uuid_generate_random(unsigned char *out) {
	NEXT(uuid_generate_random);
	if (!virtual() && real) {
		real(out);
		return;
	}
	seeded(out, UUID_SIZE);
	set_version(out, 4);
}

void uuid_generate(unsigned char *out) { uuid_generate_random(out); }

// The result means that uniqueness rests on chance, as it does without the daemon.
int uuid_generate_time_safe(unsigned char *out) {
	NEXT(uuid_generate_time_safe);
	if (!virtual() && real) return real(out);
	const uint64_t unix_epoch = UINT64_C(0x01b21dd213814000); // in units of 100 ns since 1582
	static uint64_t last; // the clock stands still while a program computes
	uint64_t time = unix_epoch + (now + ahead) / 100;
	last = time = time > last ? time : last + 1;
	const unsigned char shifts[] = {24, 16, 8, 0, 40, 32, 56, 48};
	seeded(out, UUID_SIZE);
	for (unsigned i = 0; i < sizeof shifts; i++) out[i] = time >> shifts[i];
	// Each worker has a hardware address of its own. An adapter's is random.
	const char *worker = getenv("HOLDFAST_WORKER");
	if (worker) memcpy(out + 10, (unsigned char[]){2, 0, 0, 0, 0, parse_number(worker, 10)}, 6);
	set_version(out, 1);
	return -1;
}

void uuid_generate_time(unsigned char *out) { uuid_generate_time_safe(out); }
