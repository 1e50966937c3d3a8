// Package suitefile reads holdfast.yaml, which has a suite of runs for locks, the options of an application's test,
// or both.
package suitefile

import (
	"cmp"
	_ "embed" // the schema
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/family"
	"github.com/holdfast-io/holdfast/core/files/infile"
	"github.com/holdfast-io/holdfast/core/files/yamlfile"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/frontend/applies"
	"github.com/holdfast-io/holdfast/internal/lock/gate"
	"github.com/holdfast-io/holdfast/internal/lock/runs"
	"github.com/holdfast-io/holdfast/nemesis"
	"github.com/holdfast-io/holdfast/scenarios"
)

//go:embed suite.schema.json
var schema []byte

// Schema is the published JSON Schema (draft 2020-12) of suite files.
func Schema() []byte { return slices.Clone(schema) }

const schemaURL = "https://github.com/holdfast-io/holdfast/suite/suite.schema.json"

var compiled = scenarios.CompiledSchema(schemaURL, schema)

// document is the YAML form of a [gate.Suite].
type document struct {
	Name     string            `yaml:"name"`
	Baseline string            `yaml:"baseline"`
	On       string            `yaml:"on" words:"sim,process"`
	Seed     int               `yaml:"seed"`
	Seeds    int               `yaml:"seeds"`
	TTL      yamlfile.Duration `yaml:"ttl"`
	Runs     []item            `yaml:"runs"`
	Test     testSection       `yaml:"test"`
}

// item is the YAML form of a [gate.Entry].
type item struct {
	Locks     []string          `yaml:"locks"`
	Scenarios []string          `yaml:"scenarios"`
	Topology  string            `yaml:"topology" words:"single,replicated,independent,sentinel,cluster"`
	Seed      int               `yaml:"seed"`
	Seeds     int               `yaml:"seeds"`
	TTL       yamlfile.Duration `yaml:"ttl"`

	Nemesis         []string          `yaml:"nemesis"`
	NemesisInterval nemesis.Span      `yaml:"nemesis-interval"`
	TimeLimit       yamlfile.Duration `yaml:"time-limit"`

	Within string           `yaml:"within"`
	Margin yamlfile.Percent `yaml:"margin"`
}

// ErrOnlyApplication means that a valid file has no suite.
var ErrOnlyApplication = errors.New("the file describes an application and no runs of locks: use holdfast test")

// Read reads a suite from a file.
func Read(locks gate.Locks, path string) (*gate.Suite, error) {
	data, err := scenarios.ReadText("suite", path)
	if err != nil {
		return nil, err
	}
	return Parse(locks, path, data)
}

// Parse parses a suite. The error joins all problems, each with its file, line and column.
func Parse(locks gate.Locks, path string, data []byte) (*gate.Suite, error) {
	doc := document{On: string(cluster.Sim), Seed: 1, Seeds: 1}
	if err := scenarios.ReadDocument(path, data, &doc, compiled(), func(p *scenarios.Places) { doc.check(locks, path, p) }); err != nil {
		return nil, err
	}
	if len(doc.Runs) == 0 {
		return nil, fmt.Errorf("%s: %w", path, ErrOnlyApplication)
	}
	s := &gate.Suite{Name: doc.Name, File: path, World: doc.On}
	if s.Name == "" {
		s.Name = strings.TrimSuffix(filepath.Base(path), filepath.Ext(path))
	}
	if doc.Baseline != "" {
		s.Baseline = gate.RelativeTo(path, doc.Baseline)
	}
	for _, it := range doc.Runs {
		names, _ := locks.NamedIn(path, it.Locks)
		e := gate.Entry{
			Locks: names, Topology: it.Topology, Seed: uint64(it.Seed), Seeds: it.Seeds, //nolint:gosec // checked to be positive
			TTL: time.Duration(it.TTL), Within: boundsPath(path, it.Within), MarginPercent: float64(it.Margin),
			Random: scenarios.Random{
				Nemesis: it.Nemesis, Interval: it.NemesisInterval,
				TimeLimit: nemesis.Span{Fixed: time.Duration(it.TimeLimit)},
			},
		}
		for _, name := range it.Scenarios {
			e.Scenarios = append(e.Scenarios, scenarioPath(path, name))
		}
		if len(it.Scenarios) == 0 && it.Within == "" {
			e.Scenarios, e.Fitting = scenarios.NamesIn(cmp.Or(cluster.World(doc.On), cluster.Sim)), true
		}
		s.Entries = append(s.Entries, e)
	}
	return s, nil
}

