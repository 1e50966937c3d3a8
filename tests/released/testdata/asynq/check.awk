# The task may be repeated, but not while it still runs. The lines are in the order of their ends.
$1 == "compressed" && $2 < ended { print "two workers ran the task at once"; exit 1 }
$1 == "compressed" { ended = $3 }
