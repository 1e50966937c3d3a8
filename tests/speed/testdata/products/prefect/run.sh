#!/bin/sh
# Two runs of a Prefect flow share a cached task. They report to a real Prefect server.
# shellcheck source=/dev/null
. "$(dirname "$0")/../common.sh"
install_python
port=55477
export PREFECT_HOME="$PWD/home" PREFECT_API_URL=http://127.0.0.1:$port/api PREFECT_RESULTS_PERSIST_BY_DEFAULT=true
export DO_NOT_TRACK=1 PREFECT_SERVER_ANALYTICS_ENABLED=false PREFECT_CLOUD_ENABLE_ORCHESTRATION_TELEMETRY=false
PREFECT_SERVER_UI_ENABLED=false prefect server start --host 127.0.0.1 --port $port --no-services >server.log 2>&1 &
server=$!
trap 'kill $server' EXIT
until grep -q 'API reference' server.log && curl -sf -o /dev/null "$PREFECT_API_URL/health"; do
	kill -0 $server
	sleep 1
done
search --workers 2 --real http://127.0.0.1:$port --setup ./setup.sh --once 'charged invoice \d+' "$@" \
	-- sh -c "PREFECT_LOCAL_STORAGE_PATH=\$HOLDFAST_DIR/results exec python flow.py"
