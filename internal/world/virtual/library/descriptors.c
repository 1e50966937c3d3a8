// The descriptors of a copy. It would share with its original, and so with every later copy,
// the place in each file and what waits in each pipe: so all are made anew.
#include "sockets.h"
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>

enum kind {
	CLOSED, SHARED, LINE, REGULAR, PIPE, PAIR, EVENT, EPOLL, UNCONNECTED,
	// Only an application has these: a socket whose other end is the simulator's or another process's,
	// a Unix socket that listens, and a file without a name.
	BORROWED, LOCAL_LISTENER, UNLINKED,
};

enum { MOST = 2048 };
static struct descriptor {
	enum kind kind;
	int flags, closes;
	// Descriptors of one kind with the same object are ends of one thing, or duplicates.
	uint64_t object;
	int end;
	uint64_t second; // the inode of a pair's end 1
	// The place in a file, the count of an event, the type of a pair.
	int64_t state;
#ifdef SERVER
	char name[96]; // of a file in the server's directory
#endif
} all[MOST];
static int used;

static struct watch {
	int epoll, fd;
	struct epoll_event event;
} watches[MOST];
static int watched;

// Not every kernel tells whose other end a socket is. The last pairs, by their inodes.
enum { PAIRS = 256 };
static struct pair {
	uint64_t end[2];
	int type;
} pairs[PAIRS];
static unsigned paired;
static uint64_t line_inodes[LINES];

uint64_t socket_inode(int fd) {
	struct stat s = {0};
	KERNEL(SYS_fstat, fd, &s);
	return S_ISSOCK(s.st_mode) ? s.st_ino : 0;
}

void note_lines(const int lines[LINES]) {
	for (int i = 0; i < LINES; i++) line_inodes[i] = socket_inode(lines[i]);
}

// line_of is the number of a line, or -1.
static int line_of(int fd) {
	uint64_t its = socket_inode(fd);
	for (int i = 0; its && i < LINES; i++)
		if (line_inodes[i] == its) return i;
	return -1;
}

int is_line(int fd) { return line_of(fd) >= 0; }

void note_simulator(int fd) { line_inodes[0] = socket_inode(fd); }
int is_simulator(int fd) { return line_of(fd) == 0; }

void note_pair(const int two[2], int type) {
	pairs[paired++ % PAIRS] = (struct pair){{socket_inode(two[0]), socket_inode(two[1])}, type};
}

int socketpair(int domain, int type, int protocol, int two[2]) {
	long r = KERNEL(SYS_socketpair, domain, type, protocol, two);
	if (!r && turns()) note_pair(two, type);
	return told(r);
}

// It allocates nothing, so that a copy has the heap of a program that was never copied.
const char *slurp(const char *path) {
	static char text[4 << 20];
	long size = 0, fd = KERNEL(SYS_openat, AT_FDCWD, path, O_RDONLY);
	for (long n; (n = KERNEL(SYS_read, fd, text + size, sizeof text - 1 - size)) > 0;) size += n;
	KERNEL(SYS_close, fd);
	text[size] = 0;
	return text;
}

static const char *path_of(const char *folder, int fd) {
	static char path[64];
	snprintf(path, sizeof path, "/proc/self/%s/%d", folder, fd);
	return path;
}

static uint64_t field(const char *text, const char *name, int base) {
	const char *at = strstr(text, name);
	return at ? parse_number(at + strlen(name), base) : 0;
}

static int is_empty(int fd) {
	int unread = 0;
	return !KERNEL(SYS_ioctl, fd, FIONREAD, &unread) && !unread;
}

static int is_over(int fd) {
	struct pollfd over = {fd, POLLRDHUP, 0};
	KERNEL(SYS_ppoll, &over, 1, &(struct timespec){0}, 0, 8);
	return over.revents & POLLRDHUP;
}

