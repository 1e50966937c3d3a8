// Connections between the processes of a service through a Unix socket with a path, such as the
// one from tsx's loader to its launcher. A copy gets a socket pair in place of each.
#include "sockets.h"
#include <linux/rtnetlink.h>
#include <linux/sock_diag.h>
#include <linux/unix_diag.h>
#include <sys/un.h>

static int has_path(long call, int fd) {
	struct sockaddr_un address = {0};
	return !KERNEL(call, fd, &address, &(socklen_t){sizeof address}) && address.sun_path[0];
}

// See sock_diag(7).
uint64_t local_peer(int fd) {
	if (!has_path(SYS_getsockname, fd) && !has_path(SYS_getpeername, fd)) return 0;
	struct {
		struct nlmsghdr header;
		struct unix_diag_req body;
	} request = {
		{.nlmsg_len = sizeof request, .nlmsg_type = SOCK_DIAG_BY_FAMILY, .nlmsg_flags = NLM_F_REQUEST},
		{.sdiag_family = AF_UNIX, .udiag_ino = socket_inode(fd), .udiag_show = UDIAG_SHOW_PEER, .udiag_cookie = {~0u, ~0u}},
	};
	struct {
		struct nlmsghdr header;
		struct unix_diag_msg body;
		struct rtattr attribute;
		uint32_t peer;
	} reply = {0};
	int kernel = KERNEL(SYS_socket, AF_NETLINK, SOCK_RAW | SOCK_NONBLOCK, NETLINK_SOCK_DIAG);
	KERNEL(SYS_write, kernel, &request, sizeof request);
	KERNEL(SYS_read, kernel, &reply, sizeof reply);
	KERNEL(SYS_close, kernel);
	return reply.header.nlmsg_type == SOCK_DIAG_BY_FAMILY && reply.attribute.rta_type == UNIX_DIAG_PEER ? reply.peer : 0;
}
