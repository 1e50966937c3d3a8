// The points at which an application can be copied, and what it has seen of the world by then.
#include "application.h"
#include "threads.h"
#include <stdlib.h>
#include <string.h>

// A service is copied while all of its processes wait, so each waits before it first shares data or memory.
static void wait_before_data(void) {
	static int64_t until;
	if (!until) {
		until = now + 1;
		tell(WILL_SHARE, 0, 0, -1);
	}
	while (now < until) await(until, ready_never, 0);
}

// shared is set once the process has used something that it shares with others. prepared is also set by a log: a run
// must be the same whether or not its file is taken for one.
static int shared, prepared;

void touch(enum touch kind) {
	if (!controlled()) return;
	if (!prepared && kind == BY_NETWORK) prepare_classes(); // another thread may get here meanwhile
	if (!shared) {
		shared = kind != BY_FORK && kind != BY_LOG;
		if (kind != BY_FORK && !prepared++) prepare_runtime();
		if (!service()) ask_touch(shared, 0);
	}
	if (service() && kind != BY_FORK && kind != BY_NETWORK) wait_before_data();
}

void touch_data(const char *path, enum way way) {
	int is_log = may_be_log(path) && ask_text(IS_LOG, way, path);
	touch(is_log ? BY_LOG : BY_SHARING);
	if (is_log) return;
	static int reported_by;
	if (reported_by == process && !service()) return;
	reported_by = process;
	tell_text(USES_DATA, 0, path);
}

void note_clock(void) {
	static int reported;
	if (reported || !controlled() || threads[self].waits) return; // a thread that waits is in a signal handler
	reported = 1;
	tell(READS_CLOCK, 0, 0, -1);
}

int file_opened;

static void offer_checkpoint(void) {
	// Only the main thread is sure to stay. If it waits, the caller is a signal handler.
	if (!file_opened || shared || self != 0 || threads[0].waits || service()) return;
	file_opened = 0;
	if (strcmp(getenv("HOLDFAST_ORIGINAL") ?: "", "1")) return;
	int error = errno;
	ask_touch(0, 1);
	errno = error;
}

void touch_clock(void) {
	offer_checkpoint();
	if (!shared) note_clock();
}
