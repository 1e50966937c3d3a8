// Package released guards the track record: the bugs in released software that holdfast finds, and those that it
// misses. The quick test compares the manual's table with [bugs], and the long test shows each bug.
//
// To add a bug or a product, add a row here or in products_test.go, and a driver in testdata. Then run "make docs".
package released

import "github.com/holdfast-io/holdfast/internal/app/causes"

// bug is a row of the track record. To add one, write its driver in testdata/NAME, copy the plan from the Replay
// line of a search, and run make docs.
type bug struct {
	// name is that of the subtest, and of an application's directory in testdata.
	name string
	// software has the version, and what is one sentence in Markdown.
	software, what string
	// report is the URL of an upstream report that is older than the driver, or "" if none was found.
	report string
	// onRealServer is true if the bug also shows on a real redis-server.
	onRealServer bool
	// missed is why holdfast does not report the bug. The test then requires that it does not.
	missed string
	// needsHelp is true if the plan or scenario was written for this bug, and no search has been seen to find it.
	// needsFullSearch is true if a quick search misses it.
	needsHelp, needsFullSearch bool

	// An application has libraries, the arguments of holdfast test, and perhaps a plan that shows the cause.
	libraries
	args  []string
	plan  string
	cause causes.ID
	// needsPostgres is true if the application has its lock in PostgreSQL, and none in Redis.
	needsPostgres bool

	// A lock has a scenario and a lock file, relative to the directory adapters, and the violation that they show.
	scenario, lock, violation string
}

// libraries lists what a driver needs, apart from the contents of its requirements.txt, package.json or pom.xml.
type libraries struct{ pip, npm, goModules, conda string }

const github = "https://github.com/"

const awkCheck = `awk -f check.awk "$HOLDFAST_DIR/output"`

