#!/bin/sh
# Tests one of the repositories in README.md. The working directory is its checkout.
# The commands are in single quotes, because each run sets their variables.
# shellcheck disable=SC2016
set -eu
drivers=$(cd "$(dirname "$0")" && pwd)
name=${1:?name a repository: tickets, seats or events}
shift
serve='uvicorn app.main:app --port $PORT --log-config '"$drivers/logging.json"
json='curl -s -H content-type:application/json'

case $name in
tickets)
	export POSTGRES_USER=app POSTGRES_PASSWORD=tickets-pw POSTGRES_DB=tickets POSTGRES_HOST=localhost POSTGRES_PORT=5432
	ticket=bf2af413-dd2f-4dd2-a0e1-13def2abe020
	expire="UPDATE tickets SET status='reserved', user_id=99, expires_at='2025-12-31' WHERE id='$ticket'"
	body='"{\"user_id\":$HOLDFAST_WORKER,\"ticket_id\":\"'$ticket'\"}"'
	exec holdfast test --quick --serial --migrate 'alembic upgrade head' --setup "psql -c \"$expire\"" \
		--request "$json -X PATCH localhost:\$PORT/tickets/reserve -d $body" "$@" -- sh -c "$serve"
	;;
seats)
	printf 'web: node dist/src/index.js\nworker: node dist/src/worker.js\n' >Procfile
	setup='redis-cli config set notify-keyspace-events Ex; redis-cli hset event:e1 id e1 name Gig totalSeats 10'
	setup="$setup; redis-cli hset seat:s1 id s1 eventId e1 UUID '' status Available; redis-cli sadd event:e1:seats s1"
	exec holdfast test --quick --once 'reserve succeeded' --procfile Procfile --setup "$setup" \
		--request "$drivers/book-seat.sh" "$@"
	;;
events)
	export PYTHONPATH="$PWD"
	# The program opens its database in the working directory.
	exec holdfast test --quick --serial \
		--prepare "$json -f"' localhost:$PORT/event -d "{\"title\":\"Gig\",\"capacity\":1}"' \
		--request "$json"' localhost:$PORT/book -d "{\"event_id\":1,\"user_id\":$HOLDFAST_WORKER}"' \
		"$@" -- sh -c 'cd $HOLDFAST_DIR && exec '"$serve"
	;;
*)
	echo "there is no repository $name" >&2
	exit 2
	;;
esac
