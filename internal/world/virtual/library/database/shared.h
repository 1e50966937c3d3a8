// What the libraries for holdfast's own database servers have in common: the memory through which holdfast controls
// the sessions. internal/world/database/sessions_linux.go is the other end, and has the same layout and constants.
#ifndef HOLDFAST_DATABASE_H
#define HOLDFAST_DATABASE_H

#include <stdint.h>

#define HIDDEN __attribute__((visibility("hidden")))
// A signal handler may read such a variable.
#define PER_THREAD __thread __attribute__((tls_model("initial-exec")))

enum { MAX_SESSIONS = 512, TABLE_SLOTS = 4096, MAX_ANSWER = 256 << 10, MICROS = 1000000 };

enum state { GONE, RUNNING, READING, LOCKED, SLEEPING, ASKING };

enum phase { STARTING, SERVING, STOPPING };

// Times are microseconds since 1970, and 0 means never.
struct session {
	_Atomic int64_t deadline; // of the earliest timer
	_Atomic uint32_t id, pid, state;
	_Atomic uint32_t waits;      // counts the waits, to show progress
	_Atomic uint32_t due;        // holdfast has asked to fire the timer
	_Atomic uint32_t terminated; // another session has ended this one
};

struct shared {
	_Atomic int64_t now;
	_Atomic int64_t skew; // how far PostgreSQL's wall clock is ahead of now, which its timers follow
	uint64_t seed;
	_Atomic uint32_t loaded, started;
	char refused[256]; // the first address that a session has tried to reach
	struct session sessions[MAX_SESSIONS];

	// Only MySQL uses the rest.
	_Atomic int64_t longest_wait; // of any statement
	_Atomic int64_t question;     // of the session that is ASKING
	_Atomic uint32_t phase;       // the connections of STARTING are holdfast's own, and no sessions
	uint8_t touched[TABLE_SLOTS]; // marks the tables that a session has written to
	char answer[MAX_ANSWER];      // has reports of rows, each with a zero byte behind it, and ends with an empty one
};

// shared is null while the data directory is being created.
extern HIDDEN struct shared *shared;

// self is null in the threads that are no sessions.
extern HIDDEN PER_THREAD struct session *self;

// attach_shared keeps the server off the network, maps the memory, and reports whether that has succeeded.
HIDDEN int attach_shared(void);

// with_id returns the session that has an ID, or a free one for 0. It returns null if there is none.
HIDDEN struct session *with_id(uint32_t id);

// publish sets the state of a session, and wakes holdfast.
HIDDEN void publish(struct session *s, enum state state);

#endif
