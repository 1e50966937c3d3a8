// Copies of an application, which may have several processes. Each process is copied by its own
// original, so the kernel knows neither that they share descriptors nor that one is the child of
// another. The simulator restores both; ../tree_linux.go is the other end.
#include "sockets.h"
#include <sched.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

long receive_descriptor(int from, int flags) {
	char byte;
	_Alignas(struct cmsghdr) char room[CMSG_SPACE(sizeof(int))];
	struct iovec part = {&byte, 1};
	struct msghdr message = {.msg_iov = &part, .msg_iovlen = 1, .msg_control = room, .msg_controllen = sizeof room};
	long r;
	while ((r = KERNEL(SYS_recvmsg, from, &message, flags)) == -EINTR) {}
	if (r < 0) return r;
	if (!r || !message.msg_controllen) return -EINVAL;
	int fd;
	memcpy(&fd, CMSG_DATA(CMSG_FIRSTHDR(&message)), sizeof fd);
	return fd;
}

int borrow_descriptor(int64_t key) {
	tell(BORROW, key, 0, -1);
	return receive_descriptor(simulator, 0);
}

void fork_tree_copies(void) {
	uint64_t blocked = ~UINT64_C(0), before;
	KERNEL(SYS_rt_sigprocmask, SIG_SETMASK, &blocked, &before, sizeof before);
	int parent = getppid();
	int64_t group; // of the copy's first process, or 0 if that is wanted
	for (long copy = -1; copy;) {
		if (KERNEL(SYS_recvfrom, simulator, &group, sizeof group, MSG_WAITALL) != sizeof group) KERNEL(SYS_exit_group, 0);
		while (KERNEL(SYS_wait4, -1, 0, __WCLONE | WNOHANG) > 0) {} // earlier copies, unless they are originals now
		copy = KERNEL(SYS_clone, group ? 0 : CLONE_PARENT | SIGCHLD);
		if (copy) tell(COPIED, copy, 0, -1);
	}
	KERNEL(SYS_setpgid, 0, group);
	start_copy(parent);
	KERNEL(SYS_rt_sigprocmask, SIG_SETMASK, &before, 0, sizeof before);
}

// The children that a copy has inherited, by the IDs of their originals.
static struct adopted {
	int id;     // 0 once it is reaped
	int status; // negative while it runs
} children[MAX_SERVICE_PROCESSES];
static int child_count;

void forget_adopted(void) { child_count = 0; }

static void add_adopted(int id) {
	int kept = 0;
	for (int i = 0; i < child_count; i++) // the copy of a copy knows the child already
		if (children[i].id && children[i].id != id) children[kept++] = children[i];
	child_count = kept;
	if (child_count < MAX_SERVICE_PROCESSES) children[child_count++] = (struct adopted){id, -1};
}

void update_adopted(int id, int status) {
	if (status < 0) {
		add_adopted(id);
		return;
	}
	for (struct adopted *c = children; c < children + child_count; c++)
		if (c->id == id) c->status = status;
	KERNEL(SYS_kill, process, SIGCHLD);
}

long reap_adopted(int id, int *status, int options) {
	long result = -ECHILD;
	for (struct adopted *c = children; c < children + child_count; c++) {
		if (!c->id || (id > 0 && id != c->id)) continue;
		result = c->status < 0 ? 0 : c->id;
		if (!result) continue;
		if (status) *status = c->status;
		if (!(options & WNOWAIT)) c->id = 0;
		break;
	}
	return result;
}
