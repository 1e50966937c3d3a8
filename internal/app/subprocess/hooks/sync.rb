# A crash must not lose what the program has printed.
$stdout.sync = true
