// Connections, and waits for what comes on them. What the program takes for a TCP
// connection is one end of a pair of sockets; the simulator has the other.
#include "sockets.h"
#include <fcntl.h>
#include <nss.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/select.h>
#include <sys/socket.h>
#include <sys/uio.h>
#include <unistd.h>

int is_connection(int fd) { return virtual() && socket_option(fd, MARK_CONNECTION) && socket_option(fd, SO_DOMAIN) == AF_UNIX; }

int drops_datagrams(int fd) {
	if (asks_name_server(fd)) return 1;
	return application() && is_internet(socket_option(fd, SO_DOMAIN)) && socket_option(fd, SO_TYPE) != SOCK_STREAM;
}

static const struct timespec at_once;

struct polled {
	struct pollfd *of;
	nfds_t n;
};
static long polls(void *arg) {
	struct polled *p = arg;
	struct timespec none = at_once; // the kernel writes into it
	return KERNEL(SYS_ppoll, p->of, p->n, &none, 0, 8);
}

int ppoll(struct pollfd *of, nfds_t n, const struct timespec *t, const sigset_t *mask) {
	if (!turns()) return told(KERNEL(SYS_ppoll, of, n, t, mask, 8));
	spins(AT_DESCRIPTORS);
	return told(await(t ? after(t) : NEVER, polls, &(struct polled){of, n}));
}

int poll(struct pollfd *of, nfds_t n, int ms) {
	struct timespec t = {ms / 1000, ms % 1000 * 1000000L};
	return ppoll(of, n, ms < 0 ? 0 : &t, 0);
}

struct epolled {
	int fd, most;
	struct epoll_event *to;
};
static long epolls(void *arg) {
	struct epolled *e = arg;
	return KERNEL(SYS_epoll_pwait, e->fd, e->to, e->most, 0, 0, 8);
}

int epoll_pwait2(int fd, struct epoll_event *to, int most, const struct timespec *t, const sigset_t *mask) {
	if (!turns()) return told(-ENOSYS); // as on older kernels: callers take epoll_pwait then
	spins(AT_DESCRIPTORS);
	return told(await_readable(fd, t ? after(t) : NEVER, epolls, &(struct epolled){fd, most, to}));
}

int epoll_pwait(int fd, struct epoll_event *to, int most, int ms, const sigset_t *mask) {
	if (!turns()) return told(KERNEL(SYS_epoll_pwait, fd, to, most, ms, mask, 8));
	struct timespec t = timespec_of(ms * INT64_C(1000000));
	return epoll_pwait2(fd, to, most, ms < 0 ? 0 : &t, mask);
}

int epoll_wait(int fd, struct epoll_event *to, int most, int ms) { return epoll_pwait(fd, to, most, ms, 0); }

struct selected {
	int n;
	fd_set *of[3], found[3];
};
static long selects(void *arg) {
	struct selected *s = arg;
	struct timespec none = at_once;
	fd_set *found[3] = {0};
	for (int i = 0; i < 3; i++)
		if (s->of[i]) s->found[i] = *s->of[i], found[i] = &s->found[i];
	return KERNEL(SYS_pselect6, s->n, found[0], found[1], found[2], &none, 0);
}

int pselect(int n, fd_set *r, fd_set *w, fd_set *e, const struct timespec *t, const sigset_t *mask) {
	struct selected s = {.n = n, .of = {r, w, e}};
	if (!turns()) {
		struct timespec left = t ? *t : at_once;
		return told(KERNEL(SYS_pselect6, n, r, w, e, t ? &left : 0, 0));
	}
	spins(AT_DESCRIPTORS);
	long found = await(t ? after(t) : NEVER, selects, &s);
	for (int i = 0; i < 3 && found >= 0; i++)
		if (s.of[i]) *s.of[i] = s.found[i];
	return told(found);
}

int select(int n, fd_set *r, fd_set *w, fd_set *e, struct timeval *t) {
	struct timespec s = t ? (struct timespec){t->tv_sec, t->tv_usec * 1000} : at_once;
	return pselect(n, r, w, e, t ? &s : 0, 0);
}