var bugs = []bug{
	{
		name: "rq", software: "RQ 1.14.1", report: github + "rq/rq/pull/1914", onRealServer: true,
		what:      "A scheduler that stops deletes the locks of all its queues, including those of other schedulers",
		libraries: libraries{pip: "rq==1.14.1 redis==4.5.5 click==8.5.1"},
		args:      []string{"--workers", "2", "--for", "20s", "--", "python3", "worker.py"},
		plan:      "0s,2s/20s/w2/sigterm/5s/0s", needsHelp: true, cause: "foreign-release",
	},
	{
		name: "saq", software: "SAQ 0.12.7", report: github + "tobymao/saq/issues/124", onRealServer: true,
		what:      "The sweeper aborts a job that a worker has just taken from the queue",
		libraries: libraries{pip: "saq==0.12.7 redis==4.6.0 croniter==8.0.1 python_dateutil==4.0.0 tzdata==2026.6"},
		args: []string{
			"--workers", "2", "--for", "10s", "--check", "python3 worker.py check", "--", "python3", "worker.py",
		},
		plan: "0s,5.00085s/10s", cause: causes.Race,
	},
	{
		name: "portalocker", software: "portalocker 4.1.0", report: github + "wolph/portalocker/issues/137",
		what:         "A holder whose connection a rival has killed reconnects, and goes on beside the new holder",
		libraries:    libraries{pip: "portalocker==4.1.0 redis==8.0.1"},
		onRealServer: true,
		args:         []string{"--once", `gave out locker \d+`, "--", "python3", "job.py"},
		plan:         "0s,0s,0s/1m8s/w1/pause-before/3.50831s/500ms", cause: causes.Race, needsFullSearch: true,
	},
	{
		name: "limiters", software: "redis-rate-limiters 0.2.0", report: github + "otovo/redis-rate-limiters/pull/7",
		what: "The semaphore's keys get their expiry only at the release, " +
			"so a failed holder's permit never returns",
		libraries: libraries{pip: "redis-rate-limiters==0.2.0 redis==4.6.0 pydantic==1.10.27 typing-extensions==4.16.0"},
		args:      []string{"--workers", "2", "--once", `printed label \d+`, "--", "python3", "job.py"},
		plan:      "0s/1m11s/w1/lose-reply/3/0s/probe/1h2m0s", cause: causes.NeverRecovers,
	},
	{
		name: "powertools", software: "Powertools for AWS Lambda (TypeScript) 2.35.0", onRealServer: true,
		report:    github + "aws-powertools/powertools-lambda-typescript/issues/5714",
		what:      "A slow invocation takes a completed idempotency record for an orphan, and runs the handler again",
		libraries: libraries{npm: "@aws-lambda-powertools/idempotency@2.35.0 @redis/client@6.2.1"},
		args:      []string{"--workers", "2", "--once", `shipped parcel \d+`, "--", "node", "handler.js"},
		plan:      "0s,0s/15m31s/w1/pause-after/2/5m0s", cause: causes.Race,
	},
	{
		name: "bull", software: "Bull 1.0.0", report: github + "OptimalBits/bull/issues/356", onRealServer: true,
		what:      "The check for stalled jobs runs a job again that was completed and removed after it was read",
		libraries: libraries{npm: "bull@1.0.0"},
		args: []string{
			"--workers", "2", "--for", "5s", "--setup", "node worker.js setup", "--once", `refunded order \d+`,
			"--", "node", "worker.js",
		},
		plan: "0s,100ms/5s/w2/pause-after/3/1.5s", needsHelp: true, cause: causes.Race,
	},
	{
		name: "bullmq-close", software: "BullMQ 4.12.7", report: github + "taskforcesh/bullmq/issues/2258",
		what:         "A worker that is closing stops renewing the lock of its job, which then runs twice",
		libraries:    libraries{npm: "bullmq@4.12.7 ioredis@5.11.1"},
		onRealServer: true,
		args: []string{
			"--workers", "2", "--for", "3m", "--setup", "node worker.js setup",
			"--once", `backed up \w+`, "--", "node", "worker.js",
		},
		plan: "0s,1s/3m/w1/sigterm/5s/2m0s", needsHelp: true, cause: "renewal-stops",
	},
	{
		name: "bullmq-dedup", software: "BullMQ 5.49.2", report: github + "taskforcesh/bullmq/pull/3236",
		what:         "Removing an old job deletes the deduplication key of a newer one",
		libraries:    libraries{npm: "bullmq@5.49.2 ioredis@5.11.1"},
		onRealServer: true,
		args:         []string{"--workers", "2", "--check", "node producer.js check", "--", "node", "producer.js"},
		plan:         "0s/5m0s", cause: causes.Race,
	},
	{
		name: "bottleneck", software: "Bottleneck 2.19.5", report: github + "SGrondin/bottleneck/issues/118",
		what:         "A limiter loads its scripts only once, so all its calls fail after Redis has restarted",
		libraries:    libraries{npm: "bottleneck@2.19.5 redis@2.8.0"},
		onRealServer: true,
		args:         []string{"--workers", "2", "--once", `sent invoice \S+`, "--", "node", "job.js"},
		plan:         "0s/57s/w1/restart/8/0s", cause: "script-not-reloaded",
	},
	{
		name: "pgqueuer", software: "PgQueuer 0.26.0", report: github + "janbjorge/pgqueuer/issues/536",
		what: "A scheduler picks a due task without renewing its heartbeat, so a rival takes the task for abandoned",
		libraries: libraries{pip: "annotated-doc==0.0.7 annotated-types==0.8.0 anyio==4.16.0 " +
			"async-timeout==5.0.1 asyncpg==0.32.0 " +
			"croniter==8.0.1 idna==3.22 markdown-it-py==4.4.0 mdurl==0.1.2 pgqueuer==0.26.0 " +
			"pydantic-core==2.50.5 pydantic-settings==2.16.4 pydantic==2.14.4 pygments==2.21.1 " +
			"python-dateutil==4.0.0 python-dotenv==1.2.5 rich==15.0.0 shellingham==1.5.4 tabulate==0.10.0 " +
			"typer==0.30.1 typing-extensions==4.16.0 typing-inspection==0.4.5 tzdata==2026.6 uvloop==0.24.0"},
		args: []string{
			"--workers", "2", "--for", "65s", "--migrate", "python3 scheduler.py setup", "--once", "sent the digest",
			"--", "python3", "scheduler.py",
		},
		plan: "0s,0s/1m5s", cause: "lock-overwritten", needsPostgres: true,
	},
	{
		name: "river", software: "River 0.47.0", report: github + "riverqueue/river/issues/1302",
		what: "The rescuer revives a job that was completed after the rescuer had read it",
		libraries: libraries{
			goModules: "github.com/riverqueue/river@v0.47.0 github.com/riverqueue/river/riverdriver/riverpgxv5@v0.47.0",
		},
		args:  []string{"--migrate", "driver migrate", "--check", awkCheck, "--", "driver"},
		cause: causes.Race, needsPostgres: true,
	},
	{
		name: "asynq", software: "asynq 0.24.1", report: github + "hibiken/asynq/issues/717",
		what:      "A late recoverer queues a task again that another worker is running",
		libraries: libraries{goModules: "github.com/hibiken/asynq@v0.24.1"},
		args:      []string{"--setup", "driver setup", "--check", awkCheck, "--", "driver"},
		cause:     "foreign-release", onRealServer: true,
	},
	{
		name: "django-q", software: "Django Q 1.0.2", report: github + "Koed00/django-q/issues/231",
		what: "Two clusters both fire one schedule",
		libraries: libraries{pip: "django-q==1.0.2 Django==3.2.25 psycopg2-binary==2.9.10 django-picklefield==3.1 " +
			"arrow==0.17.0 blessed==1.20.0 setuptools==80.9.0 " +
			"asgiref==3.14.0 python_dateutil==4.0.0 pytz==2026.6 six==1.17.0 sqlparse==0.6.1 " +
			"tzdata==2026.6 wcwidth==0.9.6"},
		args: []string{
			"--migrate", "DJANGO_SETTINGS_MODULE=shop python3 migrate.py", "--once", "closed the books",
			"--", "python3", "-m", "django", "qcluster", "--settings", "shop",
		},
		cause: causes.Race, needsPostgres: true,
	},
	{
		name: "knex", software: "Knex 0.21.12", report: github + "knex/knex/issues/4495",
		what:      "The pending migrations are read before the lock, so one without a transaction runs twice",
		libraries: libraries{npm: "knex@0.21.12 pg@8.11.5"},
		args: []string{
			"--migrate", "node start.js first", "--check", `test "$(psql -Atc 'TABLE parcels')" -le 2000`,
			"--", "node", "start.js",
		},
		cause: causes.Race, needsPostgres: true,
	},
	{
		name: "shedlock-jdbc", software: "ShedLock 6.10.0", report: github + "lukas-krecan/ShedLock/issues/1986",
		what:  "A late release frees the next holder's row",
		args:  []string{"--migrate", "psql -f schema.sql", "--once", `drew ticket \d+`, "--", "java", "Tickets"},
		cause: "foreign-release", needsPostgres: true,
	},
	{
		name: "arq", software: "arq 0.19.1", report: github + "python-arq/arq/issues/196",
		what:      "A cron job that has finished is queued again by a worker that polls a moment later",
		libraries: libraries{conda: "python=3.9 pip"},
		args:      []string{"--for", "30s", "--once", `rotated the keys in \S+`, "--", "arq", "worker.Settings"},
		cause:     "rerun-after-release", onRealServer: true,
	},
	{
		name: "node-redlock", software: "node-redlock 5.0.0-beta.2", onRealServer: true,
		report:   github + "mike-marcacci/node-redlock/issues/296",
		what:     "After many retries, `acquire` returns a lock whose `expiration` has passed",
		scenario: "findings/long-wait.yaml", lock: "node/node-redlock-5.yaml", violation: "validity: over-at-grant",
	},
	{
		name: "redlock-py", software: "redlock-py 1.0.8", report: github + "SPSCommerce/redlock-py/pull/27",
		what:     "With one of five nodes down, `lock` raises an error although it has a quorum",
		scenario: "findings/one-node-down.yaml", lock: "python/redlock-py.yaml", violation: "liveness: no-grant",
		onRealServer: true, needsFullSearch: true,
	},
	{
		name: "redis-py", software: "redis-py 8.2.1", report: github + "aio-libs-abandoned/aioredis-py/issues/1040",
		what:     "Tasks that share an asyncio `Lock` share its token, so a late release frees another task's lock",
		scenario: "findings/task-outlives-lease.yaml", lock: "python/redis-py-shared.yaml",
		violation: "exclusion: broken", onRealServer: true,
	},
	{
		name: "python-redis-lock", software: "python-redis-lock 4.0.1", onRealServer: true,
		what:     "A waiter whose `timeout` exceeds `expire` sleeps on after a dead holder's key has expired",
		scenario: "holder-dies", lock: "python/python-redis-lock.yaml", violation: "liveness: no-grant",
	},
	{
		name: "shedlock", software: "ShedLock 7.10.1", report: github + "lukas-krecan/ShedLock/pull/2584",
		what:     "The default release is a plain `DEL`. Resent after a lost reply, it deletes the next holder's key",
		scenario: "findings/delete-sent-twice.yaml", lock: "java/shedlock.yaml", violation: "exclusion: broken",
		onRealServer: true,
	},
	{
		name: "limiters-capacity", software: "redis-rate-limiters 0.3.0",
		report:    github + "otovo/redis-rate-limiters/pull/7",
		what:      "A semaphore with several permits lacks a killed holder's permit for as long as it stays in use",
		libraries: libraries{pip: "redis-rate-limiters==0.3.0 redis==4.6.0 pydantic==1.10.27 typing-extensions==4.16.0"},
		args:      []string{"--once", `printed label \d+`, "--", "python3", "job.py"},
		cause:     "kept-out",
	},
}
