// Waits for a timerfd, and for a socket that has a time-out of its own. It says when each ended.
#include <arpa/inet.h>
#include <errno.h>
#include <stdint.h>
#include <stdio.h>
#include <sys/epoll.h>
#include <sys/timerfd.h>
#include <unistd.h>

int main(void) {
	time_t began = time(0);
	uint64_t times;
	int timer = timerfd_create(CLOCK_MONOTONIC, 0), loop = epoll_create1(0), conn = socket(AF_INET, SOCK_STREAM, 0);
	struct epoll_event event = {EPOLLIN};
	timerfd_settime(timer, 0, &(struct itimerspec){{10}, {20}}, 0);
	epoll_ctl(loop, EPOLL_CTL_ADD, timer, &event);
	epoll_wait(loop, &event, 1, -1);
	printf("rang at %ld\n", time(0) - began);

	struct sockaddr_in to = {AF_INET, htons(1), {inet_addr("127.0.77.1")}};
	connect(conn, (void *)&to, sizeof to);
	if (connect(conn, (void *)&to, sizeof to) && errno == EISCONN) puts("connected");
	setsockopt(conn, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){25}, sizeof(struct timeval));
	if (read(conn, &times, 1) < 0 && errno == EAGAIN) printf("gave up at %ld\n", time(0) - began);
	if (read(timer, &times, sizeof times) > 0) printf("rang %lu times\n", times);
}
