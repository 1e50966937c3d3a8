package gate

import (
	"strings"
	"time"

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
	LockKeys           []string
	// Orders is nil if the file does not set it.
	Orders *int
	Faults int
	Grace  time.Duration
	// FailOn is the least severity that fails the test. Fenced means "limit".
	FailOn         string
	CloneDatabases bool

	_ struct{} // named fields only
}

// application is the YAML form of [Application].
type application struct {
	Command []string `yaml:"command"`
	Request []string `yaml:"request"`
	Workers int      `yaml:"workers"`
	Setup   string   `yaml:"setup"`
	Check   string   `yaml:"check"`
	Once    string   `yaml:"once"`
	For     duration `yaml:"for"`
	Real    []string `yaml:"real"`
	Redis   []string `yaml:"redis"`
	Fenced  bool     `yaml:"fenced"`
	Orders  int      `yaml:"orders"`
	Faults  int      `yaml:"faults"`
	Grace   duration `yaml:"grace"`
	LockKey []string `yaml:"lock-key"`
	Clone   bool     `yaml:"clone-databases"`

	Topology string `yaml:"topology" words:"replicated,sentinel,cluster"`
	Server   string `yaml:"server"`
	FailOn   string `yaml:"fail-on" words:"bug,availability,limit"`
}

// maxTestDuration is also the limit of the flags --for and --grace.
const maxTestDuration = 24 * time.Hour

// ReadApplication reads the options of holdfast test from a suite file. It returns nil if the
// file has none. A command that is one string is a shell command.
func ReadApplication(path string) (*Application, error) {
	data, err := scenarios.ReadText("suite", path)
	if err != nil {
		return nil, err
	}
	doc := document{Seed: 1}
	var found, isList, hasOrders bool
	err = scenarios.ReadDocument(path, data, &doc, compiled(), func(p *scenarios.Places) {
		found, isList, hasOrders = p.Has("/test"), p.Has("/test/command/0"), p.Has("/test/orders")
		const outOfRange = "test.%s: must be greater than zero and at most %.0fh"
		if d := time.Duration(doc.Test.Grace); p.Has("/test/grace") && d <= 0 || d > maxTestDuration {
			p.Fail("/test/grace", outOfRange, "grace", maxTestDuration.Hours())
		}
		if d := time.Duration(doc.Test.For); d < 0 || d > maxTestDuration { // 0 selects the default
			p.Fail("/test/for", outOfRange, "for", maxTestDuration.Hours())
		}
	})
	if err != nil || !found {
		return nil, err
	}
	t := doc.Test
	a := &Application{
		Name: doc.Name, Command: t.Command, Real: t.Real, Setup: t.Setup, Check: t.Check, Once: t.Once, Topology: t.Topology, Server: t.Server,
		CloneDatabases: t.Clone, FailOn: t.FailOn, Requests: t.Request, Redis: t.Redis, LockKeys: t.LockKey, Faults: t.Faults, Grace: time.Duration(t.Grace),
		Workers: t.Workers, For: time.Duration(t.For), Fenced: t.Fenced, Seed: uint64(doc.Seed), //nolint:gosec // the schema has a minimum
	}
	if hasOrders {
		a.Orders = &t.Orders
	}
	if len(a.Command) == 1 && !isList {
		a.Command = []string{"sh", "-c", a.Command[0]}
	}
	if strings.Contains(a.Server, "/") { // a bare name is looked up in the search path
		a.Server = relativeTo(path, a.Server)
	}
	if doc.Baseline != "" {
		a.Baseline = relativeTo(path, doc.Baseline)
	}
	return a, nil
}
