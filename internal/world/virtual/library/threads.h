// The threads of the program, as turns.c and copy.c share them.
#pragma once
#include "turns.h"
#include <poll.h>
#include <pthread.h>
#pragma GCC visibility push(hidden)

// What a thread that is parked is woken for.
enum { PARKED, RUN, FREEZE, THAWING, SCHEDULE, KEEP_FOR_OTHER };

// polling is what polling.c knows of a thread since it last slept.
struct polling {
	int64_t instant; // of its latest look or step
	int weight;      // of its free looks
	int64_t inputs, owed, paid;
	int first_steps;
	int has_polled; // it has used up an allowance, also before that sleep
	// last_wait is what it paid when it last polled for long, and expected is how much of that it pays at once now.
	int64_t last_wait, expected;
	// first_wait identifies the thread's first wait while that lasts. is_known is true if it skips its free looks.
	int64_t first_wait;
	int is_known;
	int has_other_looks; // than reads of the clock, among those that it could skip
};

struct thread {
	_Atomic int turn;  // a futex
	int ended, joined; // joined counts those that wait for its end
	pthread_t id;
	int compiles; // for a JVM
	int stopped;  // it gets no more turns
	// What it waits for, while waits is set.
	int waits;
	int interrupted; // by a signal from another thread
	int64_t deadline;
	long (*ready)(void *), result;
	void *arg;
	struct pollfd *needs; // where ready cannot be so without it
	// The address that it sleeps on, and since when.
	const void *on;
	int woken;
	int64_t since;
	struct polling polling;
	// In a copy of the program: what makes it a thread again, until it is one, and then its
	// number there.
	struct frozen *_Atomic frozen;
	int thawed;
};

enum { MAX_THREADS = 8192 };
extern struct thread threads[];
extern int count;
extern __thread int self __attribute__((tls_model("initial-exec")));

// rouse wakes a thread that is parked.
void rouse(struct thread *, int why);

// lend_turn runs a thread that has been woken until it waits again. No third thread runs, and no time passes.
void lend_turn(struct thread *);

// pass_time is a sleep after which the thread still counts as polling.
void pass_time(int64_t span);

// freeze stops the calling thread for good. It returns in each copy that calls thaw.
void freeze(void), thaw(struct thread *);

// report_obstacle tells the simulator what stands in the way of copies, and reports whether anything does.
int report_obstacle(int has_children);

// keep makes this process an original. It returns in each of its copies, or here if none can
// be made. keep_for_other is the main thread's part if another thread has called keep.
void keep(int has_children), keep_for_other(void);

#pragma GCC visibility pop
