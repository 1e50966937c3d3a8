test:
  procfile: Procfile
  migrate: psql -v ON_ERROR_STOP=1 -f schema.sql
  request: curl -s -X POST localhost:$PORT/orders/mug
  check: sh check.sh