// check validates the document and applies its defaults to the entries.
func (doc *document) check(locks gate.Locks, path string, p *scenarios.Places) {
	checkNumbers(p, "", doc.Seed, doc.Seeds, doc.TTL)
	if p.Has("/baseline") && doc.Baseline == "" {
		p.Fail("/baseline", "expected the path of a file")
	}
	if len(doc.Runs) == 0 && !p.Has("/test") {
		p.Fail("/runs", "the suite has no runs: add runs: with a list of locks and scenarios")
	}
	if len(doc.Runs) > 0 {
		runsScenarios := func(it item) bool { return it.Within == "" }
		refuseKeys(p, applies.Suite, "", applies.Facts{applies.Scenarios: slices.ContainsFunc(doc.Runs, runsScenarios)})
	}
	for i := range doc.Runs {
		it, at := &doc.Runs[i], fmt.Sprintf("/runs/%d", i)
		if !p.Has(at + "/seed") {
			it.Seed = doc.Seed
		}
		if !p.Has(at + "/seeds") {
			it.Seeds = doc.Seeds
		}
		if !p.Has(at + "/ttl") {
			it.TTL = doc.TTL
		}
		checkNumbers(p, at, it.Seed, it.Seeds, it.TTL)
		for j, word := range it.Locks {
			if _, wrong := locks.NamedIn(path, []string{word}); infile.IsYAML(wrong) {
				p.Fail(itemPath(p, at+"/locks", j), "%s is not a valid lock file: run holdfast check-adapter to see why", wrong)
			} else if wrong != "" {
				p.Word(itemPath(p, at+"/locks", j), word, locks.Words())
			}
		}
		for j, name := range it.Scenarios {
			checkScenario(p, itemPath(p, at+"/scenarios", j), path, name)
		}
		refuseKeys(p, applies.Item, at, it.facts(p, at, path))
		it.checkRandom(p, at)
		it.checkMargin(p, at, path)
		for _, list := range []struct {
			key string
			n   int
		}{{"locks", len(it.Locks)}, {"scenarios", len(it.Scenarios)}} {
			if p.Has(at+"/"+list.key) && list.n == 0 {
				p.Fail(at+"/"+list.key, "the list is empty: leave %s out to run all that apply", list.key)
			}
		}
	}
}

// refuseKeys reports the keys of the mapping at a path that have no effect, given the facts.
func refuseKeys(p *scenarios.Places, place, at string, facts applies.Facts) {
	for _, r := range facts.Refusals(place, func(key string) bool { return p.Has(at + "/" + key) }) {
		p.Fail(at+"/"+r.Setting, "%v", r)
	}
}

// facts returns the conditions on an item.
func (it *item) facts(p *scenarios.Places, at, path string) applies.Facts {
	isRandom := func(name string) bool {
		s, err := runs.Executor{}.LoadScenario(scenarioPath(path, name))
		return err != nil || s.Random != nil // checkScenario reports the error
	}
	hasBounds := p.Has(at + "/within")
	return applies.Facts{
		applies.ItemBounds: hasBounds, applies.Scenarios: !hasBounds,
		applies.RandomFaults: slices.ContainsFunc(it.Scenarios, isRandom),
	}
}

// checkRandom validates the keys that replace the settings of a random nemesis.
func (it *item) checkRandom(p *scenarios.Places, at string) {
	for i, name := range it.Nemesis {
		p.Word(itemPath(p, at+"/nemesis", i), name, family.Words())
	}
	if p.Has(at+"/nemesis-interval") && !scenarios.IsNemesisInterval(it.NemesisInterval) {
		p.Fail(at+"/nemesis-interval", "nemesis-interval: %s", scenarios.NemesisIntervalRange)
	}
	if p.Has(at+"/time-limit") && !scenarios.IsTimeLimit(time.Duration(it.TimeLimit)) {
		p.Fail(at+"/time-limit", "time-limit: %s", scenarios.TimeLimitRange)
	}
}

// itemPath returns the document path of a list item, or of the scalar that stands for a list of one.
func itemPath(p *scenarios.Places, list string, i int) string {
	if at := fmt.Sprintf("%s/%d", list, i); p.Has(at) {
		return at
	}
	return list
}

// checkNumbers validates the fields that the document and its entries have in common.
func checkNumbers(p *scenarios.Places, at string, seed, seeds int, ttl yamlfile.Duration) {
	if p.Has(at+"/seed") && seed < 0 {
		p.Fail(at+"/seed", "a seed is a whole number from 0 up")
	}
	if p.Has(at+"/seeds") && (seeds < 1 || seeds > gate.MaxRuns) {
		p.Fail(at+"/seeds", "seeds: expected a number from 1 to %d", gate.MaxRuns)
	}
	if d := time.Duration(ttl); p.Has(at+"/ttl") && (d < impl.LeastTTL || d > impl.MostTTL) {
		p.Fail(at+"/ttl", "ttl: expected a duration from %v to %v", impl.LeastTTL, impl.MostTTL)
	}
}

func checkScenario(p *scenarios.Places, at, path, name string) {
	if !runs.IsPath(name) {
		p.Word(at, name, scenarios.Names())
		return
	}
	if _, err := scenarios.ReadFile(gate.RelativeTo(path, name)); err != nil {
		p.Fail(at, "%v", err)
	}
}

// scenarioPath returns a built-in name unchanged, and resolves a path relative to the suite file.
func scenarioPath(path, name string) string {
	if runs.IsPath(name) {
		return gate.RelativeTo(path, name)
	}
	return name
}
