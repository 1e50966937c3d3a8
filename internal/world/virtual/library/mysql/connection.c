// The connection of a session. A thread becomes a session when it greets its client, and is gone when it exits, which
// is after it has released its locks. The server therefore must not reuse threads.
#define _GNU_SOURCE
#include "mysql.h"
#include <errno.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { HEADER = 4, FULL_PACKET = 0xffffff, GREETING = 10 };

// A request keeps 50 rows, and one more report shows that there are others.
enum { MAX_REPORTS = 51, MAX_REPORT_SIZE = 1 << 20 };

// holdfast sends this signal to a session whose timer is due while it waits for its client.
enum { TIMER_SIGNAL = SIGURG };

// A report has the form of an error packet, with which no row begins. internal/app/wire removes it from the reply.
static const char report_marker[] = "\xff\xfe\xff" "HF001";

PER_THREAD int64_t request_at;

static _Atomic int sockets[MAX_SESSIONS];
static pthread_key_t session_key;
static PER_THREAD int has_greeted;

// outgoing follows the packets that the session sends.
static PER_THREAD struct {
	size_t seen, size; // of the current packet, with its header
	int is_continued;
} outgoing;

// reports has the packets that wait for the end of the current one.
static PER_THREAD struct {
	char *bytes;
	size_t size, count;
} reports;

static int is_own_socket(int fd) { return self && sockets[self - shared->sessions] == fd; }

static void end_session(void *session) {
	struct session *s = session;
	free(reports.bytes);
	self = NULL;
	s->id = 0;
	publish(s, GONE);
}

static void ignore_signal(int signal) {}

static void set_up_sessions(void) {
	sigaction(TIMER_SIGNAL, &(struct sigaction){.sa_handler = ignore_signal}, NULL);
	shared->loaded = pthread_key_create(&session_key, end_session) == 0 && watch_waits();
}

static void begin_session(int fd, const uint8_t *packet, size_t size) {
	static pthread_once_t once = PTHREAD_ONCE_INIT;
	pthread_once(&once, set_up_sessions);
	const uint8_t *end_of_version = memchr(packet + HEADER, 0, size - HEADER);
	struct session *s = with_id(0);
	if (shared->phase != SERVING || !s || !end_of_version) return;
	sigset_t blocked;
	sigemptyset(&blocked);
	sigaddset(&blocked, TIMER_SIGNAL);
	pthread_sigmask(SIG_BLOCK, &blocked, NULL);
	pthread_setspecific(session_key, s);
	sockets[s - shared->sessions] = fd;
	s->deadline = s->due = s->terminated = s->waits = 0;
	s->pid = syscall(SYS_gettid);
	s->state = RUNNING;
	uint32_t id;
	memcpy(&id, end_of_version + 1, sizeof id);
	s->id = id;
	self = s;
}

int wants_reports(void) { return self && reports.count < MAX_REPORTS; }

static void add_packet(const char *text, size_t size) {
	size_t marker_size = sizeof report_marker - 1;
	uint32_t header = marker_size + size;
	reports.bytes = realloc(reports.bytes, reports.size + HEADER + header);
	if (!reports.bytes) abort();
	char *packet = reports.bytes + reports.size;
	memcpy(packet, &header, HEADER);
	memcpy(packet + HEADER, report_marker, marker_size);
	memcpy(packet + HEADER + marker_size, text, size);
	reports.size += HEADER + header;
}

void add_report(const char *text, size_t size) {
	add_packet(text, size > MAX_REPORT_SIZE ? 0 : size);
	reports.count++;
}

void add_note(const char *format, ...) {
	char text[128];
	va_list arguments;
	va_start(arguments, format);
	int size = vsnprintf(text, sizeof text, format, arguments);
	va_end(arguments);
	add_packet(text, size);
}

static ssize_t kernel_send(int fd, const void *bytes, size_t size, int flags) {
	return syscall(SYS_sendto, fd, bytes, size, flags, NULL, 0);
}

static void send_reports(int fd) {
	for (size_t done = 0; done < reports.size;) {
		ssize_t sent = kernel_send(fd, reports.bytes + done, reports.size - done, MSG_NOSIGNAL);
		if (sent < 0 && errno != EAGAIN && errno != EINTR) break; // the server's own packet fails too
		if (sent < 0) syscall(SYS_ppoll, &(struct pollfd){fd, POLLOUT, 0}, 1, NULL, NULL, 0);
		if (sent > 0) done += sent;
	}
	reports.size = reports.count = 0;
}

