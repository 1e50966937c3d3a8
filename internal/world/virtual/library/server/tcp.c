// TCP sockets in memory. Nothing here calls malloc, because a wait may begin inside it.
#include "server.h"
#include "../filter.h"
#include <arpa/inet.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>

// HOST is cluster.SimHost.
#define HOST UINT32_C(0x7fffffff)

static struct chunk {
	struct chunk *next;
	int from, to;
	char bytes[1008];
} chunks[1 << 16], *free_chunks;
static size_t chunks_used;

static struct tcp table[MAX_SOCKETS];
struct tcp *sockets[MAX_SOCKETS];
static int table_used;
static uint32_t dials;

static struct tcp *new_tcp(void) {
	int i = 0;
	while (i < table_used && table[i].state != FREE) i++;
	if (i == MAX_SOCKETS) abort();
	if (i == table_used) table_used++;
	table[i] = (struct tcp){.state = NEW, .read_timeout = NEVER};
	return &table[i];
}

// new_descriptor reserves a number with a descriptor that leads nowhere.
static int new_descriptor(struct tcp *s, int flags) {
	long fd = KERNEL(SYS_openat, AT_FDCWD, "/dev/null", O_RDWR | (flags & SOCK_CLOEXEC));
	if (fd < 0 || fd >= MAX_SOCKETS) abort();
	sockets[fd] = s;
	s->references = 1;
	s->nonblocking = flags & SOCK_NONBLOCK;
	return fd;
}

static struct chunk *new_chunk(void) {
	struct chunk *c = free_chunks;
	if (c) free_chunks = c->next;
	else if (chunks_used == sizeof chunks / sizeof *chunks) abort();
	else c = &chunks[chunks_used++];
	c->next = 0;
	c->from = c->to = 0;
	return c;
}

static size_t smaller(size_t a, size_t b) { return a < b ? a : b; }

static void append(struct tcp *s, const char *data, size_t n) {
	while (n) {
		if (!s->first) s->first = s->last = new_chunk();
		if (s->last->to == sizeof s->last->bytes) s->last = s->last->next = new_chunk();
		size_t part = smaller(sizeof s->last->bytes - s->last->to, n);
		memcpy(s->last->bytes + s->last->to, data, part);
		s->last->to += part;
		data += part;
		n -= part;
	}
}

size_t tcp_take(struct tcp *s, char *to, size_t n) {
	size_t done = 0;
	for (struct chunk *c; done < n && (c = s->first);) {
		size_t part = smaller(c->to - c->from, n - done);
		if (to) memcpy(to + done, c->bytes + c->from, part);
		done += part;
		if ((c->from += part) < c->to) break;
		s->first = c->next;
		c->next = free_chunks;
		free_chunks = c;
	}
	return done;
}

size_t tcp_available(const struct tcp *s) {
	size_t n = 0;
	for (struct chunk *c = s->first; c; c = c->next) n += c->to - c->from;
	return n;
}

int tcp_take_error(struct tcp *s) {
	int error = s->error;
	s->error = 0;
	return error;
}

static void receive_connection(const struct record *r) {
	for (struct tcp *s = table; s < table + table_used; s++) {
		if (s->state != LISTENING || s->port != r->port) continue;
		s->edges++;
		while (s->backlog) s = s->backlog;
		s = s->backlog = new_tcp();
		s->state = CONNECTED;
		s->id = r->id;
		s->port = r->port;
		s->peer_port = r->peer_port;
		return;
	}
	emit((struct record){CLOSE, r->id}, 0);
}

void receive(const struct record *r, const char *data) {
	if (r->kind == ACCEPT) return receive_connection(r);
	for (struct tcp *s = table; s < table + table_used; s++) {
		if (s->state < CONNECTING || s->id != r->id) continue;
		s->state = CONNECTED;
		s->edges++;
		if (r->kind == DATA) append(s, data, r->size);
		if (r->kind == END) s->ended = 1;
		if (r->kind == REFUSED || r->kind == RESET) {
			s->broken = 1;
			s->error = r->kind == REFUSED ? ECONNREFUSED : ECONNRESET;
		}
		return;
	}
}

int tcp_events(const struct tcp *s) {
	if (s->state == LISTENING) return s->backlog ? POLLIN : 0;
	if (s->state != CONNECTED) return 0;
	if (s->broken) return POLLIN | POLLOUT | POLLHUP | POLLRDHUP | (s->error ? POLLERR : 0);
	return POLLOUT | (s->first || s->ended ? POLLIN : 0) | (s->ended ? POLLRDHUP : 0);
}

struct tcp_waiter {
	int fd, events;
	struct tcp *socket;
};

static long is_ready(void *arg) {
	struct tcp_waiter *w = arg;
	return sockets[w->fd] != w->socket || tcp_events(w->socket) & w->events;
}

int tcp_wait(int fd, int events, int64_t deadline) {
	struct tcp_waiter w = {fd, events, sockets[fd]};
	if (!is_ready(&w)) await(deadline, is_ready, &w);
	return sockets[fd] == w.socket;
}

void tcp_close(struct tcp *s) {
	// What a child closes stays open in its parent.
	if (!forked && s->state >= CONNECTING) emit((struct record){CLOSE, s->id}, 0);
	if (s->backlog) tcp_close(s->backlog);
	tcp_take(s, 0, SIZE_MAX);
	s->state = FREE;
}

