#!/bin/sh
# Two replicas of Directus get a chunk for the same offset of a resumable upload.
# shellcheck source=/dev/null
. "$(dirname "$0")/../common.sh"
install_node
export DB_CLIENT=pg DB_HOST="$PGHOST" DB_PORT="$PGPORT" DB_USER="$PGUSER" DB_PASSWORD=unused DB_DATABASE=directus
export SECRET=only-for-tests ADMIN_EMAIL=admin@example.com ADMIN_PASSWORD=only-for-tests ADMIN_TOKEN=test-token
export HOST=127.0.0.1 PUBLIC_URL=http://localhost SERVE_APP=false LOG_STYLE=raw TUS_ENABLED=true PM2_HOME="$PWD/pm2"
# The bootstrap runs outside holdfast, so the telemetry is sent to a closed port of this machine.
closed=http://127.0.0.1:55472
export TELEMETRY=false PROJECT_OWNER_ENABLED=false TELEMETRY_URL=$closed COMPLIANCE_URL=$closed
# The directus command only asks npm for updates before it runs this file.
cli=node_modules/@directus/api/dist/cli/run.js
mkdir -p uploads extensions
if ! has_database directus; then
	createdb directus
	node $cli bootstrap
fi
export REDIS=redis://localhost:6379 SYNCHRONIZATION_STORE=redis
search --workers 2 --real "postgres://$PGUSER@$PGHOST:$PGPORT/directus" --setup ./setup.sh --request ./patch.sh \
	--once 'status 204' "$@" -- sh -c "STORAGE_LOCAL_ROOT=\$HOLDFAST_DIR/uploads exec node $cli start"
