// The seccomp filter that keeps programs and servers off the real network. All libraries have it.
#define _GNU_SOURCE
#include "filter.h"
#include <errno.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <netinet/in.h>
#include <stddef.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#if defined(__x86_64__)
#define ARCHITECTURE AUDIT_ARCH_X86_64
#else
#define ARCHITECTURE AUDIT_ARCH_AARCH64
#endif

enum { IO_URING_SETUP = 425 }; // on both architectures; older headers lack it

#define LOAD(field) BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, field))
#define IF_EQUAL(value, yes, no) BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, value, yes, no)
#define IF_SET(bits, yes, no) BPF_JUMP(BPF_JMP | BPF_JSET | BPF_K, bits, yes, no)
#define FAIL(error) BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | (error))
#define ALLOW BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW)

// A jump counts the rules that it skips.
int forbid_connections(void) {
	struct sock_filter rules[] = {
		LOAD(arch), IF_EQUAL(ARCHITECTURE, 1, 0), FAIL(ENOSYS),
		LOAD(nr), IF_EQUAL(IO_URING_SETUP, 0, 1), FAIL(ENOSYS),
		IF_EQUAL(SYS_connect, 0, 2), LOAD(args[3]), IF_EQUAL(CONNECT_KEY, 8, 7),
		IF_EQUAL(SYS_sendmsg, 0, 2), LOAD(args[2]), IF_SET(MSG_FASTOPEN, 4, 5),
		IF_EQUAL(SYS_sendto, 0, 4), LOAD(args[5]),
		IF_EQUAL(sizeof(struct sockaddr_in), 1, 0), IF_EQUAL(sizeof(struct sockaddr_in6), 0, 1),
		FAIL(ENETUNREACH),
		ALLOW,
	};
	struct sock_fprog filter = {sizeof rules / sizeof *rules, rules};
	int saved_errno = errno;
	int is_filtered = syscall(SYS_connect, -1L, 0L, 0L, 0L, 0L, 0L) < 0 && errno == ENETUNREACH;
	if (!is_filtered) {
		prctl(PR_SET_NO_NEW_PRIVS, 1L, 0L, 0L, 0L);
		is_filtered = prctl(PR_SET_SECCOMP, (long)SECCOMP_MODE_FILTER, &filter, 0L, 0L) == 0;
	}
	errno = saved_errno;
	return is_filtered;
}
