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

	Topology string `yaml:"topology" words:"replicated,sentinel,cluster"`
	Server   string `yaml:"server"`
}

// ReadApplication reads the options of holdfast test from a suite file. It returns nil if the
// file has none. A command that is one string is a shell command.
func ReadApplication(path string) (*Application, error) {
	data, err := scenarios.ReadText("suite", path)
	if err != nil {
		return nil, err
	}
	doc, found, isList := document{Seed: 1}, false, false
	err = scenarios.ReadDocument(path, data, &doc, compiled(), func(p *scenarios.Places) {
		found, isList = p.Has("/test"), p.Has("/test/command/0")
	})
	if err != nil || !found {
		return nil, err
	}
	t := doc.Test
	a := &Application{
		Name: doc.Name, Command: t.Command, Real: t.Real, Setup: t.Setup, Check: t.Check, Once: t.Once, Topology: t.Topology, Server: t.Server,
		Requests: t.Request, Redis: t.Redis,
		Workers: t.Workers, For: time.Duration(t.For), Fenced: t.Fenced, Seed: uint64(doc.Seed), //nolint:gosec // the schema has a minimum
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