// A server gets no IP socket from the kernel, so it can reach nothing outside the simulation.
// The resolver, Unix sockets and the server's children bypass the functions below. A kernel without seccomp is
// tolerated, because the server's own TCP connections are simulated in any case.
// This runs first, because the constructor that starts a static program does not return.
__attribute__((constructor(101))) static void guard_server(void) { forbid_connections(); }

int socket(int domain, int type, int protocol) {
	// etcd opens a datagram socket for systemd's journal, which could not be copied.
	int is_local = domain == AF_UNIX && (type & 0xff) != SOCK_DGRAM;
	if (!virtual() || is_local) return told(KERNEL(SYS_socket, domain, type, protocol));
	if (domain != AF_INET || (type & 0xff) != SOCK_STREAM) return told(-EAFNOSUPPORT);
	return new_descriptor(new_tcp(), type);
}

int bind(int fd, const struct sockaddr *to, socklen_t len) {
	struct tcp *s = tcp_of(fd);
	if (!s) return told(KERNEL(SYS_bind, fd, to, len));
	s->port = ntohs(((const struct sockaddr_in *)to)->sin_port);
	return 0;
}

int listen(int fd, int backlog) {
	struct tcp *s = tcp_of(fd);
	if (!s) return told(KERNEL(SYS_listen, fd, backlog));
	s->state = LISTENING;
	emit((struct record){LISTEN, .port = s->port}, 0);
	return 0;
}

static int fill_address(struct sockaddr *to, socklen_t *len, int port) {
	if (!to) return 0;
	struct sockaddr_in a = {.sin_family = AF_INET, .sin_port = htons(port), .sin_addr.s_addr = htonl(HOST)};
	memcpy(to, &a, smaller(*len, sizeof a));
	*len = sizeof a;
	return 0;
}

int getsockname(int fd, struct sockaddr *to, socklen_t *len) {
	struct tcp *s = tcp_of(fd);
	return s ? fill_address(to, len, s->port) : told(KERNEL(SYS_getsockname, fd, to, len));
}

int getpeername(int fd, struct sockaddr *to, socklen_t *len) {
	struct tcp *s = tcp_of(fd);
	if (!s) return told(KERNEL(SYS_getpeername, fd, to, len));
	return s->state != CONNECTED || s->broken ? told(-ENOTCONN) : fill_address(to, len, s->peer_port);
}

int accept4(int fd, struct sockaddr *from, socklen_t *len, int flags) {
	struct tcp *listener = tcp_of(fd);
	if (!listener) return told(KERNEL(SYS_accept4, fd, from, len, flags));
	if (!listener->nonblocking && !tcp_wait(fd, POLLIN, NEVER)) return told(-EBADF);
	struct tcp *s = listener->backlog;
	if (!s) return told(-EAGAIN);
	listener->backlog = s->backlog;
	s->backlog = 0;
	fill_address(from, len, s->peer_port);
	return new_descriptor(s, flags);
}

int accept(int fd, struct sockaddr *from, socklen_t *len) { return accept4(fd, from, len, 0); }

// Outgoing connections have odd IDs; the simulator gives even ones to incoming connections.
int connect(int fd, const struct sockaddr *to, socklen_t len) {
	struct tcp *s = tcp_of(fd);
	if (!s) return told(KERNEL(SYS_connect, fd, to, len));
	if (s->state == CONNECTING) return told(-EALREADY);
	if (s->state == CONNECTED) return told(s->error ? -tcp_take_error(s) : -EISCONN); // hiredis polls this way
	const struct sockaddr_in *a = (const void *)to;
	uint32_t host = ntohl(a->sin_addr.s_addr);
	if (host != HOST && host != INADDR_LOOPBACK) return told(-ENETUNREACH);
	s->state = CONNECTING;
	s->id = 2 * dials++ + 1;
	s->port = 40000 + dials % 20000;
	s->peer_port = ntohs(a->sin_port);
	emit((struct record){DIAL, s->id, s->port, s->peer_port}, 0);
	if (s->nonblocking) return told(-EINPROGRESS);
	return told(tcp_wait(fd, POLLOUT, NEVER) ? -tcp_take_error(s) : -EBADF);
}

int shutdown(int fd, int how) {
	struct tcp *s = tcp_of(fd);
	if (!s) return told(KERNEL(SYS_shutdown, fd, how));
	if (s->state != CONNECTED) return told(-ENOTCONN);
	if (how != SHUT_RD) emit((struct record){SHUTDOWN, s->id}, 0);
	if (how != SHUT_WR) s->ended = 1;
	return 0;
}

int setsockopt(int fd, int level, int name, const void *value, socklen_t len) {
	struct tcp *s = tcp_of(fd);
	if (!s) return told(KERNEL(SYS_setsockopt, fd, level, name, value, len));
	if (level == SOL_SOCKET && name == SO_RCVTIMEO) {
		const struct timeval *t = value;
		s->read_timeout = t->tv_sec || t->tv_usec ? t->tv_sec * SECOND + t->tv_usec * 1000 : NEVER;
	}
	return 0;
}

int getsockopt(int fd, int level, int name, void *value, socklen_t *len) {
	struct tcp *s = tcp_of(fd);
	if (!s) return told(KERNEL(SYS_getsockopt, fd, level, name, value, len));
	memset(value, 0, *len);
	if (level != SOL_SOCKET || *len < sizeof(int)) return 0;
	if (name == SO_ERROR) *(int *)value = tcp_take_error(s);
	if (name == SO_TYPE) *(int *)value = SOCK_STREAM;
	if (name == SO_SNDBUF || name == SO_RCVBUF) *(int *)value = 1 << 17;
	return 0;
}
