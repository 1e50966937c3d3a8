// Randomness, as the seed has it.
#include "application.h"
#include <dlfcn.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/random.h>

static uint64_t state;

void reseed(int64_t seed) { state = seed; }

void seeded(void *buffer, unsigned long size) { // splitmix64
	for (unsigned char *b = buffer; size--; b++) {
		uint64_t z = state += UINT64_C(0x9e3779b97f4a7c15);
		z = (z ^ z >> 30) * UINT64_C(0xbf58476d1ce4e5b9);
		z = (z ^ z >> 27) * UINT64_C(0x94d049bb133111eb);
		*b = z ^ z >> 31;
	}
}

ssize_t getrandom(void *buffer, size_t size, unsigned flags) {
	if (!virtual()) return told(KERNEL(SYS_getrandom, buffer, size, flags));
	seeded(buffer, size);
	return size;
}

int getentropy(void *buffer, size_t size) { return getrandom(buffer, size, 0) < 0 ? -1 : 0; }

static unsigned char devices[4096];

int is_random(int fd) { return virtual() && (unsigned)fd < sizeof devices && devices[fd]; }

void forget_random(int fd) {
	if (is_random(fd)) devices[fd] = 0;
}

// The C library closes the descriptor of a stream past close.
int fclose(FILE *f) {
	static int (*real)(FILE *);
	if (!real) real = dlsym(RTLD_NEXT, "fclose");
	int error = errno;
	forget_random(fileno(f));
	errno = error;
	return real(f);
}

// To read the stand-in has no end; streams, which the C library reads by itself, find a file of
// seeded bytes.
int random_device(const char *path) {
	if (!virtual() || (strcmp(path, "/dev/urandom") && strcmp(path, "/dev/random"))) return -1;
	static char bytes[1 << 16];
	seeded(bytes, sizeof bytes);
	int fd = memfd_create("random", MFD_CLOEXEC);
	KERNEL(SYS_pwrite64, fd, bytes, sizeof bytes, 0);
	if ((unsigned)fd < sizeof devices) devices[fd] = 1;
	return fd;
}

static int opened(int dir, const char *path, int flags, int mode) {
	int fd = random_device(path);
	return fd >= 0 ? fd : told(open_file(dir, path, flags, mode));
}

#define OPEN(name) \
	int name(const char *path, int flags, ...) { \
		va_list l; \
		va_start(l, flags); \
		int mode = va_arg(l, int); \
		va_end(l); \
		return opened(AT_FDCWD, path, flags, mode); \
	}
#define OPENAT(name) \
	int name(int dir, const char *path, int flags, ...) { \
		va_list l; \
		va_start(l, flags); \
		int mode = va_arg(l, int); \
		va_end(l); \
		return opened(dir, path, flags, mode); \
	}
OPEN(open)
OPEN(open64)
OPENAT(openat)
OPENAT(openat64)
