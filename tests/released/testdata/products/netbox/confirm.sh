#!/bin/sh
# Shows the finding on real servers in real time: the first commit loses its connection, and NetBox still calls the
# webhook. It needs the libraries of requirements.txt, redis-server, and a new database "netbox" on the test server of
# $PGHOST, $PGPORT and $PGUSER.
set -eu
cd "$(dirname "$0")"
dir=$(mktemp -d)
trap 'jobs -p >"$dir/jobs"; xargs kill <"$dir/jobs"; wait; rm -rf "$dir"' EXIT
cat configuration.py - >"$dir/real.py" <<SETTINGS
DATABASES["default"].update(HOST="$PGHOST", PORT=$PGPORT, USER="$PGUSER")
for server in REDIS.values():
    server.update(HOST="127.0.0.1", PORT=46379)
SETTINGS
export NETBOX_ROOT=. NETBOX_CONFIGURATION=real PYTHONPATH=".:$dir" PGDATABASE=netbox
redis-server --bind 127.0.0.1 --port 46379 --dir "$dir" >/dev/null &
psql -qc 'TABLE extras_webhook' >/dev/null 2>&1 || { netbox migrate && netbox shell -c 'import seed'; }
psql -q <<'SQL'
UPDATE extras_webhook SET payload_url = 'http://127.0.0.1:46380/{{ data.address }}';
CREATE SEQUENCE commits;
CREATE FUNCTION disconnect() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
	IF nextval('commits') = 1 THEN PERFORM pg_terminate_backend(pg_backend_pid()), pg_sleep(1); END IF;
	RETURN NULL;
END $$;
CREATE CONSTRAINT TRIGGER disconnect AFTER INSERT ON ipam_ipaddress INITIALLY DEFERRED
	FOR EACH ROW EXECUTE FUNCTION disconnect();
SQL
python3 -m http.server --bind 127.0.0.1 --directory "$dir" 46380 >"$dir/calls" 2>&1 &
gunicorn --bind 127.0.0.1:46381 --timeout 300 netbox.wsgi >/dev/null 2>&1 &
until curl -s -o /dev/null 127.0.0.1:46381/api/; do sleep 1; done
for request in 1 2; do
	curl -s -o /dev/null -w "request $request: %{http_code}\n" \
		-H @authorization.txt --json '{}' \
		127.0.0.1:46381/api/ipam/prefixes/1/available-ips/
done
netbox rqworker --burst >/dev/null 2>&1
grep -o 'POST /[^ ]*' "$dir/calls"
psql -Atc "SELECT 'stored: ' || address FROM ipam_ipaddress"
