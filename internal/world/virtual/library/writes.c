// Every call that writes to a socket or a pipe. None may wait in the kernel, where it would keep
// the turn from the reader, and none of an application may reach a socket outside it.
#include "sockets.h"
#include <poll.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>

// The question of make_room; see ../output_linux.go. It has no answer.
enum { FULL = 32 };

static size_t size_of(const struct msghdr *m) {
	size_t size = 0;
	for (size_t i = 0; i < m->msg_iovlen; i++) size += m->msg_iov[i].iov_len;
	return size;
}

// send_rest sends some of what follows the first done bytes of a message, without waiting.
static long send_rest(int fd, const struct msghdr *m, size_t done, int flags) {
	if (!done) return KERNEL(SYS_sendmsg, fd, m, flags | MSG_DONTWAIT);
	const struct iovec *part = m->msg_iov;
	while (done >= part->iov_len) done -= part++->iov_len;
	return KERNEL(SYS_sendto, fd, (char *)part->iov_base + done, part->iov_len - done, flags | MSG_DONTWAIT);
}

// make_room has the simulator empty a socket that poll would not report as writable. A few dozen
// short writes are enough for that. No other thread runs meanwhile, and no time passes.
static void make_room(int fd) {
	struct pollfd p = {fd, POLLOUT, 0};
	if (KERNEL(SYS_ppoll, &p, 1, &(struct timespec){0}, 0, 8) > 0) return;
	tell(FULL, 0, 0, -1);
	while (KERNEL(SYS_ppoll, &p, 1, 0, 0, 8) == -EINTR) {}
}

// Who reads what is written to a socket.
enum reader { PROGRAM, SIMULATED_NETWORK, SIMULATOR };

// send_all sends a whole message. The simulator takes any amount, but nothing on a connection
// that is not there yet.
static long send_all(int fd, const struct msghdr *m, int flags, enum reader reader) {
	for (size_t done = 0, size = size_of(m);;) {
		long r = send_rest(fd, m, done, flags);
		if (r < 0 && r != -EAGAIN) return done ? (long)done : r;
		if (r > 0) done += r;
		int emptied = reader == SIMULATOR || (reader == SIMULATED_NETWORK && done);
		if (emptied) make_room(fd);
		if (r >= 0 && done == size) return done;
		if (r >= 0 || emptied) continue;
		r = blocks(fd, flags) ? wait_for(fd, POLLOUT) : -EAGAIN;
		if (r < 0) return done ? (long)done : r;
	}
}

// is_foreign reports whether a message is addressed to the Unix socket of another program.
static int is_foreign(const struct msghdr *m) {
	const struct sockaddr *to = m->msg_name;
	if (!application() || !to || !m->msg_namelen || to->sa_family != AF_UNIX) return 0;
	return !turns() || connect_local(-1, to, m->msg_namelen) == -ECONNREFUSED;
}

static long transmit(int fd, struct msghdr m, int flags) {
	if (is_connection(fd)) {
		m.msg_name = 0; // TCP ignores it
		m.msg_namelen = 0;
		if (!local_port(fd)) locate(connection_number(fd)); // a response has no source line
		return turns() ? send_all(fd, &m, flags, SIMULATED_NETWORK) : KERNEL(SYS_sendmsg, fd, &m, flags);
	}
	if (turns() && is_line(fd)) return send_all(fd, &m, flags, SIMULATOR);
	if (drops_datagrams(fd)) {
		attach_name_server(fd, m.msg_name, m.msg_namelen);
		int is_query = asks_name_server(fd) && m.msg_iovlen == 1;
		return is_query ? answer_query(fd, m.msg_iov->iov_base, m.msg_iov->iov_len) : size_of(&m);
	}
	if (application() && flags & MSG_FASTOPEN) return -EOPNOTSUPP; // it would connect
	if (is_foreign(&m)) return -ECONNREFUSED;
	return blocks(fd, flags) ? send_all(fd, &m, flags, PROGRAM) : KERNEL(SYS_sendmsg, fd, &m, flags);
}

ssize_t sendmsg(int fd, const struct msghdr *m, int flags) { return told(transmit(fd, *m, flags)); }

ssize_t sendto(int fd, const void *from, size_t n, int flags, const struct sockaddr *to, socklen_t len) {
	struct iovec part = {(void *)from, n};
	return told(transmit(fd, (struct msghdr){.msg_name = (void *)to, .msg_namelen = to ? len : 0, .msg_iov = &part, .msg_iovlen = 1}, flags));
}

ssize_t send(int fd, const void *from, size_t n, int flags) { return sendto(fd, from, n, flags, 0, 0); }

int sendmmsg(int fd, struct mmsghdr *messages, unsigned n, int flags) {
	for (unsigned i = 0; i < n; i++) {
		long r = transmit(fd, messages[i].msg_hdr, flags);
		if (r < 0) return i ? (int)i : told(r);
		messages[i].msg_len = r;
	}
	return n;
}

// is_special reports whether a write to a descriptor cannot be left to the kernel.
static int is_special(int fd) {
	struct stat s = {0};
	if (virtual()) KERNEL(SYS_fstat, fd, &s);
	return S_ISSOCK(s.st_mode) || (S_ISFIFO(s.st_mode) && blocks(fd, 0));
}

static long write_special(int fd, const struct iovec *from, int n) {
	if (socket_inode(fd)) return transmit(fd, (struct msghdr){.msg_iov = (struct iovec *)from, .msg_iovlen = n}, 0);
	long done = 0;
	for (int i = 0; i < n; i++) {
		long r = write_pipe(fd, from[i].iov_base, from[i].iov_len);
		if (r < 0) return done ?: r;
		done += r;
		if ((size_t)r < from[i].iov_len) break;
	}
	return done;
}

ssize_t write(int fd, const void *from, size_t n) {
	if (fd == LOCATION_FD) return set_location(from, n), n;
	return told(is_special(fd) ? write_special(fd, &(struct iovec){(void *)from, n}, 1) : KERNEL(SYS_write, fd, from, n));
}

ssize_t writev(int fd, const struct iovec *from, int n) {
	return told(n > 0 && is_special(fd) ? write_special(fd, from, n) : KERNEL(SYS_writev, fd, from, n));
}

// send_file copies from a position of a file, and returns how much.
static long send_file(int to, int from, off_t position, size_t n) {
	char buffer[8192];
	size_t done = 0;
	while (done < n) {
		long r = KERNEL(SYS_pread64, from, buffer, n - done < sizeof buffer ? n - done : sizeof buffer, position + done);
		if (r > 0) r = write_special(to, &(struct iovec){buffer, r}, 1);
		if (r <= 0) return done ? (long)done : r;
		done += r;
	}
	return done;
}

ssize_t sendfile(int to, int from, off_t *offset, size_t n) {
	if (!is_special(to)) return told(KERNEL(SYS_sendfile, to, from, offset, n));
	off_t position = offset ? *offset : KERNEL(SYS_lseek, from, 0, SEEK_CUR);
	long r = position < 0 ? -EINVAL : send_file(to, from, position, n);
	if (r > 0 && offset) *offset += r;
	if (r > 0 && !offset) KERNEL(SYS_lseek, from, position + r, SEEK_SET);
	return told(r);
}

ssize_t sendfile64(int to, int from, off64_t *offset, size_t n) { return sendfile(to, from, offset, n); }
