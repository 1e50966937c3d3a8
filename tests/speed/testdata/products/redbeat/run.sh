#!/bin/sh
# Three schedulers of Celery compete for RedBeat's lock, whose default lease is 25 minutes.
# shellcheck source=/dev/null
. "$(dirname "$0")/../common.sh"
install_python
search --once 'Sending due task hourly' "$@" -- celery -A reports beat -S redbeat.RedBeatScheduler -l info
