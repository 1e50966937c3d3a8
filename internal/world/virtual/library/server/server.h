// The library for a server in virtual time, built from the files listed in "sources".
//
// A server's TCP sockets are buffers in its own memory. Everything that it sends and receives
// travels as records with the question and the answer of a wait. Waking a server therefore costs
// one round trip, however many connections it has, and a copy of it has them all.
// ../../server_linux.go is the other end.
#ifndef HOLDFAST_SERVER_H
#define HOLDFAST_SERVER_H
#include "../application.h"
#include "../threads.h"
#include <poll.h>
#include <stddef.h>
#pragma GCC visibility push(hidden)

// A record is followed by size bytes. All servers have one IP address, and differ by port.
struct record {
	uint32_t kind, id, port, peer_port, size;
};
// LOGGED means that the server has written to its log.
enum { LISTEN = 1, DIAL, DATA, CLOSE, SHUTDOWN, ACCEPT, OPENED, REFUSED, END, RESET, LOGGED };

// emit queues a record for the next wait, and receive handles one from the simulator.
void emit(struct record r, const void *data), receive(const struct record *r, const char *data);

// activity counts the calls that may have changed a kernel descriptor, such as a pipe.
extern int64_t activity;

// forked is set in a child of the server, which talks to its parent instead of the simulator.
extern int forked;

// run_children runs the children until all wait, and lowers the deadline to theirs. It reports
// whether they did something that the parent may be waiting for.
int run_children(int64_t *deadline);

// run_child gives a child the turn, takes over its records, and returns its next deadline, or -1
// if it has exited.
int64_t run_child(int line);

// start_forked waits for a new child's first turn, and flush_forked hands over its last records.
void start_forked(int line), flush_forked(void);

enum { MAX_SOCKETS = 4096 };
struct tcp {
	enum { FREE, NEW, LISTENING, CONNECTING, CONNECTED } state;
	int references, nonblocking, error;
	int ended, broken; // by the peer's FIN, or by a reset
	uint32_t id;
	uint32_t edges; // counts what has arrived
	uint16_t port, peer_port;
	int64_t read_timeout;
	struct chunk *first, *last; // received data
	struct tcp *backlog;        // the next connection to accept
};

// sockets maps descriptors to sockets.
extern struct tcp *sockets[MAX_SOCKETS];
static inline struct tcp *tcp_of(int fd) { return (unsigned)fd < MAX_SOCKETS ? sockets[fd] : 0; }

// tcp_events returns the poll events of a socket.
int tcp_events(const struct tcp *s);

// tcp_wait waits for events. It returns 0 if another thread has closed the descriptor meanwhile.
int tcp_wait(int fd, int events, int64_t deadline);

// tcp_take removes up to n received bytes, and tcp_take_error the pending error.
size_t tcp_take(struct tcp *s, char *to, size_t n), tcp_available(const struct tcp *s);
int tcp_take_error(struct tcp *s);

void tcp_close(struct tcp *s);

// epoll_forget is called before a descriptor is closed.
void epoll_forget(int fd);

#pragma GCC visibility pop

#endif
