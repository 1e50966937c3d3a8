#!/bin/sh
# No delivery is ordered twice.
test "$(mysql -Ne 'SELECT count(*) - count(DISTINCT due) FROM delivery')" = 0
