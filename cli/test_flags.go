package cli

import (
	"cmp"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/holdfast-io/holdfast/adapter"
	"github.com/holdfast-io/holdfast/campaign/gate"
	"github.com/holdfast-io/holdfast/campaign/runs"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/cluster"
	"github.com/holdfast-io/holdfast/internal/app"
	"github.com/holdfast-io/holdfast/internal/app/backend"
	"github.com/holdfast-io/holdfast/internal/app/subprocess"
	"github.com/holdfast-io/holdfast/internal/app/wire"
	"github.com/holdfast-io/holdfast/internal/files/infile"
	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/store"
)

const (
	testVerb = "test"
	tryTest  = "holdfast test --help"
	maxFor   = 24 * time.Hour
)

// testFlags are the flags of holdfast test.
type testFlags struct {
	subprocess.Options
	failOn                string
	config, name          string
	topology, server      string
	lockKeys              []string
	redisAddresses        []string
	workers               int
	orders, faults        int
	stop, budget, grace   time.Duration
	seed                  uint64
	fenced, first, clone  bool
	plan, shard, baseline string
	update, quiet         bool
	out                   string
	outputs               gateOutputs
	runner                runnerFlags
}

func (f *testFlags) add(cmd *cobra.Command) {
	fl := cmd.Flags()
	fl.SetInterspersed(false)
	fl.IntVar(&f.workers, "workers", app.DefaultWorkers, "number of copies of the program")
	fl.StringArrayVar(&f.Requests, "request", nil, "shell command that sends a request to the program, a server, at $PORT (repeatable)")
	fl.StringVar(&f.Setup, "setup", "", "shell command that resets the data before each run")
	fl.StringVar(&f.Check, "check", "", "shell command that exits with 0 if the invariant holds after a run")
	fl.StringVar(&f.Once, "once", "", "regular expression for text that the workers must not print twice")
	fl.DurationVar(&f.stop, "for", 0, "virtual time after which workers that never end are stopped (default: 2m)")
	fl.StringArrayVar(&f.Real, "real", nil, "URL of a test server that the programs may reach: postgres://, mysql:// or http:// (repeatable)")
	fl.BoolVar(&f.clone, "clone-databases", false, "run on all cores, each with a temporary copy of the PostgreSQL database of --real")
	fl.StringArrayVar(&f.Redis, "redis", nil, "address at which to simulate a further Redis server: host:port or a redis:// URL (repeatable)")
	deploymentFlags(cmd, &f.topology, &f.server)
	fl.BoolVar(&f.fenced, "fenced", false, "the same as --fail-on limit")
	hideFlags(cmd, "fenced")
	failOnFlag(cmd, &f.failOn, "bug")
	fl.IntVar(&f.orders, "orders", app.DefaultOrders, "limit of the runs that search the orders of requests; 0 turns them off")
	fl.IntVar(&f.faults, "faults", 1, "2 also tries pairs of faults: 300 of them, or as many as --budget allows")
	fl.DurationVar(&f.grace, "grace", 0, "virtual time from SIGTERM until a worker is killed (default: 30s)")
	fl.StringArrayVar(&f.lockKeys, "lock-key", nil, "pattern of the keys that are locks, such as 'lock:*' (repeatable; default: inferred from their use)")
	fl.BoolVar(&f.outputs.allInFull, "show-limits", false, "also print the schedule of each design limit")
	fl.BoolVar(&f.first, "first", false, firstUsage)
	fl.Uint64Var(&f.seed, "seed", 1, "seed of all latencies and random numbers")
	fl.StringVar(&f.plan, "plan", "", "run only this plan, as a finding's Replay line gives it")
	fl.StringVar(&f.config, "config", "", "file with these options under \"test\" (default: "+gate.FileName+", if no command is given)")
	fl.StringVar(&f.name, "name", "", "name of the application in reports and baselines (default: that of the program)")
	fl.StringVar(&f.baseline, "baseline", "", "file of known findings")
	fl.BoolVar(&f.update, "update-baseline", false, "write the findings to the baseline instead of failing on new ones")
	fl.StringVar(&f.shard, "shard", "", "run one shard of the search: 1/4 is the first of four")
	fl.DurationVar(&f.budget, "budget", 0, "stop searching after this much real time; a failure is still confirmed (default: no limit)")
	fl.StringVar(&f.out, "out", "runs", `directory for the HTML timelines; "" writes none`)
	fl.BoolVar(&f.quiet, "quiet", false, "do not show progress")
	f.outputs.flags(cmd)
	f.runner.add(cmd)
	annotateFlags(cmd, inputFile, "config", "baseline")
	annotateFlags(cmd, redacted, "real", "setup", "check", "request", "redis")
}

