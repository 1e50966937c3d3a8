#!/bin/sh
# Two consumers of huey have a periodic task under lock_task.
# shellcheck source=/dev/null
. "$(dirname "$0")/../common.sh"
install_python
search --workers 2 --for 70s --once 'backup of \d+:\d+' "$@" -- huey_consumer tasks.huey