static enum kind of_socket(int fd, struct descriptor *d) {
	if ((d->end = line_of(fd)) == 0 || (d->end > 0 && !application())) return LINE;
	for (struct pair *p = pairs; p < pairs + PAIRS; p++)
		for (d->end = 0; d->end < 2; d->end++) {
			if (p->end[d->end] != d->object) continue;
			d->object = p->end[0];
			d->second = p->end[1];
			d->state = p->type;
			return is_empty(fd) ? PAIR : CLOSED;
		}
	d->end = 0;
	int domain = socket_option(fd, SO_DOMAIN);
	if (is_internet(domain) && !socket_option(fd, SO_ACCEPTCONN)) { // connect would have made it a pair
		d->state = domain << 8 | socket_option(fd, SO_TYPE);
		return UNCONNECTED;
	}
	if (application() && socket_option(fd, SO_ACCEPTCONN)) return LOCAL_LISTENER;
#ifndef SERVER
	d->second = application() && socket_option(fd, SO_TYPE) == SOCK_STREAM && !is_over(fd) ? local_peer(fd) : 0;
	if (d->second) {
		d->state = SOCK_STREAM;
		return is_empty(fd) ? PAIR : CLOSED;
	}
#endif
	if (application()) return is_empty(fd) ? BORROWED : CLOSED;
	// Nothing changes any more in a connection that is over.
	return is_over(fd) && is_empty(fd) ? SHARED : CLOSED;
}

// has_watcher is true if the latest list of descriptors has ended at one of inotify.
static int has_watcher;

int watches_files(void) { return has_watcher; }

static const char *name_of(int fd) {
	static char name[64];
	memset(name, 0, sizeof name);
	KERNEL(SYS_readlinkat, AT_FDCWD, path_of("fd", fd), name, sizeof name - 1);
	return name;
}

static int is_epoll(int fd) { return !strcmp(name_of(fd), "anon_inode:[eventpoll]"); }

static int descriptor_limit(void) { return field(slurp("/proc/self/status"), "FDSize:", 10); }

// list_watches adds what an epoll descriptor watches, and reports whether there was room.
static int list_watches(int epoll) {
	for (const char *info = slurp(path_of("fdinfo", epoll)); (info = strstr(info, "tfd:")); info++) {
		if (watched == MOST) return 0;
		struct epoll_event event = {field(info, "events:", 16), {.u64 = field(info, "data:", 16)}};
		watches[watched++] = (struct watch){epoll, field(info, "tfd:", 10), event};
	}
	return 1;
}

void replace_watched(int fd, int with) {
	watched = 0;
	for (int other = 0, limit = descriptor_limit(); other < limit; other++)
		if (is_epoll(other)) list_watches(other);
	KERNEL(SYS_dup3, with, fd, O_CLOEXEC);
	for (struct watch *w = watches; w < watches + watched; w++)
		if (w->fd == fd) KERNEL(SYS_epoll_ctl, w->epoll, EPOLL_CTL_ADD, fd, &w->event);
}

static enum kind of_anonymous(int fd, struct descriptor *d) {
	const char *name = name_of(fd);
	const char *info = slurp(path_of("fdinfo", fd));
	if (!strcmp(name, "anon_inode:[eventfd]") && strstr(info, "eventfd-id:") && !field(info, "eventfd-semaphore:", 10)) {
		d->object = field(info, "eventfd-id:", 10);
		d->state = field(info, "eventfd-count:", 16);
		return EVENT;
	}
	has_watcher = !strcmp(name, "anon_inode:inotify");
	if (!is_epoll(fd)) return CLOSED;
	// All have one inode. Duplicates share their flags, so that a change of one shows them.
	d->object = fd;
	KERNEL(SYS_fcntl, fd, F_SETFL, d->flags ^ O_NONBLOCK);
	for (int other = 0; other < fd; other++)
		if (all[other].kind == EPOLL && KERNEL(SYS_fcntl, other, F_GETFL) != all[other].flags) d->object = all[other].object;
	KERNEL(SYS_fcntl, fd, F_SETFL, d->flags);
	return d->object != (uint64_t)fd || list_watches(fd) ? EPOLL : CLOSED;
}

#ifdef SERVER
// in_directory reports whether a file is in the server's directory, of which each copy has its own.
static int in_directory(int fd, struct descriptor *d) {
	char directory[4096], path[4096] = {0};
	long n = KERNEL(SYS_getcwd, directory, sizeof directory) - 1;
	KERNEL(SYS_readlinkat, AT_FDCWD, path_of("fd", fd), path, sizeof path - 1);
	if (n < 0 || strncmp(path, directory, n) || path[n] != '/' || strlen(path + n) > sizeof d->name) return 0;
	strcpy(d->name, path + n + 1);
	return 1;
}
#endif

