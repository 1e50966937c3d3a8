// stdio streams on standard input and on connections. The C library fills a stream with an
// internal read that cannot be replaced, and would block in the kernel. These streams are
// therefore custom ones (fopencookie) that call the read of this library.
#include "application.h"
#include <dlfcn.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

// Custom streams have no descriptor of their own; this table gives fileno its answer.
enum { MAX_STREAMS = 256 };
static struct stream {
	FILE *file;
	int fd;
} streams[MAX_STREAMS];

static FILE *original_stdin, *custom_stdin;

static ssize_t stream_read(void *s, char *to, size_t n) { return read(((struct stream *)s)->fd, to, n); }

static ssize_t stream_write(void *s, const char *from, size_t n) {
	ssize_t written = write(((struct stream *)s)->fd, from, n);
	return written < 0 ? 0 : written;
}

static int stream_seek(void *s, off64_t *offset, int whence) {
	return (*offset = lseek64(((struct stream *)s)->fd, *offset, whence)) < 0 ? -1 : 0;
}

static int stream_close(void *cookie) {
	struct stream *s = cookie;
	if (s->file == custom_stdin) custom_stdin = 0;
	s->file = 0;
	return close(s->fd);
}

// stream_of returns the entry of a custom stream, or a free entry for a null pointer.
static struct stream *stream_of(FILE *file) {
	for (struct stream *s = streams; s < streams + MAX_STREAMS; s++)
		if (s->file == file) return s;
	return 0;
}

static FILE *open_stream(int fd, const char *mode) {
	struct stream *s = stream_of(0);
	if (!s) return 0;
	s->fd = fd;
	return s->file = fopencookie(s, mode, (cookie_io_functions_t){stream_read, stream_write, stream_seek, stream_close});
}

void replace_stdin(void) {
	if (!(is_line(0) || is_stream(0)) || !(custom_stdin = open_stream(0, "r"))) return;
	original_stdin = stdin;
	stdin = custom_stdin;
}

FILE *fdopen(int fd, const char *mode) {
	NEXT(fdopen);
	FILE *custom = turns() && strpbrk(mode, "r+") && (is_line(fd) || is_connection(fd) || is_stream(fd)) ? open_stream(fd, mode) : 0;
	return custom ? custom : real(fd, mode);
}

int fileno(FILE *file) {
	NEXT(fileno);
	struct stream *s = stream_of(file);
	return s ? s->fd : real(file);
}

int fileno_unlocked(FILE *file) { return fileno(file); }

// The C library cannot reopen a custom stream, so standard input goes back to the original.
#define FREOPEN(name) \
	FILE *name(const char *path, const char *mode, FILE *file) { \
		NEXT(name); \
		note_stream(path, mode); \
		if (file != custom_stdin) return real(path, mode, file); \
		if (!path) return file; \
		custom_stdin = 0; \
		return real(path, mode, stdin = original_stdin); \
	}
FREOPEN(freopen)
FREOPEN(freopen64)

// libstdc++ may bind std::cin to stdin before this library starts. It reads with these three.
static FILE *current(FILE *file) { return file == original_stdin && custom_stdin ? custom_stdin : file; }

int getc(FILE *file) { return fgetc(current(file)); }

int ungetc(int c, FILE *file) {
	NEXT(ungetc);
	return real(c, current(file));
}

size_t fread(void *to, size_t size, size_t n, FILE *file) {
	NEXT(fread);
	return real(to, size, n, current(file));
}
