package cli

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"
	"strings"

	"github.com/spf13/cobra"

	"github.com/holdfast-io/holdfast/adapter"
	"github.com/holdfast-io/holdfast/internal/app"
	"github.com/holdfast-io/holdfast/internal/app/copies"
	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/finding"
	"github.com/holdfast-io/holdfast/internal/app/runner"
	"github.com/holdfast-io/holdfast/internal/app/search"
	"github.com/holdfast-io/holdfast/internal/app/subprocess"
	"github.com/holdfast-io/holdfast/internal/files/outfile"
	"github.com/holdfast-io/holdfast/internal/frontend/appsearch"
	"github.com/holdfast-io/holdfast/internal/pipeline/engine"
	"github.com/holdfast-io/holdfast/internal/pipeline/judge"
	"github.com/holdfast-io/holdfast/internal/system/child"
	"github.com/holdfast-io/holdfast/reports"
)

func newTest(io streams) *cobra.Command {
	var f testFlags
	cmd := &cobra.Command{
		Use:   testVerb + " [flags] -- COMMAND [ARGUMENT...]",
		Short: "Test an application that uses a lock",
		Long: `Runs several copies of an unmodified Python, node, Java or Go program in virtual time,
against a simulated Redis at $REDIS_URL or localhost:6379. Each run injects one fault at
one request: a pause, a lost message or connection, a slow call, a crash, SIGTERM, an outage
or a failover. Further runs try the orders of requests, and faults in recovery code.

Your invariant judges each run: the exit code of --check, text matching --once that is
printed twice, or with --serial, the results of one worker at a time. A broken invariant is
a bug, unless no lock could have prevented it. That is a design limit, and fails the test
only with --fail-on limit. A pass needs evidence: a holder finished its work, the workers
changed what the invariant reads and competed for it, and the faults took effect. Otherwise
the result is unknown. Without an invariant, only the locking is judged, and what --serial
would find is a suspicion, which fails nothing. See docs/how-to/serial.md.

With --outbound, holdfast answers HTTP, HTTPS and SMTP to any host, as --stubs says. The
calls get faults, and the invariant sees them. See docs/how-to/outbound.md.

With --request, each copy is a replica of a server. Once it listens, on $PORT or on a fixed
port, the command runs against it with $PORT set. Its output counts as the worker's.
--prepare runs before the requests, to log in or to load data. The check has $PORT too.

--procfile, or "programs" in holdfast.yaml, runs several programs together in place of one
command: servers, queue workers, jobs and a scheduler. Each gets faults, and is restarted
after a crash. See docs/how-to/several-programs.md.

--redis simulates a further server at an address that the program uses: a cache, a broker,
or a node of Redlock. The servers then also go down, one at a time.

With --topology sentinel or cluster, real servers run in virtual time and elect a new
primary themselves. Programs find them through $REDIS_SENTINELS and $REDIS_SENTINEL_MASTER,
or $REDIS_CLUSTER_NODES. --server also runs commands that the simulated Redis lacks.

With --postgres or --migrate, holdfast starts the installed PostgreSQL with a virtual clock.
Programs find it at $DATABASE_URL and at port 5432 of any host, with any user, password and
database name. --migrate runs once, and each run starts from a copy of its result. Later
searches reuse that result until an input of the migration changes.

The programs reach no other server, unless --real names it. Such a server is written to in
every run: name test servers only, and reset them in --setup. Runs are then sequential,
unless --clone-databases gives each core a copy of a PostgreSQL database.
$HOLDFAST_DIR is a directory that is empty at the start of each run, and $HOLDFAST_WORKER
counts from 1.
It needs Linux. See docs/how-to/applications.md.

Exit codes: 0 passed, 10 finding, 11 unknown, 12 error, 64 usage error.`,
		Example: `  holdfast test --setup 'python3 seed.py' --check 'python3 check.py' -- python3 worker.py
  holdfast test -- python3 worker.py
  holdfast test --once 'sent report \d+' --for 2m -- node scheduler.js
  holdfast test --migrate 'python3 manage.py migrate' --check ./check.sh -- python3 worker.py
  holdfast test --real "$DATABASE_URL" --setup ./reset.sh --check 'pytest check.py' -- java -jar app.jar
  holdfast test --request 'curl -s -X POST localhost:$PORT/seats/7' --once 'booked seat \d+' -- npm start
  holdfast test --outbound --serial --request 'curl -s -X POST localhost:$PORT/orders/7/pay' -- npm start
  holdfast test --procfile Procfile --scale worker=3 --request ./pay.sh --once 'sent receipt \d+'
  holdfast test --redis r1:6379 --redis r2:6379 --redis r3:6379 --check ./check.sh -- node redlock.js
  holdfast test --topology sentinel --check 'python3 check.py' -- python3 worker.py
  holdfast test --config holdfast.yaml --junit holdfast.xml`,
		RunE: func(cmd *cobra.Command, args []string) error {
			f.Command = args
			if err := f.validate(cmd); err != nil {
				return err
			}
			return runTest(cmd.Context(), io, &f)
		},
	}
	f.add(cmd)
	return cmd
}

