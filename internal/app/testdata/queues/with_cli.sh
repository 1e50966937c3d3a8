#!/bin/sh
# Takes one job from a consumer group. With an argument, it enqueues the jobs.
set -e

if [ $# -gt 0 ]; then
	echo 'XGROUP CREATE jobs workers $ MKSTREAM' | redis-cli
	printf 'XADD jobs * job draw\r\nXADD jobs * job draw\r\n' | redis-cli --pipe
	redis-cli --scan
	exec redis-cli --bigkeys
fi

id=$(redis-cli XREADGROUP GROUP workers "$HOLDFAST_WORKER" COUNT 1 BLOCK 0 STREAMS jobs '>' | sed -n 2p)
[ "$(redis-cli -3 XACK jobs workers "$id")" = 1 ]
echo "drew $(redis-cli INCR number)"
