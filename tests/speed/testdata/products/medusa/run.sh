#!/bin/sh
# Two replicas of Medusa are asked to create the payment collection of one cart.
# shellcheck source=/dev/null
. "$(dirname "$0")/../common.sh"
install_node --legacy-peer-deps
export NODE_ENV=production MEDUSA_DISABLE_TELEMETRY=true XDG_CONFIG_HOME="$PWD/config" HOST=127.0.0.1
export DATABASE_URL="postgres://$PGUSER@$PGHOST:$PGPORT/medusa"
unset REDIS_URL
if ! has_database medusa; then
	createdb medusa
	node_modules/.bin/medusa db:migrate --execute-all-links
	node_modules/.bin/medusa exec ./seed.js
fi
search --workers 2 --real "$DATABASE_URL" --setup ./setup.sh --request ./request.sh --check ./check.sh "$@" \
	-- node_modules/.bin/medusa start
