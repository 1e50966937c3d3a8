// The conversation between a server and the simulator, and between a child and its parent.
#include "server.h"
#include <stdlib.h>
#include <string.h>

int64_t activity;
int forked;

// ACTIVE replaces WAIT in the question of a child that may have woken its parent.
enum { ACTIVE = 100, MAX_RECORDS = 64 << 20 };

static struct {
	struct question head; // b is the size of the records
	char records[MAX_RECORDS];
} out;

struct answer_head {
	struct answer answer;
	int64_t size;
};
static struct {
	struct answer_head head;
	char records[MAX_RECORDS];
} in;

// activity_at_answer is the value of activity when this process last got the turn.
static int64_t activity_at_answer;

void emit(struct record r, const void *data) {
	if (out.head.b + sizeof r + r.size > sizeof out.records) abort();
	memcpy(out.records + out.head.b, &r, sizeof r);
	if (r.size) memcpy(out.records + out.head.b + sizeof r, data, r.size);
	out.head.b += sizeof r + r.size;
}

static void send_all(int fd, const void *data, size_t n) {
	for (size_t done = 0; done < n;) {
		long r = KERNEL(SYS_sendto, fd, (const char *)data + done, n - done, MSG_NOSIGNAL);
		if (r < 0 && r != -EINTR) return;
		if (r > 0) done += r;
	}
}

// read_at_least returns 0 if the peer has closed the connection.
static size_t read_at_least(int fd, void *to, size_t least, size_t most) {
	size_t done = 0;
	while (done < least) {
		long r = KERNEL(SYS_read, fd, (char *)to + done, most - done);
		if (r <= 0 && r != -EINTR) return 0;
		if (r > 0) done += r;
	}
	return done;
}

static void send_question(int64_t what, int64_t deadline) {
	out.head.what = forked && activity != activity_at_answer ? ACTIVE : what;
	out.head.a = deadline;
	send_all(simulator, &out, sizeof out.head + out.head.b);
	out.head.b = 0;
}

static void read_answer(void) {
	// A thread that waits in the read is also woken when its question is taken.
	KERNEL(SYS_ppoll, (&(struct pollfd){simulator, POLLIN, 0}), 1, 0, 0, 8);
	size_t n = read_at_least(simulator, &in, sizeof in.head, sizeof in);
	if (!n) KERNEL(SYS_exit_group, 0); // the run is over
	if (in.head.size > MAX_RECORDS) abort();
	size_t missing = sizeof in.head + in.head.size - n;
	read_at_least(simulator, (char *)&in + n, missing, missing);
	activity += forked; // the parent may have written to a pipe
	activity_at_answer = activity;
	if (in.head.answer.order) return;
	now = in.head.answer.now;
	ahead = in.head.answer.ahead;
}

int exchange(int64_t what, int64_t deadline) {
	if (run_children(&deadline)) return 0;
	do {
		send_question(what, deadline);
		read_answer();
		if (in.head.answer.order == KEEP) {
			keep(0);
			activity++;
		}
	} while (in.head.answer.order);
	if (in.head.answer.seed) {
		reseed(in.head.answer.seed);
		srandom(in.head.answer.seed); // Redis seeds it once, so all copies would draw the same delays
	}
	struct record r;
	for (char *p = in.records; p < in.records + in.head.size; p += sizeof r + r.size) {
		memcpy(&r, p, sizeof r);
		receive(&r, p + sizeof r);
	}
	return 1;
}

int64_t run_child(int line) {
	struct question q;
	send_all(line, &(struct answer_head){{now, ahead}}, sizeof(struct answer_head));
	if (!read_at_least(line, &q, sizeof q, sizeof q)) return -1;
	if (out.head.b + q.b > MAX_RECORDS) abort();
	out.head.b += read_at_least(line, out.records + out.head.b, q.b, q.b);
	activity += q.what == ACTIVE;
	return q.a;
}

void start_forked(int line) {
	KERNEL(SYS_close, simulator);
	simulator = line;
	forked = 1;
	out.head.b = 0; // these are the parent's
	read_answer();
}

void flush_forked(void) {
	if (!forked || !out.head.b) return;
	send_question(WAIT, now);
	read_answer();
}
