package cli

// testFlagGroups are the sections of the help of holdfast test. Each visible flag is in exactly one.
var testFlagGroups = []flagGroup{
	{
		title: "Program",
		introduction: `A job or a worker needs only its command. For a web service, add --request: each copy is then
a replica that listens on $PORT or on a fixed port. The output of a request counts as the
replica's, and the check can call the service too. --procfile, or "programs" in holdfast.yaml,
runs servers, queue workers and a scheduler together. See docs/applications.md.
$HOLDFAST_DIR is an empty directory at the start of each run. $HOLDFAST_WORKER counts from 1.`,
		names: []string{"workers", "request", "setup", "procfile", "for"},
		rare:  []string{"prepare", "scale", "grace", "config", "name"},
	},
	{
		title: "Invariant",
		introduction: `--check, --once or --serial says what must be true after each run. A run that breaks this
invariant shows a bug. If no lock could have prevented it, it shows a design limit, which
fails the test only with --fail-on limit. A pass needs evidence that the workers competed for
what the invariant reads, and that the faults took effect. Otherwise the result is unknown.
Without an invariant, a run fails if it misuses a lock or differs from runs of one worker at a
time. With --serial, data that cannot be compared also prevents a pass. See docs/search.md.`,
		names: []string{"check", "once", "serial", "fail-on", "baseline"},
		rare:  []string{"update-baseline", "serial-ignore", "lock-key", "data-key"},
	},
	{
		title: "Servers",
		introduction: `The programs reach only the simulated Redis and the servers that these flags add. With
--topology, they find Sentinel through $REDIS_SENTINELS and $REDIS_SENTINEL_MASTER, and a
cluster through $REDIS_CLUSTER_NODES. The server of --postgres or --mysql must be installed,
and accepts any user, password and database name. A server that --real names is written to in
every run, one run at a time: name test servers only, and reset them in --setup.
See docs/databases.md and docs/calls.md.`,
		names: []string{"postgres", "mysql", "migrate", "outbound", "real"},
		rare:  []string{"stubs", "mysql-setting", "migrate-input", "redis", "topology", "server", "clone-databases"},
	},
	{
		title: "Search",
		introduction: `A plan describes one run: when the workers start, and which fault strikes where. Without
these flags, the full search runs. For a pull request, use --quick.`,
		names: []string{"quick", "first", "budget"},
		rare:  []string{"faults", "orders", "seed", "plan", "shard"},
	},
	{
		title:        "Output",
		introduction: `The report goes to stdout, and progress to stderr. Each finding also gets an HTML page.`,
		names:        []string{"format", "quiet"},
		rare:         []string{"out", "output", "junit", "summary", "annotations", "code-quality", "run-id", "show-limits"},
	},
}
