package bounds

import (
	"cmp"
	_ "embed" // the example and the schema
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/files/yamlfile"
	"github.com/holdfast-io/holdfast/scenarios"
)

var (
	//go:embed example.yaml
	example []byte
	//go:embed bounds.schema.json
	schema []byte

	compiledSchema = scenarios.CompiledSchema(
		"https://github.com/holdfast-io/holdfast/internal/pipeline/bounds/bounds.schema.json", schema)
)

// ExampleName names the built-in example wherever a bounds file is expected.
const ExampleName = "example"

// Example returns the text of the built-in example.
func Example() []byte { return slices.Clone(example) }

// Schema returns the JSON Schema of bounds files.
func Schema() []byte { return slices.Clone(schema) }

// The ranges of the bounds. Durations are limited so that a search stays within those of a scenario.
const (
	MaxNodes    = 9
	MaxAtOnce   = 6 // one fault of each kind
	MinTTL      = 200 * time.Millisecond
	MaxDuration = time.Hour

	minClientTimeout = 10 * time.Millisecond // several round trips of the simulator
)

const badTTL = "a TTL of %v is out of range: use whole milliseconds, and at least %v"

// Default returns the values of omitted keys, which are the worst case. It has no work, which is required, and no TTL,
// because no value is the worst.
func Default() Bounds {
	return Bounds{Nodes: 5, Resource: scenarios.Plain, AtOnce: MaxAtOnce, Harms: []Harm{TwoHolders, LostUpdate}}
}

// document is the file representation of [Bounds]. It has no spans, because no bound grows with the TTL.
type document struct {
	TTL       yamlfile.Duration `yaml:"ttl"`
	Work      yamlfile.Duration `yaml:"work"`
	Nodes     int               `yaml:"nodes"`
	Topology  string            `yaml:"topology" words:"replicated,sentinel"`
	Resource  string            `yaml:"resource" words:"guarded,plain,issuing"`
	Timeout   yamlfile.Duration `yaml:"client-timeout"`
	ClockRate yamlfile.Percent  `yaml:"clock-rate"`
	AtOnce    int               `yaml:"at-once"`
	Pause     yamlfile.Duration `yaml:"pause"`
	ClockStep struct {
		By    yamlfile.Duration `yaml:"by"`
		Nodes int               `yaml:"nodes"`
	} `yaml:"clock-step"`
	LateMessage yamlfile.Duration `yaml:"late-message"`
	CutOff      yamlfile.Duration `yaml:"cut-off"`
	Crash       struct {
		Nodes       int               `yaml:"nodes"`
		AOF         string            `yaml:"aof" words:"always,everysec,none"`
		DownAtLeast yamlfile.Duration `yaml:"down-at-least"`
	} `yaml:"crash"`
	Failover struct {
		Lag         yamlfile.Duration `yaml:"lag"`
		DownAtLeast yamlfile.Duration `yaml:"down-at-least"`
	} `yaml:"failover"`
	Harm []string `yaml:"harm"`
}

// Load reads a bounds file, or returns the example for [ExampleName].
func Load(path string) (Bounds, error) {
	if path == ExampleName {
		return Parse(path, example)
	}
	data, err := scenarios.ReadText("bounds", path)
	if err != nil {
		return Bounds{}, err
	}
	return Parse(path, data)
}

// Parse parses a bounds file. The error joins all problems, each a [*scenarios.Error] with its position.
func Parse(file string, data []byte) (Bounds, error) {
	b := Default()
	doc := document{Nodes: b.Nodes, Resource: b.Resource, AtOnce: b.AtOnce}
	doc.ClockStep.Nodes, doc.Crash.Nodes = 1, 1
	err := scenarios.ReadDocument(file, data, &doc, compiledSchema(), func(p *scenarios.Places) {
		b = doc.bounds(p)
		b.check(p.Fail)
	})
	if err != nil {
		return Bounds{}, err
	}
	return b, nil
}