int blocks(int fd, int flags) {
	return turns() && !(flags & MSG_DONTWAIT) && !(KERNEL(SYS_fcntl, fd, F_GETFL) & O_NONBLOCK) &&
	       (is_timer(fd) || (application() ? is_stream(fd) : is_line(fd) || is_connection(fd)));
}

// wait_to_read waits where a read would. It returns 0, -EAGAIN after the socket's own timeout,
// or -EINTR.
static long wait_to_read(int fd, int flags) {
	if (!blocks(fd, flags)) return 0;
	struct timeval t = {0};
	KERNEL(SYS_getsockopt, fd, SOL_SOCKET, SO_RCVTIMEO, &t, &(socklen_t){sizeof t});
	int64_t deadline = t.tv_sec || t.tv_usec ? after(&(struct timespec){t.tv_sec, t.tv_usec * 1000}) : NEVER;
	if (deadline == NEVER && application() && !is_connection(fd)) return wait_for(fd, POLLIN);
	struct pollfd p = {fd, POLLIN, 0};
	long r;
	do r = await_readable(fd, deadline, polls, &(struct polled){&p, 1});
	while (r == -EINTR && deadline == NEVER && alarm_restarts());
	return r > 0 ? 0 : r ? r : -EAGAIN;
}

ssize_t read(int fd, void *to, size_t n) {
	if (is_random(fd)) {
		seeded(to, n);
		return n;
	}
	return told(wait_to_read(fd, 0) ?: note_input(KERNEL(SYS_read, fd, to, n)));
}
ssize_t readv(int fd, const struct iovec *to, int n) { return told(wait_to_read(fd, 0) ?: KERNEL(SYS_readv, fd, to, n)); }

// receive_all implements MSG_WAITALL, for which the kernel would wait with the turn.
static long receive_all(int fd, char *to, size_t n, int flags) {
	for (size_t done = 0;;) {
		long r = wait_to_read(fd, flags) ?: KERNEL(SYS_recvfrom, fd, to + done, n - done, flags & ~MSG_WAITALL);
		if (r <= 0) return done ? (long)done : r;
		if ((done += r) == n) return n;
	}
}

ssize_t recvfrom(int fd, void *to, size_t n, int flags, struct sockaddr *from, socklen_t *len) {
	if (from && asks_name_server(fd)) { // resolvers check the sender of a reply
		getpeername(fd, from, len);
		from = 0;
	}
	if ((flags & (MSG_WAITALL | MSG_PEEK)) == MSG_WAITALL && blocks(fd, flags) && socket_option(fd, SO_TYPE) == SOCK_STREAM) {
		if (from) *len = 0;
		return told(receive_all(fd, to, n, flags));
	}
	return told(wait_to_read(fd, flags) ?: KERNEL(SYS_recvfrom, fd, to, n, flags, from, len));
}
ssize_t recv(int fd, void *to, size_t n, int flags) { return recvfrom(fd, to, n, flags, 0, 0); }
ssize_t recvmsg(int fd, struct msghdr *m, int flags) {
	if (asks_name_server(fd) && m->msg_iovlen == 1) {
		m->msg_flags = m->msg_controllen = 0;
		return recvfrom(fd, m->msg_iov->iov_base, m->msg_iov->iov_len, flags, m->msg_name, &m->msg_namelen);
	}
	return told(wait_to_read(fd, flags) ?: KERNEL(SYS_recvmsg, fd, m, flags));
}
int accept4(int fd, struct sockaddr *from, socklen_t *len, int flags) {
	return told(wait_to_read(fd, 0) ?: is_listener(fd) ? accept_connection(fd, from, len, flags) : KERNEL(SYS_accept4, fd, from, len, flags));
}
int accept(int fd, struct sockaddr *from, socklen_t *len) { return accept4(fd, from, len, 0); }

