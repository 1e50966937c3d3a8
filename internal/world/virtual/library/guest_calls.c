// The system calls of a guest, as calls of the functions that this library replaces.
#include "guest_parts.h"
#include <fcntl.h>
#include <linux/futex.h>
#include <poll.h>
#include <sched.h>
#include <stdio.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <sys/select.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <sys/uio.h>
#include <sys/utsname.h>
#include <sys/wait.h>
#include <unistd.h>

// Both architectures have these numbers, which older headers lack.
enum { PIDFD_OPEN = 434, CLONE3, OPENAT2 = 437, FACCESSAT2 = 439, EPOLL_PWAIT2 = 441, MULTIPATH_TCP = 262 };

// These take the arguments of their system call, and report failure through errno.
#define INT(name) [SYS_##name] = {name, 0}
#define LONG(name) [SYS_##name] = {name, 1}
static const struct {
	void *function;
	int returns_long;
} replacements[] = {
	LONG(read), LONG(readv), LONG(write), LONG(writev), LONG(sendfile), INT(close),
	INT(socket), INT(socketpair), INT(connect), INT(bind), INT(listen), INT(accept), INT(accept4),
	INT(getsockname), INT(getpeername), INT(setsockopt), INT(getsockopt),
	LONG(sendto), LONG(sendmsg), INT(sendmmsg), LONG(recvfrom), LONG(recvmsg),
	INT(ppoll), [SYS_pselect6] = {pselect}, INT(epoll_pwait), [SYS_rt_sigsuspend] = {sigsuspend},
	INT(clock_gettime), INT(gettimeofday), INT(nanosleep), INT(sched_yield), INT(setitimer), INT(getitimer),
	INT(timerfd_create), INT(timerfd_settime), INT(timerfd_gettime), LONG(getrandom),
	INT(openat), INT(statx), [SYS_newfstatat] = {fstatat}, INT(utimensat),
	INT(fcntl), INT(flock), INT(fsync), INT(fdatasync), INT(chdir),
	INT(getpid), INT(getppid), INT(kill), INT(wait4), INT(waitid), LONG(mmap), INT(madvise), INT(uname),
#ifdef SERVER
	INT(epoll_ctl), INT(shutdown), INT(fallocate),
#endif
#if defined(__x86_64__)
	INT(poll), INT(select), INT(epoll_wait), INT(pause), INT(alarm), LONG(time),
	INT(stat), INT(lstat), INT(access), INT(rename), INT(mkdir), INT(unlink),
#endif
};

// kernel_result is the reverse of told.
static long kernel_result(long result) { return result == -1 ? -errno : result; }

static long call_replacement(long number, const long a[6]) {
	int is_replaced = (size_t)number < sizeof replacements / sizeof *replacements && replacements[number].function;
	if (!is_replaced) return kernel6(number, a[0], a[1], a[2], a[3], a[4], a[5]);
	long (*function)(long, ...) = replacements[number].function;
	long result = function(a[0], a[1], a[2], a[3], a[4], a[5]);
	return kernel_result(replacements[number].returns_long ? result : (int)result);
}

// The host's C library has the real program break.
static long move_break(uintptr_t to) {
	enum { SIZE = 1 << 30, FLAGS = MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE };
	static uintptr_t start, end;
	if (!start) start = end = KERNEL(SYS_mmap, 0, SIZE, PROT_READ | PROT_WRITE, FLAGS, -1, 0);
	if (to < start || to > start + SIZE) return end;
	if (to < end) memset((void *)to, 0, end - to);
	end = to;
	return end;
}

// To the kernel, a loaded program's executable is the host.
static int names_host(const char *path) { return image.path && !strcmp(path, "/proc/self/exe"); }

static long read_link(int dir, const char *path, char *to, size_t size) {
	if (!names_host(path)) return KERNEL(SYS_readlinkat, dir, path, to, size);
	size = strnlen(image.path, size);
	memcpy(to, image.path, size);
	return size;
}

static long open_path(int dir, const char *path, int flags, int mode) {
	if (flags & O_DIRECTORY) examine_directory(path);
	return kernel_result(openat(dir, names_host(path) ? image.path : path, flags, mode));
}

// Waiters are woken instead of being moved to another futex, and then wait for that one themselves.
static long use_futex(const long a[6]) {
	int command = a[1] & FUTEX_CMD_MASK;
	if (command == FUTEX_REQUEUE || command == FUTEX_CMP_REQUEUE) return wake((void *)a[0], ALL);
	return kernel_result(syscall(SYS_futex, a[0], a[1], a[2], a[3], a[4], a[5]));
}

long forward_call(long number, const long a[6]) {
#if defined(__x86_64__)
	if (number == SYS_open) return forward_call(SYS_openat, (long[6]){AT_FDCWD, a[0], a[1], a[2]});
	if (number == SYS_readlink) return forward_call(SYS_readlinkat, (long[6]){AT_FDCWD, a[0], a[1], a[2]});
#endif
	long result;
	switch (number) {
	case SYS_exit_group:
		_exit(a[0]);
	case SYS_sched_yield: // a trap is so slow that a loop of these would hardly let time pass
	case SYS_clock_gettime:
	case SYS_gettimeofday:
		spins(AT_DESCRIPTORS);
		break;
	case SYS_futex:
		return use_futex(a);
	case SYS_clock_nanosleep:
		return -clock_nanosleep(a[0], a[1], (void *)a[2], (void *)a[3]);
	case SYS_sched_getaffinity: // the kernel returns the size of the mask
		return kernel_result(sched_getaffinity(0, a[1], (void *)a[2])) ?: (long)sizeof(long);
#ifdef SERVER
	case SYS_getcwd:
		return getcwd((char *)a[0], a[1]) ? (long)strlen((char *)a[0]) + 1 : -errno;
#endif
	case SYS_brk:
		return move_break(a[0]);
	case SYS_openat:
		return open_resolver_file((char *)a[1], &result) ? result : open_path(a[0], (char *)a[1], a[2], a[3]);
	case SYS_readlinkat:
		return read_link(a[0], (char *)a[1], (char *)a[2], a[3]);
	case SYS_renameat:
		if ((int)a[0] == AT_FDCWD && (int)a[2] == AT_FDCWD) return kernel_result(rename((char *)a[1], (char *)a[3]));
		// fall through
	case SYS_renameat2:
		before_renaming(a[0], (char *)a[1]);
		break;
	case SYS_linkat:
		note_call(number, a);
		break;
	case SYS_unlinkat:
		before_removing(a[0], (char *)a[1]);
		break;
	case SYS_getdents64: // a listing takes several calls
		if (KERNEL(SYS_lseek, a[0], 0, SEEK_CUR) == 0) before_listing(a[0], ".");
		break;
	case SYS_mkdirat:
		if ((int)a[0] == AT_FDCWD) return kernel_result(mkdir((char *)a[1], a[2]));
		break;
	case SYS_faccessat:
	case FACCESSAT2:
		examine_status(a[0], (char *)a[1]);
		break;
	case SYS_socket: // Go listens with Multipath TCP where the kernel has it
		if (a[2] == MULTIPATH_TCP) return -EPROTONOSUPPORT;
		break;
	case SYS_splice: // callers then read and write
		return -EINVAL;
	case SYS_set_robust_list: // the host's C library has registered its own
	case SYS_rseq:
	case SYS_timer_create: // it would count real time
	case PIDFD_OPEN:       // programs do without these, as on an older kernel
	case CLONE3:
	case OPENAT2:
	case EPOLL_PWAIT2:
		return -ENOSYS;
	}
	return call_replacement(number, a);
}
