// The TCP ports of an application. None is a port of the machine: a listening socket is one end
// of a pair, over which the simulator sends the descriptor of each incoming connection.
#include "sockets.h"
#include <fcntl.h>

enum { FIRST_EPHEMERAL_PORT = 32768 };

int local_port(int fd) {
	int port = application() ? socket_option(fd, MARK_PORT) : 0;
	return port > 0 && port <= UINT16_MAX ? port : 0;
}

int is_listener(int fd) { return is_connection(fd) && socket_option(fd, MARK_LISTENER); }

int is_unconnected(int fd) { return is_internet(socket_option(fd, SO_DOMAIN)) && socket_option(fd, SO_TYPE) == SOCK_STREAM; }

long bind_port(int fd, int port) {
	if (local_port(fd)) return -EINVAL;
	return set_socket_option(fd, MARK_PORT, port ?: FIRST_EPHEMERAL_PORT + ask_text(NEXT_PORT, 0, "") % FIRST_EPHEMERAL_PORT);
}

int listen(int fd, int backlog) {
	if (is_listener(fd)) return 0;
	if (!controlled() || !is_unconnected(fd)) return told(KERNEL(SYS_listen, fd, backlog));
	touch(BY_NETWORK);
	if (!local_port(fd)) bind_port(fd, 0);
	int pair[2];
	long r = KERNEL(SYS_socketpair, AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, pair);
	if (r < 0) return told(r);
	replace_socket(fd, pair[0], socket_option(fd, SO_DOMAIN));
	set_socket_option(fd, MARK_LISTENER, 1);
	tell(LISTENS, local_port(fd), connection_number(fd), pair[1]);
	KERNEL(SYS_close, pair[1]);
	return 0;
}

long accept_connection(int listener, struct sockaddr *from, socklen_t *len, int flags) {
	long fd = receive_descriptor(listener, MSG_DONTWAIT | (flags & SOCK_CLOEXEC ? MSG_CMSG_CLOEXEC : 0));
	if (fd < 0) return fd;
	copy_socket_options(listener, fd);
	set_socket_option(fd, MARK_LISTENER, 0);
	if (flags & SOCK_NONBLOCK) KERNEL(SYS_fcntl, fd, F_SETFL, O_NONBLOCK);
	if (from) getpeername(fd, from, len);
	return fd;
}
