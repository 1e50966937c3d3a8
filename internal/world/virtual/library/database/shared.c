// The shared memory of a database server, and the guard that lets the server and its children connect to nothing.
#define _GNU_SOURCE
#include "shared.h"
#include "../filter.h"
#include <dlfcn.h>
#include <limits.h>
#include <linux/futex.h>
#include <netdb.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <unistd.h>

enum { SHARED_FD = 4 };

struct shared *shared;
PER_THREAD struct session *self;

int attach_shared(void) {
	if (!forbid_connections()) {
		fputs("keeping it off the real network needs seccomp\n", stderr);
		_exit(1);
	}
	void *memory = mmap(0, sizeof *shared, PROT_READ | PROT_WRITE, MAP_SHARED, SHARED_FD, 0);
	if (memory != MAP_FAILED) shared = memory;
	return shared != NULL;
}

struct session *with_id(uint32_t id) {
	for (int i = 0; i < MAX_SESSIONS; i++)
		if (shared->sessions[i].id == id) return &shared->sessions[i];
	return NULL;
}

void publish(struct session *s, enum state state) {
	s->state = state;
	syscall(SYS_futex, &s->state, FUTEX_WAKE, INT_MAX);
}

// glibc declares the parameter with a type of its own.
#ifdef __GLIBC__
#define PEER_ADDRESS __CONST_SOCKADDR_ARG
#define ADDRESS_OF(peer) (peer).__sockaddr__
#else
#define PEER_ADDRESS const struct sockaddr *
#define ADDRESS_OF(peer) (peer)
#endif

// The filter refuses every connection. The next functions only record the address, because a program may swallow the
// error, and its run must not pass then. The port is null for a Unix socket.
static void record_refusal(const char *host, const char *port) {
	if (!self || *shared->refused) return;
	snprintf(shared->refused, sizeof shared->refused, "%s%s%s", host, port ? ":" : "", port ? port : "");
}

// A name cannot be resolved without a connection, so it would never get as far as connect.
int getaddrinfo(const char *host, const char *port, const struct addrinfo *hints, struct addrinfo **found) {
	if (self && host && port) {
		record_refusal(host, port);
		return EAI_FAIL;
	}
	__typeof__(getaddrinfo) *real = dlsym(RTLD_NEXT, "getaddrinfo");
	return real(host, port, hints, found);
}

static int is_own_address(int fd, const struct sockaddr *address, socklen_t size) {
	struct sockaddr_storage own;
	socklen_t own_size = sizeof own;
	return syscall(SYS_getsockname, fd, &own, &own_size) == 0 && own_size == size && memcmp(&own, address, size) == 0;
}

int connect(int fd, PEER_ADDRESS peer, socklen_t size) {
	const struct sockaddr *address = ADDRESS_OF(peer);
	// PostgreSQL 14 collects its statistics through a socket that is connected to itself.
	if (is_own_address(fd, address, size)) return syscall(SYS_connect, fd, address, size, CONNECT_KEY);
	char host[INET6_ADDRSTRLEN], port[sizeof "65535"];
	if (address->sa_family == AF_UNIX) {
		record_refusal(((const struct sockaddr_un *)address)->sun_path, 0);
	} else if (!getnameinfo(address, size, host, sizeof host, port, sizeof port, NI_NUMERICHOST | NI_NUMERICSERV)) {
		record_refusal(host, port);
	}
	return syscall(SYS_connect, fd, address, size, 0);
}
