// What the files that implement sockets share.
#ifndef HOLDFAST_SOCKETS_H
#define HOLDFAST_SOCKETS_H
#include "application.h"
#include <netinet/in.h>
#pragma GCC visibility push(hidden)

// socket_option returns an option of the level SOL_SOCKET as the kernel has it, or 0.
static inline int socket_option(int fd, int name) {
	int value = 0;
	KERNEL(SYS_getsockopt, fd, SOL_SOCKET, name, &value, &(socklen_t){sizeof value});
	return value;
}

static inline long set_socket_option(int fd, int name, int value) { return KERNEL(SYS_setsockopt, fd, SOL_SOCKET, name, &value, sizeof value); }

// A connection is marked with options that mean nothing on a Unix socket. So it is known
// under any descriptor, also after an exec. A listener counts as a connection.
enum { MARK_CONNECTION = SO_BROADCAST, MARK_IPV6 = SO_NO_CHECK, MARK_LISTENER = SO_DONTROUTE, MARK_PORT = SO_MAX_PACING_RATE };

// copy_socket_options copies the marks, and the options that have an effect here.
static inline void copy_socket_options(int from, int to) {
	static const int names[] = {SO_RCVTIMEO, SO_SNDTIMEO, SO_KEEPALIVE, MARK_CONNECTION, MARK_IPV6, MARK_LISTENER, MARK_PORT};
	for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
		struct timeval value; // the largest of them
		socklen_t size = sizeof value;
		if (!KERNEL(SYS_getsockopt, from, SOL_SOCKET, names[i], &value, &size)) KERNEL(SYS_setsockopt, to, SOL_SOCKET, names[i], &value, size);
	}
}

// replace_socket puts the program's end of a pair in the place of its TCP socket.
void replace_socket(int fd, int end, int family);

// is_unconnected reports whether a descriptor is a TCP socket before connect or listen.
int is_unconnected(int fd), is_listener(int fd);

// local_port returns the port of an application's socket that was bound or accepted, or 0.
int local_port(int fd);
long bind_port(int fd, int port), accept_connection(int listener, struct sockaddr *from, socklen_t *len, int flags);

static inline int is_internet(int family) { return family == AF_INET || family == AF_INET6; }

// socket_inode returns 0 for what is no socket.
uint64_t socket_inode(int fd);

// local_peer returns the inode of the other end of a connection through a path, or 0 if it is unknown.
uint64_t local_peer(int fd);

// connection_number is how the simulator knows a connection.
static inline int connection_number(int fd) { return socket_inode(fd) & INT32_MAX; }

// connection_family returns the address family that the program has asked for.
static inline int connection_family(int fd) { return socket_option(fd, MARK_IPV6) ? AF_INET6 : AF_INET; }

// drops_datagrams reports whether what is sent on a socket is dropped: an application's
// datagrams, such as metrics, never leave.
int drops_datagrams(int fd);

// attach_name_server makes such a socket lead to the library's own name server, if an address is that of a name
// server. Then asks_name_server is true, until the socket is detached or closed.
void attach_name_server(int fd, const struct sockaddr *to, socklen_t len), detach_name_server(int fd);
int asks_name_server(int fd);

// move_name_server keeps that for the socket that replaces it in a copy.
void move_name_server(int from, int to);

// note_pair notes the ends of a new pair of sockets, so that a copy can make it anew.
void note_pair(const int two[2], int type);

// replace_watched makes a descriptor a duplicate of another one, and keeps it in the epoll sets that watch it.
void replace_watched(int fd, int with);

// answer_query returns the size of the query.
size_t answer_query(int fd, const unsigned char *query, size_t size);

// note_peer only notes the address: the kernel's socket stays without a peer.
int note_peer(int fd, const struct sockaddr *to, socklen_t len);

// peer_address has room for the address to which a socket is connected, of either family.
struct sockaddr_in6 *peer_address(int fd);

// move_settings gives that address and the options of a connection to the socket that replaces it in a copy.
void move_settings(int from, int to);

// blocks reports whether a call on a descriptor would wait in the kernel for something that
// needs a turn or virtual time.
int blocks(int fd, int flags);

#pragma GCC visibility pop
#endif
