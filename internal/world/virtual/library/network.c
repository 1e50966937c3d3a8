// Pipes, local sockets and host names of an application.
#include "sockets.h"
#include <arpa/inet.h>
#include <dlfcn.h>
#include <limits.h>
#include <netdb.h>
#include <poll.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

int is_stream(int fd) {
	struct stat s = {0};
	return application() && !KERNEL(SYS_fstat, fd, &s) && (S_ISFIFO(s.st_mode) || S_ISSOCK(s.st_mode));
}

static long has_event(void *p) { return KERNEL(SYS_ppoll, p, 1, &(struct timespec){0}, 0, 8); }

// It keeps the turn if it can, because signal handlers use pipes too.
long wait_for(int fd, short event) {
	struct pollfd p = {fd, event, 0};
	for (long r = has_event(&p); r <= 0;)
		if ((r = await(NEVER, has_event, &p)) == -EINTR && !alarm_restarts()) return r;
	return 0;
}

long write_pipe(int fd, const char *from, size_t n) {
	for (size_t done = 0;;) {
		long r = wait_for(fd, POLLOUT) ?: KERNEL(SYS_write, fd, from + done, n - done < PIPE_BUF ? n - done : PIPE_BUF);
		if (r < 0) return done ? (long)done : r;
		if ((done += r) >= n) return done;
	}
}

// is_own reports whether a process of the application has bound a Unix socket's address.
static int is_own(const struct sockaddr *to, socklen_t len, int binds) {
	char path[sizeof(struct sockaddr_un)] = {0};
	size_t start = offsetof(struct sockaddr_un, sun_path), end = len < sizeof path ? len : sizeof path;
	if (end > start) memcpy(path, (const char *)to + start, end - start);
	if (!*path) *path = '@';
	return ask_text(LOCAL_SOCKET, binds, path);
}

long connect_local(int fd, const struct sockaddr *to, socklen_t len) {
	if (to->sa_family == AF_UNIX && !is_own(to, len, 0)) return -ECONNREFUSED;
	return KERNEL(SYS_connect, fd, to, len, CONNECT_KEY);
}

// Every worker believes that it has the port that it asked for, and none is reachable from
// another machine.
int bind(int fd, const struct sockaddr *to, socklen_t len) {
	struct sockaddr_in four = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
	struct sockaddr_in6 six = {.sin6_family = AF_INET6, .sin6_addr = IN6ADDR_LOOPBACK_INIT};
	if (!controlled() || to->sa_family == AF_NETLINK) return told(KERNEL(SYS_bind, fd, to, len));
	touch(BY_NETWORK);
	if (is_unconnected(fd)) return told(bind_port(fd, ntohs(((const struct sockaddr_in *)to)->sin_port))); // of either family
	if (to->sa_family == AF_INET) return told(KERNEL(SYS_bind, fd, &four, sizeof four));
	if (to->sa_family == AF_INET6) return told(KERNEL(SYS_bind, fd, &six, sizeof six));
	if (to->sa_family == AF_UNIX) is_own(to, len, 1);
	return told(KERNEL(SYS_bind, fd, to, len));
}

// A host name gets a loopback address from the simulator, which
// decides where a connection to it leads.
int getaddrinfo(const char *name, const char *service, const struct addrinfo *hints, struct addrinfo **found) {
	NEXT(getaddrinfo);
	int error = real(name, service, hints, found);
	if (!controlled() || !name || (hints && hints->ai_flags & AI_NUMERICHOST)) return error;
	if (!error && (*found)->ai_family == AF_INET6 && strchr(name, ':')) return 0;
	if (!error && (!strcmp(name, "localhost") || inet_addr(name) != INADDR_NONE)) return 0;
	if (!error) freeaddrinfo(*found);
	char number[INET_ADDRSTRLEN];
	inet_ntop(AF_INET, &(in_addr_t){htonl(ask_text(HOST_NAME, 0, name))}, number, sizeof number);
	return real(number, service, hints, found);
}
