// Reads standard input in every way that stdio offers, and echoes what it got.
#define _GNU_SOURCE
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

// A library may have saved stdin before the preload library started, as libstdc++ does.
static FILE *early;
static void save(void) { early = stdin; }
__attribute__((section(".preinit_array"), used)) static void (*run_first)(void) = save;

int main(void) {
	char line[99], *allocated = 0;
	size_t size = 0;
	setvbuf(stdout, 0, _IOLBF, 0);
	printf("descriptor %d\n", fileno(stdin));
	if (fgets(line, sizeof line, stdin)) printf("fgets %s", line);
	if (getline(&allocated, &size, stdin) > 0) printf("getline %s", allocated);
	if (scanf("%9s", line) == 1 && getchar() == '\n') printf("scanf %s\n", line);
	if (fread(line, 1, 2, stdin) == 2) printf("fread %c\n", *line);
	int c = getc(early);
	if (getc_unlocked(stdin) == '\n') printf("getc %c\n", c);
	if (fgets(line, sizeof line, fdopen(dup(0), "r"))) printf("fdopen %s", line);
	if (freopen("/dev/null", "r", stdin) && getchar() == EOF) puts("reopened");
	free(allocated);
}
