// Package options has the options of an application's test: their defaults, their validation and
// their form in holdfast.yaml. The command line, the file, the packages and holdfast.Check all fill
// in an [Options], and the search reads it.
//
// A Procfile has one "NAME: COMMAND" to a line, and may have comments that begin with # or //. A name consists of
// letters, digits, hyphens and underscores.
//
// A new option needs a field here, a flag, a key in the file, an option in each package, and a field of holdfast.App.
// TestFrontEndsHaveTheSameOptions in package cli fails until all of them exist.
package options

import (
	"reflect"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// The defaults and limits of the options.
const (
	DefaultWorkers = 3
	DefaultOrders  = 60
	DefaultFaults  = 1
	DefaultSeed    = 1
	// MaxDuration limits For and Grace on the command line and in the file.
	MaxDuration = 24 * time.Hour
)

// NoOrders is the value of [Options.Orders] that turns off the search of orders.
const NoOrders = -1

// Options describe an application and how to test it. The tag "option" has an option's name, which
// is its flag and its key in the file. The tag "app" has its field of holdfast.App, if that differs.
type Options struct {
	// Name identifies the application in reports and baselines.
	Name string `option:"name"`
	// Baseline is the file of accepted findings.
	Baseline string `option:"baseline"`

	// Command is the program and its arguments. A Go test has functions instead of these commands.
	Command []string `option:"command"`
	// Programs are several named programs in the place of Command. The front end reads those of a Procfile.
	Programs map[string]Program `option:"programs"`
	Procfile string             `option:"procfile"`
	// Scale has entries such as "worker=2", which [Options.Resolve] applies to Programs.
	Scale []string `option:"scale"`
	// Environment has the variables that the front end exports to all commands.
	Environment map[string]string `option:"environment"`
	// Requests are shell commands that send requests to the program, which is then a server.
	Requests []string `option:"request"`
	// Setup and Check are shell commands that run before and after each run.
	Setup string `option:"setup"`
	Check string `option:"check" app:"Invariant"`
	// Prepare is a shell command that calls the server in each run, before the requests do.
	Prepare string `option:"prepare"`
	// Once is a regular expression for text that the workers must not print twice.
	Once string `option:"once"`
	// Serial requires each run to agree with runs of one worker at a time. SerialIgnore has regular expressions for
	// what may differ.
	Serial       bool     `option:"serial"`
	SerialIgnore []string `option:"serial-ignore"`

	// Postgres and MySQL make holdfast start that database. MySQLSettings have the form NAME=VALUE.
	Postgres      bool     `option:"postgres"`
	MySQL         bool     `option:"mysql"`
	MySQLSettings []string `option:"mysql-setting"`
	// Migrate is the shell command that runs once and leaves the data from which each run starts. Without MySQL,
	// [Options.Resolve] then sets Postgres.
	Migrate string `option:"migrate"`
	// MigrateInputs, if any, are the patterns of the files whose change makes Migrate run again.
	MigrateInputs []string `option:"migrate-input"`
	// Outbound makes holdfast answer the calls to other services. [Options.Resolve] sets it if there is a Stubs, the
	// file with the answers.
	Outbound bool   `option:"outbound"`
	Stubs    string `option:"stubs"`
	// Real has the URLs of real servers.
	Real []string `option:"real"`
	// CloneDatabases gives each core a copy of the databases in Real.
	CloneDatabases bool `option:"clone-databases"`
	// Redis has the addresses of further simulated servers as the user wrote them, with any passwords.
	Redis    []string `option:"redis"`
	Topology string   `option:"topology"`
	// Server is a redis-server or valkey-server that replaces the simulated Redis.
	Server string `option:"server"`

	Workers int    `option:"workers"`
	Seed    uint64 `option:"seed"`
	// For is when workers that never end are stopped. If it is 0, such workers are detected.
	For time.Duration `option:"for"`
	// Grace is the time from SIGTERM to the kill. 0 means [plan.DefaultGrace].
	Grace time.Duration `option:"grace"`
	// LockKeys, if any, are the patterns of the keys that are locks.
	LockKeys []string `option:"lock-key"`
	// DataKeys are the patterns of keys that are no locks, although they may be used like one.
	DataKeys []string `option:"data-key"`
	// Orders limits the runs that search the orders of requests. 0 means [DefaultOrders], and a
	// negative number means no runs. The command line and the file write 0 for [NoOrders], which
	// [Options.Resolve] translates.
	Orders int `option:"orders"`
	// Faults is 2 to try pairs of faults anywhere.
	Faults int `option:"faults"`
	// Quick limits the search to the plans that find most bugs. With a Budget, further plans follow.
	Quick bool `option:"quick"`
	// First ends the search at the first finding that fails it.
	First bool `option:"first"`
	// Budget, if not 0, is the real time after which no further run starts.
	Budget time.Duration `option:"budget"`

	// Fenced makes design limits fail the test. [Options.Resolve] sets it if FailOn is "limit".
	Fenced bool   `option:"fenced"`
	FailOn string `option:"fail-on"`
	// Limits asks for the schedules of design limits that do not fail the test.
	Limits bool `option:"show-limits" app:"ShowLimits"`
}

// Default returns the options of a user who sets none.
func Default() Options {
	return Options{Workers: DefaultWorkers, Seed: DefaultSeed, Orders: DefaultOrders, Faults: DefaultFaults}
}

// HasInvariant reports whether the options state what must hold. A Go test states that with a function.
func (o *Options) HasInvariant() bool { return o.Check != "" || o.Once != "" || o.Serial }

// SuppliedDatabase returns the kind of database that holdfast starts, or "".
func (o *Options) SuppliedDatabase() trace.Kind {
	switch {
	case o.MySQL:
		return trace.MySQL
	case o.Postgres:
		return trace.Postgres
	}
	return ""
}

// fieldOf returns the field of [Options] that holds an option.
func fieldOf(option string) reflect.StructField {
	for field := range reflect.TypeFor[Options]().Fields() {
		if field.Tag.Get("option") == option {
			return field
		}
	}
	panic("options: there is no option " + option)
}