int is_inherited(int fd) {
	struct stat s = {0};
	char entry[64];
	KERNEL(SYS_fstat, fd, &s);
	snprintf(entry, sizeof entry, "/%d:%llx:%llx/", fd, (unsigned long long)s.st_dev, (unsigned long long)s.st_ino);
	return strstr(getenv("HOLDFAST_INHERITED") ?: "", entry) != 0;
}

// kind_of fills a descriptor in. One that cannot be made anew is CLOSED.
static enum kind kind_of(int fd, const struct stat *s, struct descriptor *d) {
	d->flags = KERNEL(SYS_fcntl, fd, F_GETFL);
	d->closes = KERNEL(SYS_fcntl, fd, F_GETFD) & FD_CLOEXEC ? O_CLOEXEC : 0;
	d->object = s->st_ino;
	if (is_inherited(fd)) return SHARED;
	int writes = (d->flags & O_ACCMODE) != O_RDONLY;
	switch (s->st_mode & S_IFMT) {
	case S_IFCHR:
		return SHARED;
	case S_IFREG:
	case S_IFDIR:
#ifdef SERVER
		if (s->st_nlink && in_directory(fd, d)) writes = 0; // Redis 8 keeps a nodes.conf open that it has replaced
#endif
		if (writes && !is_random(fd) && application() && !s->st_nlink) return UNLINKED;
		// A log goes on. That of an application is opened again, or a lock on it would stay with the original.
		if (writes && !is_random(fd) && !application()) return SHARED;
		d->object = fd;
		d->state = KERNEL(SYS_lseek, fd, 0, SEEK_CUR);
		return REGULAR;
	case S_IFIFO:
		d->end = writes;
		return PIPE;
	case S_IFSOCK:
		return of_socket(fd, d);
	}
	return of_anonymous(fd, d);
}

int list_descriptors(void) {
	memset(all, 0, used * sizeof *all); // a copy has the list of its original
	used = watched = has_watcher = 0;
	for (int fd = 0, room = descriptor_limit(); fd < room; fd++) {
		struct stat s = {0};
		if (KERNEL(SYS_fstat, fd, &s)) continue;
		if (fd >= MOST || (all[fd].kind = kind_of(fd, &s, &all[fd])) == CLOSED) return 0;
		used = fd + 1;
	}
	return 1;
}

static void replace(int fd, int with) {
	if (application() && socket_inode(fd)) {
		copy_socket_options(fd, with);
		move_settings(fd, with);
#ifndef SERVER
		move_name_server(fd, with);
#endif
		for (int i = 0; i < LINES; i++)
			if (line_inodes[i] == socket_inode(fd)) line_inodes[i] = socket_inode(with);
	}
	if (KERNEL(SYS_dup3, with, fd, all[fd].closes) < 0) {
		dprintf(2, "holdfast: cannot recreate descriptor %d in a copy of the adapter\n", fd);
		KERNEL(SYS_exit_group, 1);
	}
	KERNEL(SYS_fcntl, fd, F_SETFL, all[fd].flags);
	all[fd].kind = SHARED;
}

static int copy_unlinked(int fd) {
	struct stat s = {0};
	KERNEL(SYS_fstat, fd, &s);
	int copy = KERNEL(SYS_memfd_create, "unlinked", 0), source = KERNEL(SYS_openat, AT_FDCWD, path_of("fd", fd), O_RDONLY);
	while (KERNEL(SYS_sendfile, copy, source, 0, s.st_size) > 0) {}
	KERNEL(SYS_close, source);
	KERNEL(SYS_lseek, copy, KERNEL(SYS_lseek, fd, 0, SEEK_CUR), SEEK_SET);
	KERNEL(SYS_utimensat, copy, 0, ((struct timespec[]){s.st_atim, s.st_mtim}), 0);
	return copy;
}

static int copy_local_listener(int fd) {
	struct sockaddr_un address = {0};
	socklen_t size = sizeof address;
	KERNEL(SYS_getsockname, fd, &address, &size);
	KERNEL(SYS_unlinkat, AT_FDCWD, address.sun_path, 0);
	int copy = KERNEL(SYS_socket, AF_UNIX, socket_option(fd, SO_TYPE), 0);
	return KERNEL(SYS_bind, copy, &address, size) ?: KERNEL(SYS_listen, copy, SOMAXCONN) ?: copy;
}

