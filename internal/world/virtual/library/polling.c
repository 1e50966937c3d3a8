// Threads that wait without sleeping. Computation takes no virtual time, so a loop that polls the clock would never
// end. A thread that has looked very often at one instant therefore pays for each further look, until it next sleeps.
//
// Such a thread may also be computing, and must not lose a lease for that. So the price of a look is about what it
// takes in real time, and does not grow. Only the steps do in which it is paid, because each needs the simulator.
#include "application.h"
#include "threads.h"
#include <unistd.h>

enum { MICROSECOND = 1000, MILLISECOND = 1000 * MICROSECOND };

// A look uses up its weight of the allowance. That of the monotonic clock is small, because runtimes read it for their
// own statistics. A thread that has polled once gets a smaller allowance, since it will do so again.
enum { FIRST_ALLOWANCE = 800000, LATER_ALLOWANCE = FIRST_ALLOWANCE / 20 };
static const struct {
	int weight, price;
} looks[] = {
	[READS_MONOTONIC] = {1, MICROSECOND},
	[READS_TIME_OF_DAY] = {40, MICROSECOND},
	[WAITS_NO_TIME] = {40, MICROSECOND},
	[RUNS_CHILD] = {800, MILLISECOND}, // as a shell does with date
};

// Most loops wait only for a few microseconds, as the JDK's do for the end of a timeout. So the first steps take one
// microsecond each, and renew the allowance.
enum { FIRST_STEPS = 8 };

// A later step is a part of the time that the thread has polled, which bounds how late it sees its deadline.
enum { SHORTEST_STEP = 100 * MICROSECOND, LONGEST_STEP = 10 * MILLISECOND, STEP_DIVISOR = 16 };

static int64_t step_after(int64_t paid) {
	int64_t step = paid / STEP_DIVISOR;
	return step < SHORTEST_STEP ? SHORTEST_STEP : step > LONGEST_STEP ? LONGEST_STEP : step;
}

// A scheduler polls for about as long after each sleep, so it gets through most of that wait with one look for each
// step. If the thread computes instead, it loses at most one long step, and a hundredth of the time that it has slept.
static int64_t expected_wait(int64_t last_wait, int64_t slept) {
	int64_t limit = slept / 100 < LONGEST_STEP ? slept / 100 : LONGEST_STEP;
	int64_t most = last_wait - last_wait / 8;
	return most <= limit ? most : 0;
}

// Free looks take no virtual time, but those of a thread's first wait take much real time, and do so in every run. So
// a copy skips most of them if a fresh start has had a long wait in the same thread and millisecond. The simulator
// learns the length of each such wait, and repeats the run without this shortcut if the length differs.
enum { KNOWN_ALLOWANCE = FIRST_ALLOWANCE / 200 };

// A process asks only so often, because a busy runtime gets this far at many instants.
enum { MAX_QUESTIONS = 64 };

static int64_t wait_id(void) { return now / MILLISECOND << 16 | self; }

// ask_if_known is called when a thread has used up the allowance of a known wait.
static void ask_if_known(struct polling *p) {
	static int questions;
	int may_skip = controlled() && original_id() && !p->has_polled && questions < MAX_QUESTIONS;
	if (!may_skip) return;
	questions++;
	p->is_known = ask_text(KNOWS_WAIT, wait_id(), "");
}

static int allowance_of(const struct polling *p) {
	if (p->is_known) return KNOWN_ALLOWANCE;
	return p->has_polled ? LATER_ALLOWANCE : FIRST_ALLOWANCE;
}

static struct polling *since_last_sleep(void) {
	struct polling *p = &threads[self].polling;
	if (p->instant == now) return p;
	if (p->first_wait && p->paid >= MILLISECOND && controlled()) tell(HAS_WAITED, p->first_wait, p->paid, -1);
	int64_t last_wait = p->paid >= MILLISECOND ? p->paid : p->last_wait;
	int64_t expected = expected_wait(last_wait, now - p->instant);
	*p = (struct polling){.instant = now, .has_polled = p->has_polled, .last_wait = last_wait, .expected = expected};
	return p;
}

// Input renews the allowance, because a thread that loads classes or rows may read the clock for each. The limit is for
// a loop that reads the same file again and again. The shortest inputs only wake an event loop.
enum { SHORTEST_INPUT = 64, MAX_INPUTS = 200000 };

long note_input(long size) {
	if (size < SHORTEST_INPUT || !turns()) return size;
	if (since_last_sleep()->inputs++ < MAX_INPUTS) threads[self].polling.weight = 0;
	return size;
}

// Java's FileChannel reads so.
ssize_t pread(int fd, void *to, size_t n, off_t at) { return told(note_input(KERNEL(SYS_pread64, fd, to, n, at))); }
ssize_t pread64(int fd, void *to, size_t n, off64_t at) { return pread(fd, to, n, at); }

void note_poll(enum poll_kind kind) {
	// A signal handler cannot wait, nor can a thread with a lent turn.
	if (threads[self].waits || threads[self].compiles) return;
	struct polling *p = since_last_sleep();
	// Other looks than reads of the clock have effects of their own, so none of them is skipped.
	int reads_clock = kind == READS_MONOTONIC || kind == READS_TIME_OF_DAY;
	if (p->weight < allowance_of(p)) {
		int was_below = p->weight < KNOWN_ALLOWANCE;
		p->weight += looks[kind].weight;
		p->has_other_looks |= !reads_clock && !was_below;
		if (was_below && p->weight >= KNOWN_ALLOWANCE) ask_if_known(p);
		return;
	}
	if (!p->has_polled && !p->has_other_looks) p->first_wait = wait_id();
	p->has_polled = 1;
	if (p->first_steps < FIRST_STEPS) {
		p->first_steps++;
		if (p->expected == 0) p->weight = 0;
		pass_time(MICROSECOND);
		return;
	}
	int64_t price = looks[kind].price;
	int64_t looks_in_step = (step_after(p->paid) + price - 1) / price;
	p->owed += p->paid < p->expected ? looks_in_step * price : price;
	if (p->owed < step_after(p->paid)) return;
	int64_t step = p->owed;
	p->paid += step;
	p->owed = 0;
	pass_time(step);
}
