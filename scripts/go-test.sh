#!/bin/sh
# Runs "go test", and then prints the CPU seconds of each package whose tests ran.
# Usage: go-test.sh [GO TEST ARGUMENT...]
set -eu
scripts=$(cd "$(dirname "$0")" && pwd)
# shellcheck disable=SC1091 # it is checked by itself
. "$scripts/cpu.sh"
cpu_seconds=0 status=0

# go test calls this script with --exec to run each test binary, in the directory of its package.
if [ "${1:-}" = --exec ]; then
	binary=$2
	shift 2
	# go test caches a result only if it finds the log of the test's inputs beside the binary, and
	# with -exec it does not request that log. -count turns the cache off.
	case " $* " in
	*" -test.count="*) ;;
	*) set -- "-test.testlogfile=${binary%/*}/testlog.txt" "$@" ;;
	esac
	measure_cpu "$binary" "$@" || status=$?
	echo "$cpu_seconds .$(pwd -P | cut -c "$((${#GO_TEST_ROOT} + 1))-")" >>"$GO_TEST_CPU_LOG"
	exit "$status"
fi

GO_TEST_ROOT=$(pwd -P)
GO_TEST_CPU_LOG=$(mktemp)
export GO_TEST_ROOT GO_TEST_CPU_LOG
trap 'rm -f "$GO_TEST_CPU_LOG"' EXIT
measure_cpu "${GO:-go}" test -exec "'$scripts/go-test.sh' --exec" "$@" || status=$?

export LC_ALL=C
sort -rn "$GO_TEST_CPU_LOG" | awk -v total="$cpu_seconds" '
	function row(seconds, what) { printf "cpu %7.1f s  %s\n", seconds, what }
	{ tests += $1 }
	$1 >= 0.5 { row($1, $2); next }
	{ small += $1; count++ }
	END {
		if (count) row(small, "packages below 0.5 s: " count)
		row(total > tests ? total - tests : 0, "compiling and linking")
		row(total, "total")
	}'
exit "$status"