// Under these names they are called where the compiler checks the size of buffers.
ssize_t __read_chk(int fd, void *to, size_t n, size_t room) { return read(fd, to, n); }
ssize_t __recv_chk(int fd, void *to, size_t n, size_t room, int flags) { return recv(fd, to, n, flags); }
ssize_t __recvfrom_chk(int fd, void *to, size_t n, size_t room, int flags, struct sockaddr *from, socklen_t *len) {
	return recvfrom(fd, to, n, flags, from, len);
}
int __poll_chk(struct pollfd *of, nfds_t n, int ms, size_t room) { return poll(of, n, ms); }

// glibc's resolver opens its sockets past this library. With the hosts file as the only source,
// neither a name nor the reverse lookup of a node's address goes to a DNS server.
__attribute__((constructor)) static void no_dns(void) {
	if (getenv("HOLDFAST_SIMULATOR")) __nss_configure_lookup("hosts", "files");
}

static in_addr_t host(const struct sockaddr *to) {
	const struct sockaddr_in6 *six = (const void *)to;
	const in_addr_t local = application() ? INADDR_LOOPBACK : 0; // where the wildcard address leads too
	if (to->sa_family == AF_INET) return ntohl(((const struct sockaddr_in *)to)->sin_addr.s_addr) ?: local;
	if (to->sa_family == AF_INET6 && (IN6_IS_ADDR_LOOPBACK(&six->sin6_addr) || IN6_IS_ADDR_UNSPECIFIED(&six->sin6_addr))) return local;
	if (to->sa_family != AF_INET6 || !IN6_IS_ADDR_V4MAPPED(&six->sin6_addr)) return 0;
	in_addr_t four;
	memcpy(&four, &six->sin6_addr.s6_addr[12], sizeof four);
	return ntohl(four);
}

// A connection that is not there yet cannot be written to, and that is how programs learn
// that it is: so the simulator finds it full, and empties it in time.
static int fill(int fd) {
	static char junk[4096];
	int size = 0;
	for (long n; (n = KERNEL(SYS_sendto, fd, junk, sizeof junk, MSG_DONTWAIT)) > 0;) size += n;
	return size;
}

// progress is the errno that tells how far a connection is.
static int progress(int fd) {
	struct pollfd p = {fd, POLLOUT, 0};
	if (!polls(&(struct polled){&p, 1})) return EALREADY;
	int error = 0;
	getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &(socklen_t){sizeof error});
	return error ? error : EISCONN;
}

void replace_socket(int fd, int end, int family) {
	copy_socket_options(fd, end);
	set_socket_option(end, MARK_CONNECTION, 1);
	set_socket_option(end, MARK_IPV6, family == AF_INET6);
	KERNEL(SYS_fcntl, end, F_SETFL, KERNEL(SYS_fcntl, fd, F_GETFL));
	KERNEL(SYS_dup3, end, fd, KERNEL(SYS_fcntl, fd, F_GETFD) & FD_CLOEXEC ? O_CLOEXEC : 0);
	KERNEL(SYS_close, end);
}

int note_peer(int fd, const struct sockaddr *to, socklen_t len) {
	struct sockaddr_in6 *peer = peer_address(fd);
	if (!peer) return told(-ENETUNREACH);
	memcpy(peer, to, len < sizeof *peer ? len : sizeof *peer);
	return 0;
}

