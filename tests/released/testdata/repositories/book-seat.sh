#!/bin/sh
# One customer holds the seat and then reserves it. Each step is a job, whose result the customer polls for.

run_job() {
	body="{\"id\":\"s1\",\"UUID\":\"user$HOLDFAST_WORKER\"}"
	response=$(curl -s "localhost:$PORT/seats/$1" -H content-type:application/json -d "$body")
	job=$(echo "$response" | sed -n 's/.*"jobId":"\([^"]*\)".*/\1/p')
	if [ -z "$job" ]; then
		echo "$1 refused"
		return 1
	fi
	for seconds in 5 10 20 40 80; do
		sleep $seconds
		result=$(curl -fs "localhost:$PORT/seats/job/$job/status") && break
	done
	case $result in
	*'"success":true'*) echo "$1 succeeded" ;;
	*)
		echo "$1 failed"
		return 1
		;;
	esac
}

run_job hold && run_job reserve
exit 0
