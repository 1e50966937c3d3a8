#!/bin/sh
# The pauses in these logs, their sum and the longest, counted without the program: name, number, ms, ms.
cd "$(dirname "$0")" || exit 1
sum() { awk -v name="$1" '{ n++; s += $1; if ($1 > m) m = $1 } END { printf "%s %d %.3f %.3f\n", name, n, s, m }'; }
grep 'Pause.*ms$' jvm-gc.log | sed 's/.* //; s/ms$//' | sum jvm-gc.log
grep 'Total:' jvm-safepoint.log | sed 's/.*Total: *//; s/ ns.*//' | awk '{ printf "%.6f\n", $1 / 1e6 }' | sum jvm-safepoint.log
grep 'Pause.*ms$' jvm-zgc.log | sed 's/.* //; s/ms$//' | sum jvm-zgc.log
sed 's/.*%: //; s/ ms clock.*//' go.log | awk -F+ '{ print $1; print $3 }' | sum go.log
sed 's/.* MB, //; s/ .*//' node.log | sum node.log
grep HIST hiccup.hlog | cut -d, -f3 | sum hiccup.hlog
