# No job begins after River has reported its completion.
$1 == "completed" { completed[$2] = 1 }
$1 == "scanning" && $2 in completed { print "the completed job " $2 " began again"; exit 1 }