// rest_of_packet returns how many bytes can be sent without passing the end of the current packet.
static size_t rest_of_packet(void) { return outgoing.seen < HEADER ? 1 : HEADER + outgoing.size - outgoing.seen; }

static void note_sent(const uint8_t *bytes, size_t size) {
	while (size > 0) {
		if (outgoing.seen < HEADER - 1) outgoing.size |= (size_t)*bytes << 8 * outgoing.seen;
		size_t step = size < rest_of_packet() ? size : rest_of_packet();
		outgoing.seen += step;
		bytes += step;
		size -= step;
		if (outgoing.seen == HEADER + outgoing.size) {
			outgoing.is_continued = outgoing.size == FULL_PACKET;
			outgoing.seen = outgoing.size = 0;
		}
	}
}

// note_quoting reports whether the session takes a text in double quotes for a name, whenever that has changed.
static void note_quoting(void) {
	enum { ANSI_QUOTES = 4 };
	static PER_THREAD int reported;
	char *session = current_session();
	int mode = session ? *(uint64_t *)field_of(session, SQL_MODE) & ANSI_QUOTES : reported;
	if (mode != reported) add_note("{\"ansiQuotes\": %s}", mode ? "true" : "false");
	reported = mode;
}

ssize_t send(int fd, const void *bytes, size_t size, int flags) {
	const uint8_t *packet = bytes;
	int is_first = !has_greeted;
	if (shared && is_first && size > HEADER && packet[HEADER] == GREETING) begin_session(fd, packet, size);
	has_greeted = 1;
	if (!is_own_socket(fd)) return kernel_send(fd, bytes, size, flags);
	if (!is_first && outgoing.seen == 0 && !outgoing.is_continued) {
		note_quoting();
		follow_transaction(1);
		if (size > HEADER) correct_result(packet + HEADER, size - HEADER);
		send_reports(fd);
	}
	if (reports.size > 0 && size > rest_of_packet()) size = rest_of_packet();
	ssize_t sent = kernel_send(fd, bytes, size, flags);
	if (sent > 0) note_sent(packet, sent);
	return sent;
}

// await_client waits for a request, or until holdfast fires the timeout. A negative timeout never ends.
static int await_client(struct pollfd *socket, int64_t timeout) {
	sigset_t mask;
	pthread_sigmask(SIG_BLOCK, NULL, &mask);
	sigdelset(&mask, TIMER_SIGNAL);
	int64_t end = timeout < 0 ? 0 : shared->now + timeout;
	int ready;
	do {
		self->deadline = end;
		publish(self, READING);
		ready = syscall(SYS_ppoll, socket, 1, NULL, &mask, _NSIG / 8);
		self->state = RUNNING;
		if (ready < 0 && self->due && end && shared->now >= end) ready = 0;
		self->due = 0;
	} while (ready < 0 && errno == EINTR);
	self->deadline = 0;
	request_at = shared->now;
	return ready;
}

// glibc declares that these functions only write to the descriptors' structures.
#pragma GCC diagnostic ignored "-Wmaybe-uninitialized"

int ppoll(struct pollfd *fds, nfds_t count, const struct timespec *timeout, const sigset_t *mask) {
	int64_t micros = timeout ? (int64_t)timeout->tv_sec * MICROS + timeout->tv_nsec / 1000 : -1;
	if (count == 1 && is_own_socket(fds->fd) && fds->events & POLLIN && micros != 0) return await_client(fds, micros);
	struct timespec left = timeout ? *timeout : (struct timespec){0}; // the kernel changes it
	return syscall(SYS_ppoll, fds, count, timeout ? &left : NULL, mask, _NSIG / 8);
}

int poll(struct pollfd *fds, nfds_t count, int millis) {
	return ppoll(fds, count, millis < 0 ? NULL : &(struct timespec){millis / 1000, millis % 1000 * 1000000L}, NULL);
}

// KILL shuts down the socket of another session, which notices that a moment later.
int shutdown(int fd, int how) {
	for (int i = 0; self && i < MAX_SESSIONS; i++) {
		struct session *s = &shared->sessions[i];
		if (s != self && s->id && sockets[i] == fd) s->terminated = 1;
	}
	return syscall(SYS_shutdown, fd, how);
}
