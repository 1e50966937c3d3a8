// Reads, writes and descriptor operations, which go to a socket in memory or to the kernel.
#include "server.h"
#include <fcntl.h>
#include <limits.h>
#include <stdarg.h>
#include <sys/ioctl.h>
#include <sys/uio.h>
#include <unistd.h>

#define NEXT_ARGUMENT(name, last) \
	va_list list; \
	va_start(list, last); \
	long name = va_arg(list, long); \
	va_end(list)

int fcntl(int fd, int op, ...) {
	NEXT_ARGUMENT(arg, op);
	struct tcp *s = tcp_of(fd);
	if (!s || (op != F_GETFL && op != F_SETFL)) return told(KERNEL(SYS_fcntl, fd, op, arg));
	if (op == F_GETFL) return O_RDWR | (s->nonblocking ? O_NONBLOCK : 0);
	s->nonblocking = arg & O_NONBLOCK;
	return 0;
}
int fcntl64(int fd, int op, ...) __attribute__((alias("fcntl")));

int ioctl(int fd, unsigned long op, ...) {
	NEXT_ARGUMENT(arg, op);
	struct tcp *s = tcp_of(fd);
	if (!s || (op != FIONBIO && op != FIONREAD)) return told(KERNEL(SYS_ioctl, fd, op, arg));
	if (op == FIONBIO) s->nonblocking = *(int *)arg;
	else *(int *)arg = tcp_available(s);
	return 0;
}

static void forget(int fd) {
	struct tcp *s = tcp_of(fd);
	epoll_forget(fd);
	if (s) {
		sockets[fd] = 0;
		if (!--s->references) tcp_close(s);
		return;
	}
	activity++;
	forget_random(fd);
	forget_timer(fd);
}

int close(int fd) {
	forget(fd);
	return told(KERNEL(SYS_close, fd));
}

int dup2(int from, int to) {
	if (from == to) return to;
	forget(to);
	if (tcp_of(from) && to < MAX_SOCKETS) (sockets[to] = sockets[from])->references++;
	return told(KERNEL(SYS_dup3, from, to, 0));
}

// A child waits for its parent on pipes, and must give up its turn there.
static void await_pipe(int fd, short event) {
	struct pollfd p = {fd, event, 0};
	if (!forked || KERNEL(SYS_fcntl, fd, F_GETFL) & O_NONBLOCK) return;
	if (!KERNEL(SYS_ppoll, &p, 1, &(struct timespec){0}, 0, 8)) poll(&p, 1, -1);
}

static ssize_t tcp_read(int fd, void *to, size_t n, int flags) {
	struct tcp *s = sockets[fd];
	int64_t deadline = s->read_timeout == NEVER ? NEVER : now + s->read_timeout;
	if (!s->nonblocking && !(flags & MSG_DONTWAIT) && !tcp_wait(fd, POLLIN, deadline)) return 0;
	if (s->first) return tcp_take(s, to, n);
	if (s->error) return told(-tcp_take_error(s));
	return s->ended || s->broken ? 0 : told(-EAGAIN);
}

ssize_t read(int fd, void *to, size_t n) {
	if (tcp_of(fd)) return tcp_read(fd, to, n, 0);
	if (is_random(fd)) {
		seeded(to, n);
		return n;
	}
	await_pipe(fd, POLLIN);
	long r = KERNEL(SYS_read, fd, to, n);
	activity += r > 0;
	return told(r);
}

ssize_t recv(int fd, void *to, size_t n, int flags) {
	return tcp_of(fd) ? tcp_read(fd, to, n, flags) : told(KERNEL(SYS_recvfrom, fd, to, n, flags, 0, 0));
}

ssize_t readv(int fd, const struct iovec *to, int n) {
	return tcp_of(fd) ? tcp_read(fd, to->iov_base, to->iov_len, 0) : told(KERNEL(SYS_readv, fd, to, n));
}

ssize_t __read_chk(int fd, void *to, size_t n, size_t room) { return read(fd, to, n); }
ssize_t __recv_chk(int fd, void *to, size_t n, size_t room, int flags) { return recv(fd, to, n, flags); }

// A write never blocks: the simulated network buffers everything.
static ssize_t tcp_write(struct tcp *s, const struct iovec *from, int n) {
	if (s->broken) return told(s->error ? -tcp_take_error(s) : -EPIPE);
	if (s->state != CONNECTED) return told(-EAGAIN);
	ssize_t total = 0;
	for (int i = 0; i < n; i++) {
		emit((struct record){DATA, s->id, .size = from[i].iov_len}, from[i].iov_base);
		total += from[i].iov_len;
	}
	return total;
}

ssize_t write(int fd, const void *from, size_t n) {
	if (tcp_of(fd)) return tcp_write(sockets[fd], &(struct iovec){(void *)from, n}, 1);
	await_pipe(fd, POLLOUT);
	activity++;
	if (forked && n > PIPE_BUF && KERNEL(SYS_fcntl, fd, F_GETPIPE_SZ) > 0) n = PIPE_BUF; // more could block in the kernel
	return told(KERNEL(SYS_write, fd, from, n));
}

ssize_t writev(int fd, const struct iovec *from, int n) {
	if (tcp_of(fd)) return tcp_write(sockets[fd], from, n);
	activity++;
	return told(KERNEL(SYS_writev, fd, from, n));
}

ssize_t send(int fd, const void *from, size_t n, int flags) {
	return tcp_of(fd) ? write(fd, from, n) : told(KERNEL(SYS_sendto, fd, from, n, flags, 0, 0));
}