func runTest(ctx context.Context, io streams, f *testFlags) (err error) {
	s, err := f.search()
	if err != nil {
		return err
	}
	if err := f.runner.prepareSearch(io, &s); err != nil {
		return err
	}
	baseline, err := f.readBaseline()
	if err != nil {
		return err
	}
	if err := errors.Join(ensureOutputDir("--out", f.out), f.outputs.writable()); err != nil {
		return err
	}
	if f.update {
		if err := writable("--baseline", f.Baseline); err != nil {
			return err
		}
	}
	if baseline != nil {
		s.Name = f.nameIn(baseline)
	}
	appsearch.UseBaseline(&s, baseline, f.update)
	result, err := searchApplication(ctx, io, f, s)
	if result == nil {
		return err
	}
	result.Baseline, result.RunID, result.Interrupted = baseline, f.outputs.runID, ctx.Err() != nil
	result.Suite.Fingerprint = fmt.Sprintf("%x", sha256.Sum256([]byte(f.replay(s.Only))))
	result.Settle()
	if f.update && !result.Interrupted {
		err = errors.Join(err, updateBaseline(io, f.Baseline, result))
	}
	if err != nil {
		fmt.Fprintln(io.err, "holdfast:", errorWithHint(err))
		(*judge.Report)(result).AddFailure()
	}
	return f.runner.publish(io, f.outputs, result)
}

// searchApplication returns the report of a search, or nil if it could not start.
func searchApplication(ctx context.Context, io streams, f *testFlags, s search.Search) (_ *reports.Gate, err error) {
	scratch, err := child.TempDir(os.TempDir())
	if err != nil {
		return nil, fmt.Errorf("create a scratch directory: %w. Set TMPDIR to a directory that you can write to", err)
	}
	defer func() { err = errors.Join(err, outfile.RemoveAll(scratch)) }()
	program := subprocess.NewOptions(f.Options)
	program.Scratch, program.IsRelease, program.Remarks = scratch, f.isRelease, f.remarks
	execution := app.Execution{
		Engine: engine.Engine{Subject: app.Subject{}, Command: testWorker, Workers: &engine.Workers{}},
		Copies: copies.Config{
			Disabled: strings.EqualFold(os.Getenv(adapter.CopiesVariable), "off"),
			Exact:    strings.EqualFold(os.Getenv(copies.FastForwardVariable), "off"),
			Cloned:   s.CloneDatabases && s.Only == nil,
		},
	}
	if execution.Copies.Cloned {
		drop, failed := program.CloneDatabases(ctx, runtime.GOMAXPROCS(0))
		if failed != nil {
			return nil, fmt.Errorf("%w. Correct that, or run without --clone-databases", failed)
		}
		defer func() { err = errors.Join(err, drop()) }()
	}
	if s.Postgres {
		migration := &progress{w: io.err, what: "running the migration"}
		migration.style, migration.color = progressStyleFor(io.err, f.quiet || s.Migrate == "")
		migration.start()
		setting := runner.Setting{Context: ctx, Deployment: s.Deployment, Locks: facts.NewWatcher(&facts.Profile{})}
		remove, failed := program.CreateDatabase(setting, func(notice string) {
			if !f.quiet {
				migration.above("holdfast: " + notice)
			}
		})
		migration.end()
		if failed != nil {
			return nil, failed
		}
		defer func() { err = errors.Join(err, remove()) }()
	}
	if execution.BuildOptions, err = json.Marshal(program); err != nil {
		return nil, err
	}
	defer execution.Engine.Workers.Close()
	bar := &progress{w: io.err, what: "running " + s.Name + " without faults", thing: "finding", things: "findings", openEnded: true}
	bar.style, bar.color = progressStyleFor(io.err, f.quiet)
	bar.start()
	s.Planned, s.Ran = bar.planned, bar.step
	s.Found = func(found *finding.Finding) {
		if v := found.Violation(); !f.quiet {
			bar.addFinding(foundLine(s.Name, v.Severity, v.Title, v))
		}
	}
	if !f.quiet {
		execution.Copies.Slow = func(reason string) { bar.above("holdfast: " + reason) }
		announceCalmRuns(&s, bar)
	}
	s.SavePage = func(page *finding.Page) string {
		path, failed := f.storePage(s.Name, page)
		err = errors.Join(err, failed)
		return path
	}
	findings, cases := appsearch.Test(ctx, s, execution, func(explanation string) {
		if !f.quiet {
			bar.above("holdfast: " + explanation)
		}
	})
	bar.end()
	for _, found := range findings {
		err = errors.Join(err, f.storeFinding(found))
	}
	return new(reports.Gate(s.Report(cases))), err
}

// announceCalmRuns shows what the runs without faults have done, as they finish.
func announceCalmRuns(s *search.Search, bar *progress) {
	show := func(line string) { bar.above(reports.Inert(reports.Printable(line))) }
	s.FirstRun = func(overview []string) {
		show("holdfast: the first run of " + s.Name + ", without faults:")
		for _, line := range overview {
			show("  " + line)
		}
	}
	s.Broken = func(message string) { show("holdfast: confirming a failure without any fault: " + message) }
}

// testWorkerVerb is the hidden command of the processes that execute an application's runs.
const testWorkerVerb = "test-worker"

func testWorker() *exec.Cmd { return selfCommand(testWorkerVerb) }

func newTestWorker(std streams) *cobra.Command {
	return workerProcess(testWorkerVerb, std, func(ctx context.Context, in io.Reader, out io.Writer) error {
		var builder subprocess.Builder
		if std.deps.servers != nil && std.deps.servers.LockMonitor != nil {
			builder.Monitor = std.deps.servers.LockMonitor()
		}
		defer builder.Close()
		return engine.Serve(ctx, app.Subject{Build: builder.Build}, in, out)
	})
}
