// DNS queries of programs that have their own resolver in the place of getaddrinfo, such as Go and c-ares. They are
// answered here, whichever name server they are meant for.
#include "sockets.h"
#include <fcntl.h>
#include <string.h>

enum { DNS_PORT = 53 };

// A socket that leads to a name server becomes one end of a pair. The inode shows whether a descriptor still is.
static struct {
	int server_end;
	uint64_t inode;
} attachments[MAX_DESCRIPTORS];

int asks_name_server(int fd) {
	return (unsigned)fd < MAX_DESCRIPTORS && attachments[fd].server_end && attachments[fd].inode == socket_inode(fd);
}

void detach_name_server(int fd) {
	KERNEL(SYS_close, attachments[fd].server_end);
	attachments[fd].server_end = 0;
}

void move_name_server(int from, int to) {
	if (asks_name_server(from)) attachments[from].inode = socket_inode(to);
}

void attach_name_server(int fd, const struct sockaddr *to, socklen_t len) {
	// The port has the same place for both families.
	if (!to || !is_internet(to->sa_family) || ((const struct sockaddr_in *)to)->sin_port != htons(DNS_PORT)) return;
	int pair[2];
	if (note_peer(fd, to, len) || asks_name_server(fd)) return;
	if (KERNEL(SYS_socketpair, AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0, pair)) return;
	KERNEL(SYS_fcntl, pair[0], F_SETFL, KERNEL(SYS_fcntl, fd, F_GETFL));
	note_pair(pair, SOCK_DGRAM);
	replace_watched(fd, pair[0]); // Netty watches its socket before the first query
	KERNEL(SYS_close, pair[0]);
	attachments[fd].server_end = pair[1];
	attachments[fd].inode = socket_inode(fd);
}

// The layout of a message; see RFC 1035.
enum { HEADER_SIZE = 12, TYPE_AND_CLASS_SIZE = 4, MAX_NAME = 256, TYPE_A = 1 };

// read_name returns the offset behind the name of a query, or 0 if the query is malformed.
static size_t read_name(const unsigned char *query, size_t size, char name[MAX_NAME]) {
	size_t offset = HEADER_SIZE, length = 0;
	for (; offset < size && query[offset]; offset += query[offset] + 1) {
		size_t label = query[offset];
		if (offset + label >= size || length + label + 1 >= MAX_NAME) return 0;
		if (length) name[length++] = '.';
		memcpy(name + length, query + offset + 1, label);
		length += label;
	}
	name[length] = 0;
	return offset + 1 + TYPE_AND_CLASS_SIZE <= size ? offset + 1 : 0;
}

// A query for an IPv4 address gets the simulator's, as in getaddrinfo. Any other gets an empty answer.
size_t answer_query(int fd, const unsigned char *query, size_t size) {
	char name[MAX_NAME];
	size_t end = read_name(query, size, name);
	if (!end) return size;
	int wants_address = query[end] == 0 && query[end + 1] == TYPE_A;
	end += TYPE_AND_CLASS_SIZE;
	unsigned char reply[512];
	const unsigned char flags_and_counts[] = {0x85, 0x80, 0, 1, 0, wants_address, 0, 0, 0, 0};
	memcpy(reply, query, end);
	memcpy(reply + 2, flags_and_counts, sizeof flags_and_counts);
	if (wants_address) {
		uint32_t ip = ask_text(HOST_NAME, 0, name);
		// A pointer to the query's name, the type, the class, a lifetime of a minute, and the address.
		const unsigned char record[] = {
			0xc0, HEADER_SIZE, 0, TYPE_A, 0, 1, 0, 0, 0, 60, 0, sizeof ip, ip >> 24, ip >> 16, ip >> 8, ip,
		};
		memcpy(reply + end, record, sizeof record);
		end += sizeof record;
	}
	KERNEL(SYS_sendto, attachments[fd].server_end, reply, end, MSG_DONTWAIT);
	return size;
}
