// Bundles of certificate authorities. A library that brings its own ignores SSL_CERT_FILE, so whoever reads a bundle
// gets a file that also has holdfast's authority. No bundle is changed.
#include "application.h"
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

// Package tlsproxy writes these into $HOLDFAST_PRIVATE.
#define PEM_FILE "trust/authority.pem"
#define KEY_STORE_FILE "authority.jks"

static int is_letter(char c) { return (c | 0x20) >= 'a' && (c | 0x20) <= 'z'; }

static int has_word(const char *name, const char *word) {
	for (const char *at = name; (at = strcasestr(at, word)); at++)
		if ((at == name || !is_letter(at[-1])) && !is_letter(at[strlen(word)])) return 1;
	return 0;
}

static int is_public_bundle(const char *name) {
	static const char *const names[] = {
		"cacert.pem", "cacerts.txt", "ca-certificates.crt", "ca-bundle.crt", "tls-ca-bundle.pem",
	};
	for (size_t i = 0; i < sizeof names / sizeof *names; i++)
		if (!strcmp(name, names[i])) return 1;
	return 0;
}

// A database's provider names its bundle like ca.pem, root.crt or global-bundle.pem.
static int is_private_bundle(const char *name) {
	const char *suffix = strrchr(name, '.') ?: "";
	if (strcmp(suffix, ".pem") && strcmp(suffix, ".crt")) return 0;
	int names_authority = has_word(name, "ca") || strcasestr(name, "root") || strcasestr(name, "bundle");
	return names_authority && !strcasestr(name, "key");
}

// A name such as client-bundle.pem may also mean a client's own chain, whose first certificate must fit its key. So the
// authority comes second, unless a program may take just one authority from the file.
static int keeps_first(const char *name, enum bundle_reader reader) {
	if (is_public_bundle(name)) return 0;
	int may_be_single = has_word(name, "ca") || strcasestr(name, "root");
	return reader == TLS_LIBRARY || !may_be_single || strcasestr(name, "client");
}

static void append_file(int to, int dir, const char *path, long offset) {
	char buffer[4096];
	int from = KERNEL(SYS_openat, dir, path, O_RDONLY);
	for (long n; (n = KERNEL(SYS_pread64, from, buffer, sizeof buffer, offset)) > 0; offset += n)
		KERNEL(SYS_write, to, buffer, n);
	KERNEL(SYS_close, from);
}

// append_first copies a file up to the end of its first certificate, and returns that offset, or else 0.
static long append_first(int to, int dir, const char *path) {
	static const char last_line[] = "-----END CERTIFICATE-----";
	static char start[32 << 10];
	int from = KERNEL(SYS_openat, dir, path, O_RDONLY);
	long n = KERNEL(SYS_read, from, start, sizeof start);
	KERNEL(SYS_close, from);
	const char *end = n > 0 ? memmem(start, n, last_line, strlen(last_line)) : NULL;
	if (!end) return 0;
	long length = end - start + strlen(last_line);
	KERNEL(SYS_write, to, start, length);
	KERNEL(SYS_write, to, "\n", 1);
	return length;
}

// merge names a copy of a bundle that has the authority first or second, and reports whether there is one. It is not
// appended, because some programs look at the end for a certificate that they would otherwise append.
static int merge(int dir, const char *path, const char *private, int is_second, char merged[PATH_MAX]) {
	struct stat s;
	if (KERNEL(SYS_newfstatat, dir, path, &s) || !S_ISREG(s.st_mode)) return 0;
	char authority[PATH_MAX];
	snprintf(authority, PATH_MAX, "%s/" PEM_FILE, private);
	snprintf(merged, PATH_MAX, "%s/bundle-%lx-%lx-%lx-%d", private, s.st_ino, s.st_size, s.st_mtime, is_second);
	int fd = KERNEL(SYS_openat, AT_FDCWD, merged, O_WRONLY | O_CREAT | O_EXCL, 0600);
	if (fd < 0) return fd == -EEXIST;
	long offset = is_second ? append_first(fd, dir, path) : 0;
	append_file(fd, AT_FDCWD, authority, 0);
	append_file(fd, dir, path, offset);
	KERNEL(SYS_close, fd);
	return 1;
}

const char *trusted_path(int dir, const char *path, enum bundle_reader reader) {
	static char replacement[PATH_MAX];
	if (!path || !controlled()) return path;
	const char *slash = strrchr(path, '/'), *name = slash ? slash + 1 : path;
	int is_key_store = !strcmp(name, "cacerts"), is_public = is_public_bundle(name);
	if (!is_key_store && !is_public && !is_private_bundle(name)) return path;
	const char *private = getenv("HOLDFAST_PRIVATE");
	if (!private || is_shared(path)) return path;
	// OpenSSL takes longer to parse the public authorities than a whole run does, and no public server is in reach.
	if (is_key_store || (is_public && reader == TLS_LIBRARY)) {
		snprintf(replacement, PATH_MAX, "%s/%s", private, is_key_store ? KEY_STORE_FILE : PEM_FILE);
		return replacement;
	}
	return merge(dir, path, private, keeps_first(name, reader), replacement) ? replacement : path;
}