// readConfig fills in the options that no flag has set.
func (f *testFlags) readConfig(cmd *cobra.Command) error {
	if f.config == "" && (len(f.Command) > 0 || !isFile(gate.FileName)) {
		return nil
	}
	path := cmp.Or(f.config, gate.FileName)
	a, err := gate.ReadApplication(path)
	if err != nil {
		return &usageError{msg: err.Error()}
	}
	if a == nil {
		return usage(tryTest, "%s has no section \"test\", and no command is given after --", path)
	}
	if len(f.Command) == 0 {
		f.Command = a.Command
	}
	if !cmd.Flags().Changed("fenced") && !cmd.Flags().Changed("fail-on") {
		f.fenced, f.failOn = a.Fenced, a.FailOn
	}
	for flag, set := range map[string]func(){
		"workers": func() { f.workers = cmp.Or(a.Workers, app.DefaultWorkers) }, "setup": func() { f.Setup = a.Setup },
		"check": func() { f.Check = a.Check }, "once": func() { f.Once = a.Once }, "for": func() { f.stop = a.For },
		"real": func() { f.Real = a.Real }, "seed": func() { f.seed = a.Seed },
		"name": func() { f.name = a.Name }, "baseline": func() { f.baseline = a.Baseline },
		"topology": func() { f.topology = a.Topology }, "server": func() { f.server = a.Server },
		"request": func() { f.Requests = a.Requests }, "redis": func() { f.Redis = a.Redis }, "lock-key": func() { f.lockKeys = a.LockKeys },
		"orders": func() { f.orders = *cmp.Or(a.Orders, &f.orders) }, "faults": func() { f.faults = cmp.Or(a.Faults, 1) }, "grace": func() { f.grace = a.Grace },
		"clone-databases": func() { f.clone = a.CloneDatabases },
	} {
		if !cmd.Flags().Changed(flag) {
			set()
		}
	}
	return nil
}

// validate checks the options that describe the application.
func (f *testFlags) validate(cmd *cobra.Command) error {
	if err := cmp.Or(notEmpty(cmd, "setup", "check", "once", "real", "redis", "plan", "config", "name", "baseline", "shard", "format", "run-id"),
		notZero(cmd, "for", "budget", "grace"), checkFailOn(cmd, f.failOn), f.outputs.validate(tryTest), f.readConfig(cmd)); err != nil {
		return err
	}
	limits := f.failOn == string(checks.Limit)
	f.fenced = f.fenced || limits
	switch {
	case f.fenced && f.failOn != "" && !limits:
		return usage(tryTest, "--fenced means --fail-on limit, and contradicts --fail-on %s: remove one", f.failOn)
	case len(f.Command) == 0:
		return usage(tryTest, "name the program to test after --, as in: holdfast test --check ./check.sh -- python3 worker.py")
	case f.Check == "" && f.Once == "" && f.fenced:
		return usage(tryTest, "--fail-on limit needs an invariant: state what must hold, with --check COMMAND or --once REGEX")
	case slices.Contains(f.lockKeys, ""):
		return usage(tryTest, "--lock-key is empty: give a pattern, such as 'lock:*'")
	case slices.ContainsFunc(f.Requests, func(command string) bool { return strings.TrimSpace(command) == "" }):
		return usage(tryTest, "--request is empty: give a shell command, such as 'curl -s localhost:$PORT/orders'")
	case len(f.Requests) >= app.MaxWorkers:
		return usage(tryTest, "--request is given %d times; at most %d are supported, so test the handlers in groups", len(f.Requests), app.MaxWorkers-1)
	case f.workers < 1 || f.workers > app.MaxWorkers:
		return usage(tryTest, "--workers %d: must be from 1 to %d", f.workers, app.MaxWorkers)
	case f.stop < 0 || f.stop > maxFor:
		return usage(tryTest, "--for %v: must be positive and at most %v", f.stop, maxFor)
	case f.grace < 0 || f.grace > maxFor:
		return usage(tryTest, "--grace %v: must be positive and at most %v", f.grace, maxFor)
	case f.orders < 0:
		return usage(tryTest, "--orders %d: must be a number of runs, or 0", f.orders)
	case f.faults != 1 && f.faults != 2:
		return usage(tryTest, "--faults %d: must be 1 or 2", f.faults)
	case f.budget < 0:
		return usage(tryTest, "--budget %v: must be positive", f.budget)
	case f.update && f.baseline == "":
		return usage(tryTest, "--update-baseline needs a baseline file: name it with --baseline")
	case f.update && (f.shard != "" || f.plan != "" || f.first):
		return usage(tryTest, "--update-baseline needs the whole search, without --shard, --plan or --first")
	}
	if err := checkDeployment(cmd, f.topology, &f.server, string(cluster.Sim)); err != nil {
		return err
	}
	if _, err := exec.LookPath(f.Command[0]); err != nil {
		return usage(tryTest, "cannot run the program: %v%s", err, adviseOnProgram(f.Command[0]))
	}
	if _, err := regexp.Compile(f.Once); err != nil {
		return usage(tryTest, "--once: %v", err)
	}
	if err := f.parseServers(); err != nil {
		return err
	}
	return f.outputs.checkNotInput(cmd, append([]string{f.config, f.baseline}, f.Command...)...)
}

