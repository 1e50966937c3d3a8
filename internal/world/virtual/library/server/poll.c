// poll and epoll, for sockets in memory together with the kernel's descriptors.
#include "server.h"
#include "../guest.h"
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>

struct poll_call {
	struct pollfd *fds;
	nfds_t n;
};

static long poll_once(void *arg) {
	struct poll_call *p = arg;
	long ready = 0, in_kernel = 0;
	for (nfds_t i = 0; i < p->n; i++) {
		p->fds[i].revents = 0;
		in_kernel += p->fds[i].fd >= 0 && !tcp_of(p->fds[i].fd);
	}
	if (in_kernel) KERNEL(SYS_ppoll, p->fds, p->n, &(struct timespec){0}, 0, 8);
	for (struct pollfd *f = p->fds; f < p->fds + p->n; f++) {
		if (tcp_of(f->fd)) f->revents = tcp_events(sockets[f->fd]) & (f->events | POLLERR | POLLHUP);
		ready += f->revents != 0;
	}
	return ready;
}

int ppoll(struct pollfd *fds, nfds_t n, const struct timespec *timeout, const sigset_t *mask) {
	if (!turns()) return told(KERNEL(SYS_ppoll, fds, n, timeout, mask, 8));
	spins(AT_DESCRIPTORS);
	return told(await(timeout ? after(timeout) : NEVER, poll_once, &(struct poll_call){fds, n}));
}

int poll(struct pollfd *fds, nfds_t n, int ms) {
	struct timespec timeout = timespec_of(ms * INT64_C(1000000));
	return ppoll(fds, n, ms < 0 ? 0 : &timeout, 0);
}

int __poll_chk(struct pollfd *fds, nfds_t n, int ms, size_t room) { return poll(fds, n, ms); }

// The kernel's epoll instance has the pipes, and is asked only if one may have changed. Sockets
// are listed here, in the order in which they were added.
enum { MAX_EPOLLS = 64 };
static struct epoll {
	int fd, n;
	int64_t idle_at; // the value of activity when the kernel last had no event
	struct {
		int fd;
		struct epoll_event event;
		uint32_t edges; // of the socket when it was last reported
	} watches[MAX_SOCKETS];
} epolls[MAX_EPOLLS];
static int epolls_used;

static struct epoll *epoll_of(int fd) {
	for (int i = 0; i < epolls_used; i++)
		if (epolls[i].fd == fd) return &epolls[i];
	if (epolls_used == MAX_EPOLLS) abort();
	struct epoll *e = &epolls[epolls_used++];
	e->fd = fd;
	e->idle_at = -1;
	return e;
}

static int unwatch(struct epoll *e, int fd) {
	for (int i = 0; i < e->n; i++) {
		if (e->watches[i].fd != fd) continue;
		memmove(&e->watches[i], &e->watches[i + 1], (--e->n - i) * sizeof *e->watches);
		return 0;
	}
	return -ENOENT;
}

void epoll_forget(int fd) {
	for (struct epoll *e = epolls; e < epolls + epolls_used; e++) {
		if (e->fd == fd) e->n = 0;
		else unwatch(e, fd);
	}
}

int epoll_ctl(int epfd, int op, int fd, struct epoll_event *event) {
	if (!tcp_of(fd)) {
		activity++;
		return told(KERNEL(SYS_epoll_ctl, epfd, op, fd, event));
	}
	struct epoll *e = epoll_of(epfd);
	int removed = unwatch(e, fd);
	if (op == EPOLL_CTL_DEL) return told(removed);
	if (event->events & EPOLLONESHOT) return told(-EINVAL);
	e->watches[e->n].edges = sockets[fd]->edges - 1;
	e->watches[e->n].fd = fd;
	e->watches[e->n++].event = *event;
	return 0;
}

struct epoll_call {
	struct epoll *epoll;
	struct epoll_event *events;
	int most;
};

static long epoll_once(void *arg) {
	struct epoll_call *call = arg;
	struct epoll *e = call->epoll;
	long n = e->idle_at == activity ? 0 : KERNEL(SYS_epoll_pwait, e->fd, call->events, call->most, 0, 0, 8);
	if (!n) e->idle_at = activity;
	for (int i = 0; n >= 0 && i < e->n && n < call->most; i++) {
		struct epoll_event *wanted = &e->watches[i].event;
		struct tcp *s = sockets[e->watches[i].fd];
		if (wanted->events & EPOLLET && e->watches[i].edges == s->edges) continue;
		e->watches[i].edges = s->edges;
		int events = tcp_events(s) & (wanted->events | POLLERR | POLLHUP);
		if (events) call->events[n++] = (struct epoll_event){events, wanted->data};
	}
	return n;
}

int epoll_pwait(int fd, struct epoll_event *events, int most, int ms, const sigset_t *mask) {
	if (!turns()) return told(KERNEL(SYS_epoll_pwait, fd, events, most, ms, mask, 8));
	spins(AT_DESCRIPTORS);
	// Go rounds the time to its next timer down, and would then need another turn to wait one more millisecond.
	if (guest_call && ms > 1 && ms < INT_MAX) ms++;
	int64_t deadline = ms < 0 ? NEVER : now + ms * INT64_C(1000000);
	return told(await(deadline, epoll_once, &(struct epoll_call){epoll_of(fd), events, most}));
}

int epoll_wait(int fd, struct epoll_event *events, int most, int ms) { return epoll_pwait(fd, events, most, ms, 0); }