// bounds converts the document, and reports the faults that lack their size.
func (f *document) bounds(p *scenarios.Places) Bounds {
	b := Bounds{
		TTL: rounded(f.TTL), Nodes: f.Nodes, Topology: cluster.Topology(f.Topology), Resource: f.Resource,
		Work: rounded(f.Work), ClockRate: float64(f.ClockRate) / 100, AtOnce: f.AtOnce,
		Pause: rounded(f.Pause), LateMessage: rounded(f.LateMessage), CutOff: rounded(f.CutOff),
		Failover: Failover{Lag: rounded(f.Failover.Lag), DownAtLeast: rounded(f.Failover.DownAtLeast)},
		Harms:    Default().Harms, ClientTimeout: rounded(f.Timeout),
	}
	if p.Has("/ttl") && b.TTL == 0 {
		p.Fail("/ttl", badTTL, b.TTL, MinTTL)
	}
	if p.Has("/clock-step") {
		b.ClockStep = Step{By: rounded(f.ClockStep.By), Nodes: f.ClockStep.Nodes}
		if !p.Has("/clock-step/by") {
			p.Fail("/clock-step", "the size of the step is missing: set by: to a duration")
		}
	}
	if p.Has("/crash") {
		b.Crash = Crash{Nodes: f.Crash.Nodes, AOF: f.Crash.AOF, DownAtLeast: rounded(f.Crash.DownAtLeast)}
	}
	if p.Has("/failover") && b.Failover.Lag == 0 {
		p.Fail("/failover/lag", "set lag: to the longest lag of replication, which is never 0")
	}
	if p.Has("/harm") {
		b.Harms = nil
		for _, name := range f.Harm {
			b.Harms = append(b.Harms, Harm(name))
		}
	}
	return b
}

// rounded returns whole microseconds, as [seconds] does.
func rounded(d yamlfile.Duration) time.Duration { return time.Duration(d).Round(time.Microsecond) }

// Validate returns an error if the bounds could not have come from a file.
func (b Bounds) Validate() error {
	var errs []error
	b.check(func(_, format string, args ...any) { errs = append(errs, fmt.Errorf(format, args...)) })
	return errors.Join(errs...)
}

// checkClient is the part of check for the lock's client and the resource that it uses.
func (b Bounds) checkClient(fail func(path, format string, args ...any)) {
	if !slices.Contains([]string{scenarios.Guarded, scenarios.Plain, scenarios.Issuing}, b.Resource) {
		fail("/resource", "%q is not a kind of resource: use guarded, plain or issuing", b.Resource)
	}
	if t := b.ClientTimeout; t != 0 && (t < minClientTimeout || t > MaxDuration) {
		fail("/client-timeout", "a client timeout of %v is out of range: must be between %v and 1h",
			t, minClientTimeout)
	}
}

// check reports each problem with the path of its key in a file.
func (b Bounds) check(fail func(path, format string, args ...any)) {
	paths := map[Dimension]string{
		ClockStep: "clock-step/by", CrashDowntime: "crash/down-at-least",
		FailoverLag: "failover/lag", FailoverDowntime: "failover/down-at-least",
	}
	for _, d := range []Dimension{
		TTL, Work, Pause, ClockStep, LateMessage, CutOff, CrashDowntime, FailoverLag, FailoverDowntime,
	} {
		path, value := "/"+cmp.Or(paths[d], string(d)), *b.duration(d)
		switch {
		case d == Work && value == 0:
			fail(path, "the work is missing or zero: set work: to the longest time from the read to the write")
		case value == 0:
		case d == TTL && (value < MinTTL || value%time.Millisecond != 0):
			fail(path, badTTL, value, MinTTL)
		case value < 0 || value > MaxDuration:
			fail(path, "%s of %v is out of range: must be between 0 and 1h", d, value)
		}
	}
	if isInRange := b.ClockRate >= 0 && b.ClockRate <= 1; !isInRange {
		fail("/clock-rate", "a clock rate of %s is out of range: must be between 0%% and 100%%",
			ClockRate.Format(b.ClockRate))
	}
	count := func(path, what string, n, least, most int) {
		if n < least || n > most {
			fail(path, "%s: %d is out of range: must be between %d and %d", what, n, least, most)
		}
	}
	count("/nodes", "nodes", b.Nodes, 1, MaxNodes)
	count("/at-once", "faults at once", b.AtOnce, 0, MaxAtOnce)
	if b.ClockStep.By > 0 {
		count("/clock-step/nodes", "nodes that step", b.ClockStep.Nodes, 1, MaxNodes)
	}
	if b.Crash != (Crash{}) {
		count("/crash/nodes", "nodes that crash", b.Crash.Nodes, 1, MaxNodes)
		if _, isKnown := dataAfterCrash[b.Crash.AOF]; !isKnown {
			fail("/crash/aof", "the persistence is missing: set aof: to always, everysec or none")
		}
	}
	switch {
	case b.Topology == cluster.Single || b.Topology == cluster.Independent:
		fail("/topology", "%s is the default of the locks that run on it: omit the topology, "+
			"or use replicated or sentinel", b.Topology)
	case b.Topology != "" && !b.Topology.Replicates():
		fail("/topology", "bounds cannot be searched on the topology %s: use replicated or sentinel", b.Topology)
	}
	b.checkClient(fail)
	if len(b.Harms) == 0 {
		fail("/harm", "list at least one harm, or omit this key to search for both")
	}
	for i, harm := range b.Harms {
		if _, isKnown := checkOf[harm]; !isKnown {
			fail(fmt.Sprint("/harm/", i), "there is no harm %q: use two-holders or lost-update", harm)
		}
	}
}
