package gate

import (
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/options"
	"github.com/holdfast-io/holdfast/internal/files/yamlfile"
	"github.com/holdfast-io/holdfast/scenarios"
)

// Application is the section "test" of a suite file: the options of holdfast test.
type Application struct {
	Name, Baseline     string
	Command, Real      []string
	Requests, Redis    []string
	Setup, Check, Once string
	Topology, Server   string
	Workers            int
	For                time.Duration
	Fenced             bool
	Seed               uint64
	LockKeys, DataKeys []string
	// Orders is nil if the file does not set it.
	Orders *int
	Faults int
	Grace  time.Duration
	// FailOn is the least severity that fails the test. Fenced means "limit".
	FailOn         string
	CloneDatabases bool
	Quick          bool
	// Prepare calls the server in each run, before the requests do.
	Prepare string
	// Postgres makes holdfast start PostgreSQL. Migrate implies it, unless MySQL is set.
	Postgres bool
	// MySQL makes holdfast start MySQL or MariaDB. MySQLSettings have the form NAME=VALUE.
	MySQL         bool
	MySQLSettings []string
	Migrate       string
	// MigrateInputs are the patterns of the files whose change makes Migrate run again.
	MigrateInputs []string
	// Outbound makes holdfast answer the calls to other services. Stubs, the file with the answers, implies it.
	Outbound bool
	Stubs    string
	// Serial requires each run to agree with runs of one worker at a time, apart from what SerialIgnore matches.
	Serial       bool
	SerialIgnore []string

	_ struct{} // named fields only
}

// testSection is the YAML form of [Application].
type testSection = options.Section[yamlfile.Duration]

// ReadApplication reads the options of holdfast test from a suite file. It returns nil if the
// file has none. A command that is one string is a shell command.
func ReadApplication(path string) (*Application, error) {
	const unset = -1 // the schema allows no negative number
	o := options.Options{Seed: options.DefaultSeed, Orders: unset}
	if found, err := ReadOptions(path, &o, func(string) bool { return false }); err != nil || !found {
		return nil, err
	}
	a := &Application{
		Name: o.Name, Baseline: o.Baseline, Command: o.Command, Requests: o.Requests,
		Setup: o.Setup, Prepare: o.Prepare, Check: o.Check, Once: o.Once,
		Real: o.Real, CloneDatabases: o.CloneDatabases, Redis: o.Redis, Topology: o.Topology, Server: o.Server,
		Workers: o.Workers, Seed: o.Seed, For: o.For, Grace: o.Grace, LockKeys: o.LockKeys, Faults: o.Faults,
		DataKeys: o.DataKeys, Fenced: o.Fenced, FailOn: o.FailOn, Quick: o.Quick,
		Postgres: o.Postgres, Migrate: o.Migrate, MigrateInputs: o.MigrateInputs, Outbound: o.Outbound, Stubs: o.Stubs,
		Serial: o.Serial, SerialIgnore: o.SerialIgnore, MySQL: o.MySQL, MySQLSettings: o.MySQLSettings,
	}
	if o.Orders != unset {
		a.Orders = &o.Orders
	}
	return a, nil
}

// ReadOptions is [ReadApplication] for holdfast's own command line. It sets the options that the
// file has and that are not overridden, and reports whether the file has the section "test".
func ReadOptions(path string, o *options.Options, overridden func(option string) bool) (found bool, _ error) {
	data, err := scenarios.ReadText("suite", path)
	if err != nil {
		return false, err
	}
	var doc document
	var places *scenarios.Places
	inSection := func(key string) bool { return places.Has("/test/" + key) }
	err = scenarios.ReadDocument(path, data, &doc, compiled(), func(p *scenarios.Places) {
		places = p
		for key, err := range doc.Test.Validate(inSection) {
			p.Fail("/test/"+key, "%v", err)
		}
	})
	if err != nil || !places.Has("/test") {
		return false, err
	}
	if isList := inSection("command/0"); len(doc.Test.Command) == 1 && !isList {
		doc.Test.Command = []string{"sh", "-c", doc.Test.Command[0]}
	}
	if strings.Contains(doc.Test.Server, "/") { // a bare name is looked up in the search path
		doc.Test.Server = relativeTo(path, doc.Test.Server)
	}
	for _, file := range []*string{&doc.Test.Procfile, &doc.Test.Stubs} {
		if *file != "" {
			*file = relativeTo(path, *file)
		}
	}
	for i, pattern := range doc.Test.MigrateInputs {
		doc.Test.MigrateInputs[i] = relativeTo(path, pattern)
	}
	for name, p := range doc.Test.Programs {
		if isList := inSection("programs/" + name + "/command/0"); len(p.Command) == 1 && !isList {
			p.Command = []string{"sh", "-c", p.Command[0]}
		}
		if p.Directory != "" {
			p.Directory = relativeTo(path, p.Directory)
		}
		doc.Test.Programs[name] = p
	}
	doc.Test.Apply(o, func(key string) bool { return inSection(key) && !overridden(key) })
	if !overridden("name") {
		o.Name = doc.Name
	}
	if doc.Baseline != "" && !overridden("baseline") {
		o.Baseline = relativeTo(path, doc.Baseline)
	}
	if places.Has("/seed") && !overridden("seed") {
		o.Seed = uint64(doc.Seed) //nolint:gosec // the schema has a minimum
	}
	return true, nil
}
