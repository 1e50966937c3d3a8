// Waits until a clock is 10 s further, and says how long that took by each clock.
#define _GNU_SOURCE
#include <linux/futex.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/timerfd.h>
#include <unistd.h>

static long seconds(clockid_t clock) {
	struct timespec t;
	clock_gettime(clock, &t);
	return t.tv_sec;
}

int main(int n, char **args) {
	clockid_t clock = strcmp(args[2], "wall") ? CLOCK_MONOTONIC : CLOCK_REALTIME;
	long began = seconds(CLOCK_MONOTONIC), day = seconds(CLOCK_REALTIME);
	struct timespec until = {seconds(clock) + 10, 0};
	if (!strcmp(args[1], "sleep")) {
		clock_nanosleep(clock, TIMER_ABSTIME, &until, 0);
	} else if (!strcmp(args[1], "condition")) {
		pthread_mutex_t m = PTHREAD_MUTEX_INITIALIZER;
		pthread_condattr_t how;
		pthread_cond_t c;
		pthread_condattr_init(&how);
		pthread_condattr_setclock(&how, clock);
		pthread_cond_init(&c, &how);
		pthread_mutex_lock(&m);
		pthread_cond_timedwait(&c, &m, &until);
	} else if (!strcmp(args[1], "semaphore")) {
		sem_t s;
		sem_init(&s, 0, 0);
		sem_clockwait(&s, clock, &until);
	} else if (!strcmp(args[1], "timer")) {
		int timer = timerfd_create(clock, 0);
		uint64_t rung;
		timerfd_settime(timer, TFD_TIMER_ABSTIME, &(struct itimerspec){.it_value = until}, 0);
		if (read(timer, &rung, sizeof rung) < 0) return 1;
	} else {
		int word = 0;
		syscall(SYS_futex, &word, FUTEX_WAIT_BITSET | (clock == CLOCK_REALTIME ? FUTEX_CLOCK_REALTIME : 0), 0, &until, 0, ~0);
	}
	printf("%ld s, %ld by the day\n", seconds(CLOCK_MONOTONIC) - began, seconds(CLOCK_REALTIME) - day);
}