// create makes the one or two ends of what replaces a descriptor.
static void create(int fd, int ends[2]) {
	const struct descriptor d = all[fd];
	const char *path = 0;
	switch (d.kind) {
	case REGULAR:
#ifdef SERVER
		if (*d.name) path = d.name;
#endif
		ends[0] = KERNEL(SYS_openat, AT_FDCWD, path ? path : path_of("fd", fd), d.flags & ~O_NOFOLLOW);
		KERNEL(SYS_lseek, ends[0], d.state, SEEK_SET);
		break;
	case PIPE:
		KERNEL(SYS_pipe2, ends, 0);
		break;
	case PAIR:
		KERNEL(SYS_socketpair, AF_UNIX, d.state, 0, ends);
		break;
	case UNCONNECTED:
		ends[0] = KERNEL(SYS_socket, d.state >> 8, d.state & 255, 0);
		break;
	case EVENT:
		ends[0] = KERNEL(SYS_eventfd2, d.state, 0);
		break;
	case EPOLL:
		ends[0] = KERNEL(SYS_epoll_create1, 0);
		break;
	case BORROWED: // nobody has its other end
		if (is_over(fd)) ends[0] = KERNEL(SYS_dup, fd);
		break;
	case LOCAL_LISTENER:
		ends[0] = copy_local_listener(fd);
		break;
	case UNLINKED:
		ends[0] = copy_unlinked(fd);
		break;
	default:
		break;
	}
}

// key_of identifies an end among all processes of an application. That of a socket is its connection_number.
static int64_t key_of(const struct descriptor *d, int end) {
	if (d->kind == PAIR || d->kind == BORROWED) return (end ? d->second : d->object) & INT32_MAX;
	return (int64_t)(d->kind * 2 + end) << 56 ^ d->object;
}

int64_t unlinked_key(uint64_t inode) { return key_of(&(struct descriptor){.kind = UNLINKED, .object = inode}, 0); }

// create_once is create for what the processes of an application may share: the first one makes it.
static void create_once(int fd, int ends[2]) {
	const struct descriptor *d = &all[fd];
	int n = d->kind == PIPE || d->kind == PAIR ? 2 : 1;
	for (int i = 0; i < n; i++) ends[i] = borrow_descriptor(key_of(d, i));
	if (ends[0] >= 0) return;
	create(fd, ends);
	for (int i = 0; i < n; i++) tell(LEND, key_of(d, i), 0, ends[i]);
}

static void renew(int fd) {
	const struct descriptor d = all[fd];
	int ends[2] = {-1, -1};
	if (d.kind == CLOSED || d.kind == SHARED || d.kind == LINE) return;
	if (application() && d.kind != REGULAR && d.kind != EPOLL) create_once(fd, ends);
	else create(fd, ends);
	if (d.kind == PAIR) note_pair(ends, d.state); // for the copy of this copy
	for (; fd < used; fd++) {
		if (all[fd].kind != d.kind || all[fd].object != d.object) continue;
		// What waits in a pipe waits in the new one too: libuv keeps a lock there.
		if (d.kind == PIPE && !all[fd].end && is_empty(ends[0])) KERNEL(SYS_tee, fd, ends[1], 1 << 20, SPLICE_F_NONBLOCK);
		replace(fd, ends[all[fd].end]);
	}
	for (int i = 0; i < 2; i++) KERNEL(SYS_close, ends[i]);
}

void renew_descriptors(const int lines[LINES]) {
#ifdef SERVER
	KERNEL(SYS_fchdir, lines[1]); // in place of standard input, a server gets its directory
#endif
	if (lines) {
		note_lines(lines);
		for (int fd = 0; fd < used; fd++)
			if (all[fd].kind == LINE) replace(fd, lines[all[fd].end]);
		for (int i = 0; i < LINES; i++) KERNEL(SYS_close, lines[i]);
	}
	for (int fd = 0; fd < used; fd++) renew(fd);
	for (struct watch *w = watches; w < watches + watched; w++) KERNEL(SYS_epoll_ctl, w->epoll, EPOLL_CTL_ADD, w->fd, &w->event);
}
