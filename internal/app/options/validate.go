package options

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/internal/app/plan"
)

// FrontEnd is a place where users write options.
type FrontEnd int

// The front ends. The Python, npm and Maven packages use the command line.
const (
	CommandLine FrontEnd = iota
	File
	Go
)

// Name returns how the front end spells an option: --for, test.for or App.For.
func (f FrontEnd) Name(option string) string {
	field := fieldOf(option)
	switch f {
	case File:
		return "test." + option
	case Go:
		return "App." + cmp.Or(field.Tag.Get("app"), field.Name)
	default:
		return "--" + option
	}
}

// Resolve validates the options as a front end has filled them in, and translates the front end's
// conventions into the values that the search reads.
func (o *Options) Resolve(f FrontEnd) error {
	if f == Go { // a field that is left out is 0
		o.Workers = cmp.Or(o.Workers, DefaultWorkers)
		o.Faults = cmp.Or(o.Faults, DefaultFaults)
		return o.checkNumbers(f)
	}
	o.Fenced = o.Fenced || o.FailOn == string(checks.Limit)
	o.Postgres = o.Postgres || o.Migrate != "" && !o.MySQL
	o.Outbound = o.Outbound || o.Stubs != ""
	if err := cmp.Or(o.resolvePrograms(f), o.checkProgram(f), o.checkNumbers(f)); err != nil {
		return err
	}
	o.Orders = cmp.Or(o.Orders, NoOrders)
	return nil
}

// Threshold returns the least severity that fails the test.
func (o Options) Threshold() checks.Severity {
	switch {
	case o.Fenced:
		return checks.Limit
	case o.FailOn == string(checks.Availability):
		return checks.Availability
	}
	return checks.Bug
}

// CheckFenced returns an error if FailOn contradicts Fenced.
func (o Options) CheckFenced() error {
	if o.Fenced && o.FailOn != "" && o.FailOn != string(checks.Limit) {
		return fmt.Errorf("fenced means fail-on limit, and contradicts fail-on %s: remove one", o.FailOn)
	}
	return nil
}

// checkProgram validates the options of an application that consists of commands.
func (o *Options) checkProgram(f FrontEnd) error {
	if err := o.CheckFenced(); err != nil {
		return err
	}
	failOn := f.Name("fail-on")
	isBlank := func(command string) bool { return strings.TrimSpace(command) == "" }
	switch {
	case len(o.Command) == 0 && len(o.Programs) == 0:
		return errors.New("name the program to test in holdfast.yaml or after --, as in: " +
			"holdfast test --check ./check.sh -- python3 worker.py")
	case o.Fenced && !o.HasInvariant():
		return fmt.Errorf("%s limit needs an invariant: state what must hold, with %s COMMAND or %s REGEX",
			failOn, f.Name("check"), f.Name("once"))
	case o.Serial && o.Workers == 1:
		return fmt.Errorf("%s compares runs of several workers: set %s to 2 or more",
			f.Name("serial"), f.Name("workers"))
	case len(o.SerialIgnore) > 0 && o.HasInvariant() && !o.Serial:
		return fmt.Errorf("%s has no effect beside another invariant: add %s, or remove it",
			f.Name("serial-ignore"), f.Name("serial"))
	case slices.Contains(o.SerialIgnore, ""):
		return fmt.Errorf("%s is empty: give a regular expression, such as '^stats:'", f.Name("serial-ignore"))
	case o.Prepare != "" && len(o.Requests) == 0:
		return fmt.Errorf("%s calls a server before %s does: add a request, or use %s for a program that is no server",
			f.Name("prepare"), f.Name("request"), f.Name("setup"))
	case o.Postgres && o.MySQL:
		return fmt.Errorf("holdfast starts one database: remove %s or %s, and name that server with %s",
			f.Name("postgres"), f.Name("mysql"), f.Name("real"))
	case len(o.MySQLSettings) > 0 && !o.MySQL:
		return fmt.Errorf("%s is for the server of %s: add that, or remove it",
			f.Name("mysql-setting"), f.Name("mysql"))
	case len(o.MigrateInputs) > 0 && o.Migrate == "":
		return fmt.Errorf("%s names the inputs of a migration: add %s, or remove it",
			f.Name("migrate-input"), f.Name("migrate"))
	case slices.Contains(o.MigrateInputs, ""):
		return fmt.Errorf("%s is empty: give a pattern, such as 'migrations/**'", f.Name("migrate-input"))
	case slices.Contains(o.LockKeys, ""):
		return fmt.Errorf("%s is empty: give a pattern, such as 'lock:*'", f.Name("lock-key"))
	case slices.Contains(o.DataKeys, ""):
		return fmt.Errorf("%s is empty: give a pattern, such as 'cache:*'", f.Name("data-key"))
	case slices.ContainsFunc(o.DataKeys, func(pattern string) bool { return slices.Contains(o.LockKeys, pattern) }):
		return fmt.Errorf("%s and %s have the same pattern: remove one", f.Name("lock-key"), f.Name("data-key"))
	case slices.ContainsFunc(o.Requests, isBlank):
		return fmt.Errorf("%s is empty: give a shell command, such as 'curl -s localhost:$PORT/orders'",
			f.Name("request"))
	}
	return f.CheckRequests(len(o.Requests))
}

// CheckRequests validates the number of requests. A search needs one worker more than it has requests.
func (f FrontEnd) CheckRequests(count int) error {
	if count < plan.MaxWorkers {
		return nil
	}
	return fmt.Errorf("%s is given %d times; at most %d are supported, so test the handlers in groups",
		f.Name("request"), count, plan.MaxWorkers-1)
}

func (o *Options) checkNumbers(f FrontEnd) error {
	workersInRange := 1 <= o.Workers && o.Workers <= plan.MaxWorkers
	return cmp.Or(
		f.require(workersInRange, "workers", o.Workers, fmt.Sprint("from 1 to ", plan.MaxWorkers)),
		f.checkDuration("for", o.For),
		f.checkDuration("grace", o.Grace),
		f.require(o.Orders >= 0 || f == Go, "orders", o.Orders, "a number of runs, or 0"),
		f.require(o.Faults == 1 || o.Faults == 2, "faults", o.Faults, "1 or 2"),
		f.require(o.Budget >= 0, "budget", o.Budget, "positive"),
	)
}

// checkDuration validates a virtual time, for which 0 selects the default.
func (f FrontEnd) checkDuration(option string, d time.Duration) error {
	switch inRange := 0 <= d && d <= MaxDuration; {
	case f == Go: // holdfast.App has no upper limit
		return f.require(d >= 0, option, d, "positive")
	case f == File && !inRange:
		return errDurationInFile(option)
	default:
		return f.require(inRange, option, d, fmt.Sprint("positive and at most ", MaxDuration))
	}
}

// errDurationInFile omits the value, because the error gets its position in the file.
func errDurationInFile(option string) error {
	return fmt.Errorf("%s: must be greater than zero and at most %.0fh", File.Name(option), MaxDuration.Hours())
}

// require returns an error that states what an option must be, unless its value is valid.
func (f FrontEnd) require(isValid bool, option string, value any, requirement string) error {
	if isValid {
		return nil
	}
	return fmt.Errorf("%s %v: must be %s", f.Name(option), value, requirement)
}
