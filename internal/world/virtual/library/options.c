// Socket options. A connection is a socket pair, on which TCP options mean nothing. Those that
// end a connection whose peer is unreachable go to the simulator, which implements them.
#include "sockets.h"
#include <netinet/tcp.h>
#include <string.h>

// The first TIMEOUTS are in the order of the constants in ../keepalive_linux.go. The program can
// read the others back, but they have no effect.
static const struct {
	int level, name;
} options[] = {
	{SOL_SOCKET, SO_KEEPALIVE}, {IPPROTO_TCP, TCP_KEEPIDLE},     {IPPROTO_TCP, TCP_KEEPINTVL},
	{IPPROTO_TCP, TCP_KEEPCNT}, {IPPROTO_TCP, TCP_USER_TIMEOUT}, {IPPROTO_TCP, TCP_NODELAY},
};
enum { TIMEOUTS = 5, OPTIONS = sizeof options / sizeof *options };

// What the program has set, by the descriptor with which it made the socket.
static struct settings {
	int connection;      // its number, once it is one
	int values[OPTIONS]; // 0 is the default
	struct sockaddr_in6 peer;
} settings[MAX_DESCRIPTORS];
static int used;

static struct settings *slot(int fd) {
	if (!turns() || (unsigned)fd >= MAX_DESCRIPTORS) return 0;
	if (fd >= used) used = fd + 1;
	return &settings[fd];
}

// settings_of finds those of a connection under any of its descriptors.
static struct settings *settings_of(int fd) {
	struct settings *own = slot(fd);
	if (!own || !is_connection(fd)) return own;
	int number = connection_number(fd);
	for (struct settings *s = settings; s < settings + used; s++)
		if (s->connection == number) return s;
	*own = (struct settings){number};
	return own;
}

struct sockaddr_in6 *peer_address(int fd) {
	struct settings *s = settings_of(fd);
	return s ? &s->peer : 0;
}

void move_settings(int from, int to) {
	int number = connection_number(from);
	for (struct settings *s = settings; s < settings + used; s++)
		if (s->connection == number) s->connection = connection_number(to);
}

// index_of returns OPTIONS for an option that is not kept.
static int index_of(int level, int name) {
	int i = 0;
	while (i < OPTIONS && (options[i].level != level || options[i].name != name)) i++;
	return i;
}

static void send_option(const struct settings *s, int i) { tell(OPTION, (int64_t)s->connection << 8 | i, s->values[i], -1); }

void send_options(int fd) {
	struct settings *s = slot(fd);
	s->connection = connection_number(fd);
	for (int i = 0; i < TIMEOUTS; i++)
		if (s->values[i]) send_option(s, i);
}

int socket(int domain, int type, int protocol) {
	long fd = KERNEL(SYS_socket, domain, type, protocol);
	struct settings *s = slot(fd);
	if (s) *s = (struct settings){0};
	return told(fd);
}

// is_emulated reports whether an option is not the kernel's business.
static int is_emulated(int fd, int level, int name) {
	return (level != SOL_SOCKET || name == MARK_CONNECTION || name == MARK_IPV6 || name == MARK_LISTENER || name == SO_REUSEPORT) && is_connection(fd);
}

int setsockopt(int fd, int level, int name, const void *value, socklen_t len) {
	long r = is_emulated(fd, level, name) ? 0 : KERNEL(SYS_setsockopt, fd, level, name, value, len);
	int i = index_of(level, name);
	struct settings *s = !r && i < OPTIONS && len >= sizeof(int) ? settings_of(fd) : 0;
	if (s) memcpy(&s->values[i], value, sizeof(int));
	if (s && i < TIMEOUTS && is_connection(fd)) send_option(s, i);
	return told(r);
}

int getsockopt(int fd, int level, int name, void *value, socklen_t *len) {
	if (is_emulated(fd, level, name)) {
		int i = index_of(level, name);
		struct settings *s = i < OPTIONS && *len >= sizeof(int) ? settings_of(fd) : 0;
		memset(value, 0, *len);
		if (s) memcpy(value, &s->values[i], *len = sizeof(int));
		return 0;
	}
	long r = KERNEL(SYS_getsockopt, fd, level, name, value, len);
	if (r || *len != sizeof(int) || !is_connection(fd)) return told(r);
	int *number = value;
	if (name == SO_DOMAIN) *number = connection_family(fd);
	if (name == SO_ACCEPTCONN) *number = is_listener(fd);
	if (name == SO_PROTOCOL) *number = IPPROTO_TCP;
	// The simulator refuses by closing a full pair.
	if (name == SO_ERROR && *number == ECONNRESET) *number = ECONNREFUSED;
	return 0;
}
