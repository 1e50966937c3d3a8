package subprocess

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/backend"
	"github.com/holdfast-io/holdfast/internal/app/options"
	"github.com/holdfast-io/holdfast/internal/app/runner"
	"github.com/holdfast-io/holdfast/internal/app/wiremock"
	"github.com/holdfast-io/holdfast/internal/world/database"
)

// Options describe an application that consists of programs.
type Options struct {
	// Command is the only program, unless there are named Programs.
	Command  []string
	Programs map[string]options.Program `json:",omitempty"`
	// Migrate, Setup, Prepare and Check are shell commands, and Once is a regular expression. Each may be empty.
	Migrate, Setup, Prepare, Check, Once string
	// MigrateInputs are the patterns of the files that Migrate reads, if the user has named them.
	MigrateInputs []string `json:"-"`
	// Requests are shell commands that run against each worker, a server, with $PORT set.
	Requests []string
	// DatabaseSettings are the user's settings of holdfast's own database.
	DatabaseSettings []string `json:"-"`
	// Real has the URLs of real servers.
	Real []string
	// Clones has, for each worker process, the name of a clone of each database in Real.
	Clones [][]string
	// Database is the data of holdfast's own database, or nil, and Addresses are where it answers. Migrated is
	// [runner.App.Migrated], and Seed determines the server's random numbers.
	Database  *database.Template
	Addresses []backend.Server `json:",omitempty"`
	Migrated  time.Duration
	Seed      uint64
	// Redis has the addresses of further simulated servers as the user wrote them, with any passwords.
	Redis []string
	// Stubs is the path of the file or directory with the answers to outbound calls, or "".
	Stubs string `json:",omitempty"`
	// IsRelease is true if Migrate is the release of a Procfile, which need not use the database.
	IsRelease bool `json:",omitempty"`
	// Remarks is [runner.App.Remarks].
	Remarks []string `json:",omitempty"`
	// Scratch is a directory that is removed after the test.
	Scratch string
}

// NewOptions returns the part of a test's options that describes the programs.
func NewOptions(o options.Options) Options {
	programs := maps.Clone(o.Programs)
	maps.DeleteFunc(programs, func(_ string, p options.Program) bool { return p.Replicas != nil && *p.Replicas == 0 })
	return Options{
		Command: o.Command, Programs: programs, Requests: o.Requests, Setup: o.Setup, Check: o.Check, Once: o.Once,
		Real: o.Real, Redis: o.Redis, Migrate: o.Migrate, MigrateInputs: o.MigrateInputs, Seed: o.Seed, Stubs: o.Stubs,
		Prepare: o.Prepare, DatabaseSettings: o.MySQLSettings,
	}
}

func (o Options) deployed() map[string]options.Program {
	return (&options.Options{Command: o.Command, Programs: o.Programs}).Deployed()
}

func (o Options) servers() (servers []backend.Server, err error) {
	for _, text := range o.Real {
		s, err := backend.Parse(text)
		if err != nil {
			return nil, err
		}
		servers = append(servers, s)
	}
	return servers, nil
}

// Builder builds an application once in a worker process, and keeps it for further jobs.
type Builder struct {
	// Monitor may be nil.
	Monitor backend.Monitor

	options  json.RawMessage
	app      *runner.App
	programs []program
	// claim reserves this process's clones.
	claim *os.File
	// database is this process's database server, or nil.
	database *database.Server
}

// program is an actor that keeps processes between runs.
type program interface {
	runner.Actor
	Close()
}

// Build returns the application that the options describe.
func (b *Builder) Build(ctx context.Context, options json.RawMessage) (*runner.App, error) {
	if bytes.Equal(options, b.options) {
		return b.app, nil
	}
	var o Options
	if err := json.Unmarshal(options, &o); err != nil {
		return nil, err
	}
	b.Close()
	a, err := b.build(ctx, o)
	if err == nil {
		b.options, b.app = options, a
	}
	return a, err
}

func (b *Builder) build(ctx context.Context, o Options) (a *runner.App, err error) {
	dir := paddedDir(o.Scratch, fmt.Sprint(os.Getpid()))
	if err := ensureDir(dir); err != nil {
		return nil, err
	}
	hooks, err := InstallHooks(filepath.Join(dir, "hooks"))
	if err != nil {
		return nil, err
	}
	if hooks.leftovers, err = newLeftovers(o.Scratch); err != nil {
		return nil, err
	}
	hooks.classes = classList(dir + "/../classes") // not cleaned, to keep its length
	hooks.goBuilds = goBuilds(dir + "/../go")
	servers, err := o.servers()
	if err != nil {
		return nil, err
	}
	worker := newGroup(o, hooks)
	a = &runner.App{Worker: worker, Dir: filepath.Join(dir, "data"), Redact: cached(o.Redactor())}
	b.programs = []program{worker}
	a.SourceLine, a.Zones = worker.sourceLine, worker.zones()
	a.Port, a.Programs = userPort(), slices.Sorted(maps.Keys(worker.programs))
	for _, text := range o.Requests {
		a.Requests = append(a.Requests, NewRequest("the request", text, hooks))
	}
	if o.Prepare != "" {
		a.Prepare = NewRequest("--prepare", o.Prepare, hooks)
	}
	for actor, text := range map[*runner.Actor]string{&a.Setup: o.Setup, &a.Check: o.Check} {
		if text != "" {
			command := NewCommand(text, hooks, servers)
			if len(o.Requests) > 0 {
				command.env = callerEnvironment(cmp.Or(a.Port, runner.DefaultPort))
			}
			*actor, b.programs = command, append(b.programs, command.Program)
		}
	}
	a.Remarks = o.Remarks
	if a.Stubs, err = wiremock.Read(o.Stubs); err != nil {
		return nil, err
	}
	if o.Once != "" {
		if a.Once, err = regexp.Compile(o.Once); err != nil {
			return nil, err
		}
	}
	if o.Database != nil {
		if b.database, err = o.Database.NewServer(o.Seed); err != nil {
			return nil, err
		}
		network := backend.NewNetwork(ctx, append(servers, o.Addresses...), b.Monitor)
		network.Manage(b.database)
		a.Servers, a.Migrated = network, o.Migrated
	} else if len(servers) > 0 {
		a.Servers = backend.NewNetwork(ctx, servers, b.Monitor)
	}
	if len(o.Clones) > 0 {
		if servers, b.claim, err = o.claimClones(servers); err != nil {
			return nil, err
		}
		a.Clones = backend.NewNetwork(ctx, servers, b.Monitor)
	}
	return a, nil
}

// Close ends the programs that have been kept for further jobs.
func (b *Builder) Close() {
	for _, p := range b.programs {
		p.Close()
	}
	if b.claim != nil {
		_ = b.claim.Close() // it is empty
	}
	if b.database != nil {
		_ = b.database.Close() // the search removes the directories of all servers
	}
	*b = Builder{Monitor: b.Monitor}
}
