#!/bin/sh
result=$(psql -Atc "SELECT (SELECT count(*) FROM failed_jobs),
  (SELECT available FROM stock) + (SELECT count(*) FROM orders WHERE status = 'reserved')")
echo "failed jobs | available + reserved: $result"
test "$result" = '0|10'
