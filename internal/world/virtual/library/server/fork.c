// The children of a server, such as the one that writes a snapshot for a replica. A child runs only
// while its parent waits for it. Process IDs are invented, so that they are the same in every run.
#include "server.h"
#include <dlfcn.h>
#include <signal.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

enum { SERVER_ID = 1000, MAX_CHILDREN = 8 };
static struct child {
	int pid, id;
	int line; // -1 once it has exited
	int64_t deadline, activity;
} children[MAX_CHILDREN];
static int own_id = SERVER_ID, forks;

static void await_exit(struct child *c) {
	siginfo_t info;
	while (KERNEL(SYS_waitid, P_PID, c->pid, &info, WEXITED | WNOWAIT) == -EINTR) {}
	KERNEL(SYS_close, c->line);
	c->line = -1;
	activity++;
}

int run_children(int64_t *deadline) {
	int64_t before = activity;
	for (struct child *c = children; c < children + MAX_CHILDREN; c++) {
		while (c->pid && c->line >= 0 && (c->activity != activity || c->deadline <= now)) {
			if ((c->deadline = run_child(c->line)) < 0) await_exit(c);
			c->activity = activity;
		}
		if (c->pid && c->line >= 0 && c->deadline < *deadline) *deadline = c->deadline;
	}
	return activity != before;
}

static void become_child(int id, int line) {
	KERNEL(SYS_prctl, PR_SET_PDEATHSIG, SIGKILL);
	own_id = id;
	process = KERNEL(SYS_getpid);
	memset(children, 0, sizeof children);
	for (int i = 0; i < count; i++) {
		if (i == self) continue;
		threads[i].waits = 0;
		threads[i].ended = 1;
	}
	start_forked(line);
}

pid_t fork(void) {
	NEXT(fork);
	if (!turns()) return real();
	struct child *c = children;
	while (c < children + MAX_CHILDREN && c->pid) c++;
	int pair[2];
	if (c == children + MAX_CHILDREN || KERNEL(SYS_socketpair, AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, pair)) return told(-EAGAIN);
	int id = own_id + ++forks, pid = real();
	KERNEL(SYS_close, pair[pid != 0]);
	if (pid == 0) {
		become_child(id, pair[1]);
		return 0;
	}
	if (pid < 0) {
		KERNEL(SYS_close, pair[0]);
		return -1;
	}
	*c = (struct child){pid, id, pair[0], now};
	return id;
}

void _exit(int status) {
	flush_forked();
	for (;;) KERNEL(SYS_exit_group, status);
}

pid_t waitpid(pid_t id, int *status, int options) {
	if (!turns()) return told(KERNEL(SYS_wait4, id, status, options, 0));
	for (;; await(now + SECOND / 1000, ready_never, 0)) {
		int running = 0;
		for (struct child *c = children; c < children + MAX_CHILDREN; c++) {
			if (!c->pid || (id > 0 && id != c->id)) continue;
			if (c->line < 0) {
				KERNEL(SYS_wait4, c->pid, status, 0, 0);
				c->pid = 0;
				return c->id;
			}
			running++;
		}
		if (!running) return told(-ECHILD);
		if (options & WNOHANG) return 0;
	}
}

// A signal reaches only the server and its children. A child is assumed to exit on any signal.
int kill(pid_t id, int signal) {
	if (!virtual()) return told(KERNEL(SYS_kill, id, signal));
	if (id == own_id) return told(KERNEL(SYS_kill, process, signal));
	for (struct child *c = children; c < children + MAX_CHILDREN; c++) {
		if (!c->pid || c->id != id) continue;
		if (signal && c->line >= 0) {
			KERNEL(SYS_kill, c->pid, signal);
			KERNEL(SYS_shutdown, c->line, SHUT_RDWR);
			await_exit(c);
		}
		return 0;
	}
	return told(-ESRCH);
}

pid_t getpid(void) { return virtual() ? own_id : KERNEL(SYS_getpid); }