int connect(int fd, const struct sockaddr *to, socklen_t len) {
	if (drops_datagrams(fd)) {
		attach_name_server(fd, to, len);
		return note_peer(fd, to, len);
	}
	if (!turns() || !is_internet(to->sa_family)) return told(controlled() ? connect_local(fd, to, len) : KERNEL(SYS_connect, fd, to, len));
	if (socket_option(fd, SO_TYPE) != SOCK_STREAM || !host(to) || fd >= MAX_DESCRIPTORS) return told(-ENETUNREACH);
	if (socket_option(fd, SO_DOMAIN) == AF_UNIX) return told(-progress(fd)); // it asks again
	touch(BY_NETWORK);
	if (application()) note_peer(fd, to, len); // where libpq sends the cancellation of a query
	int two[2];
	long r = KERNEL(SYS_socketpair, AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, two);
	if (r < 0) return told(r);
	int full = fill(two[0]);
	replace_socket(fd, two[0], to->sa_family);
	set_socket_option(fd, MARK_PORT, 0); // only incoming connections have one
	// The port has the same place for both families.
	tell(CONNECT, (int64_t)host(to) << 16 | ntohs(((const struct sockaddr_in *)to)->sin_port), (int64_t)connection_number(fd) << 32 | full, two[1]);
	send_options(fd);
	KERNEL(SYS_close, two[1]);
	if (KERNEL(SYS_fcntl, fd, F_GETFL) & O_NONBLOCK) return told(-EINPROGRESS);
	struct pollfd p = {fd, POLLOUT, 0};
	while (await(NEVER, polls, &(struct polled){&p, 1}) == -EINTR)
		if (!alarm_restarts()) return told(-EINTR);
	int error = progress(fd);
	return error == EISCONN ? 0 : told(-error);
}

// A fork of the program that is about to start another one closes what it does not need,
// and may share its memory with this one.
int close(int fd) {
	if ((is_random(fd) || is_timer(fd)) && KERNEL(SYS_getpid) == process) {
		forget_random(fd);
		forget_timer(fd);
	}
	if (asks_name_server(fd) && KERNEL(SYS_getpid) == process) detach_name_server(fd);
	return told(KERNEL(SYS_close, fd));
}

static int copy_address(struct sockaddr *to, socklen_t *len, const struct sockaddr *from) {
	socklen_t size = from->sa_family == AF_INET6 ? sizeof(struct sockaddr_in6) : sizeof(struct sockaddr_in);
	memcpy(to, from, *len < size ? *len : size);
	*len = size;
	return 0;
}

// Both ends of a connection have an address: 127.0.77.254, or 127.0.0.1 if it is incoming.
static int address(int fd, struct sockaddr *to, socklen_t *len, int port) {
	const int family = is_connection(fd) ? connection_family(fd) : socket_option(fd, SO_DOMAIN);
	const in_addr_t here = htonl(local_port(fd) ? INADDR_LOOPBACK : 0x7f004dfe);
	struct sockaddr_in four = {.sin_family = AF_INET, .sin_port = htons(port), .sin_addr.s_addr = here};
	struct sockaddr_in6 six = {.sin6_family = AF_INET6, .sin6_port = htons(port)};
	six.sin6_addr.s6_addr[10] = six.sin6_addr.s6_addr[11] = 0xff;
	memcpy(&six.sin6_addr.s6_addr[12], &here, sizeof here);
	return copy_address(to, len, family == AF_INET6 ? (void *)&six : (void *)&four);
}

// connected_peer returns the address to which an application's socket is connected, if it is.
static const struct sockaddr *connected_peer(int fd) {
	const struct sockaddr *peer = drops_datagrams(fd) || is_connection(fd) ? (void *)peer_address(fd) : 0;
	return peer && is_internet(peer->sa_family) ? peer : 0;
}

static int client_port(int fd) { return 40000 + fd % 20000; }

int getsockname(int fd, struct sockaddr *to, socklen_t *len) {
	if (local_port(fd)) return address(fd, to, len, local_port(fd));
	if (is_connection(fd) || connected_peer(fd)) return address(fd, to, len, client_port(fd));
	return told(KERNEL(SYS_getsockname, fd, to, len));
}

int getpeername(int fd, struct sockaddr *to, socklen_t *len) {
	if (is_listener(fd)) return told(-ENOTCONN);
	const struct sockaddr *peer = connected_peer(fd);
	if (!peer && is_connection(fd)) return address(fd, to, len, local_port(fd) ? client_port(fd) : 1);
	if (peer) return copy_address(to, len, peer);
	// If its standard input has a peer, "bash -c" takes itself for a remote shell and reads ~/.bashrc.
	if (fd == STDIN_FILENO && is_line(fd)) return told(-ENOTCONN);
	return told(KERNEL(SYS_getpeername, fd, to, len));
}
