# shellcheck shell=sh
# Other scripts source this file to measure processor time.

# measure_cpu COMMAND... runs the command, sets cpu_seconds and returns the command's status.
# The figure includes every descendant that its parent has waited for, but no daemon.
measure_cpu() {
	measured_status=0
	{ measured_times=$(run_and_print_times "$@"); } 9>&1 || measured_status=$?
	# The second line has the user and system time of the children, as in "1m2.50s 0m0.25s".
	# shellcheck disable=SC2034 # the caller reads it
	cpu_seconds=$(echo "$measured_times" | tr 'ms,' '  .' |
		LC_ALL=C awk 'NR == 2 { printf "%.1f", 60 * ($1 + $3) + $2 + $4 }')
	return "$measured_status"
}

run_and_print_times() {
	"$@" >&9 9>&- || measured_status=$?
	times
	return "$measured_status"
}