// adviseOnProgram returns what to do about a program that cannot be executed, or "".
func adviseOnProgram(name string) string {
	switch interpreter := interpreters[filepath.Ext(name)]; {
	case strings.Contains(name, " ") && !isFile(name):
		return ". Give the command and its arguments as separate words"
	case interpreter != "" && isFile(name):
		return ". Name its interpreter too: -- " + interpreter + " " + runs.Quote(name)
	case infile.IsYAML(name):
		return ". For a file of options use --config, and for a lock file " + testLockCommand
	}
	return ""
}

// parseServers checks --real and --redis.
func (f *testFlags) parseServers() (err error) {
	if f.redisAddresses, err = app.ParseRedis(f.Redis); err != nil {
		return usage(tryTest, "--redis %v", err)
	}
	if f.clone && len(f.Real) == 0 {
		return usage(tryTest, "--clone-databases needs a database: name it with --real postgres://user@127.0.0.1:5432/db")
	}
	for _, text := range f.Real {
		server, err := backend.Parse(text)
		switch {
		case err != nil && strings.HasPrefix(text, "redis"):
			return usage(tryTest, "--real %v. For another address, use --redis", err)
		case err != nil:
			return usage(tryTest, "--real %v", err)
		case slices.ContainsFunc(f.redisAddresses, server.Is):
			return usage(tryTest, "--real and --redis both name %s: remove one", server.Address)
		case f.clone && server.Protocol != wire.Postgres:
			return usage(tryTest, "--clone-databases works only with PostgreSQL, and parallel runs would share %s: remove the flag", server.Address)
		case f.clone && server.Database == "":
			return usage(tryTest, "--clone-databases needs the database's name in --real, as in postgres://user@%s/db", server.Address)
		}
	}
	return nil
}

// search returns the search that the flags describe, without its engine.
func (f *testFlags) search() (app.Search, error) {
	s := app.Search{
		Name: f.applicationName(), Workers: f.workers, Requests: len(f.Requests), Seed: f.seed, For: f.stop,
		Fenced: f.fenced, First: f.first, Exclusive: len(f.Real) > 0, Replay: func(p *app.Plan) string { return importPaths() + f.replay(p) },
		Orders: cmp.Or(f.orders, -1), Faults: f.faults, Grace: f.grace, LockKeys: f.lockKeys, Limits: f.outputs.allInFull,
		Deployment: app.Deployment{Topology: cluster.Topology(f.topology), Server: f.server, Redis: f.redisAddresses}, Cloned: f.clone,
		NoCopies: strings.EqualFold(os.Getenv(adapter.CopiesVariable), "off"),
	}
	shard, err := gate.ParseShard(f.shard)
	if err != nil {
		return s, usage(tryTest, "--shard %v", err)
	}
	s.Shard, s.Shards = shard.I, shard.Of
	if f.plan != "" {
		plan, err := app.ParsePlan(f.plan)
		if err != nil {
			return s, usage(tryTest, "--plan %v", err)
		}
		s.Only = &plan
	}
	if f.budget > 0 {
		s.Deadline = time.Now().Add(f.budget)
	}
	return s, nil
}

// readBaseline returns nil if there is none.
func (f *testFlags) readBaseline() (*reports.GateBaseline, error) {
	if f.baseline == "" {
		return nil, nil
	}
	b, err := store.ReadBaseline(f.baseline)
	switch {
	case errors.Is(err, os.ErrNotExist) && f.update:
		return &reports.GateBaseline{File: f.baseline, Findings: []reports.Finding{}}, nil
	case errors.Is(err, os.ErrNotExist):
		return nil, usage("--update-baseline, which creates it", "%v", err)
	case err != nil:
		return nil, &usageError{msg: err.Error()}
	}
	return &reports.GateBaseline{File: f.baseline, Findings: append([]reports.Finding{}, b.Findings...)}, nil
}
