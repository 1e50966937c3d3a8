package gate

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/files/infile"
	"github.com/holdfast-io/holdfast/internal/archive"
	"github.com/holdfast-io/holdfast/internal/lock/bounds"
)

// The range of a margin, in percent. A negative margin keeps a lock that is known to be unsafe from getting worse.
const leastMargin, mostMargin = -90, 1000

// margin is what a job tests: bounds, and how much harsher they may be without harm.
type margin struct {
	file    string
	bounds  bounds.Bounds
	percent float64
	// isDeployment is [judge.Margin.IsDeployment].
	isDeployment bool
}

func (m *margin) at(percent float64) bounds.Bounds { return m.bounds.Scale(percent / 100) }

// name returns the scenario name of the search.
func (m *margin) name() string { return judge.MarginPrefix + infile.BaseName(m.file) }

// ErrMargin means that the margin of an entry is invalid, although its bounds are valid.
var ErrMargin = errors.New("the margin is out of range")

// CheckMargin returns an error if the entry's bounds cannot be read, or tested with its margin.
func (e Entry) CheckMargin() error {
	_, err := e.loadMargin()
	return err
}

// loadMargin reads the entry's bounds, and applies its TTL, topology and nodes.
func (e Entry) loadMargin() (*margin, error) {
	b, err := bounds.Load(e.Within)
	if err != nil {
		return nil, err
	}
	b.TTL, b.Topology = cmp.Or(e.TTL, b.TTL), cmp.Or(cluster.Topology(e.Topology), b.Topology)
	b.Nodes = cmp.Or(e.Nodes, b.Nodes)
	if err := b.Validate(); err != nil {
		return nil, fmt.Errorf("%s with the suite's TTL and topology: %w", e.Within, err)
	}
	m := &margin{file: e.Within, bounds: b, percent: e.MarginPercent}
	if isInRange := m.percent >= leastMargin && m.percent <= mostMargin; !isInRange {
		return nil, fmt.Errorf("%w: expected a value from %d%% to %d%%", ErrMargin, leastMargin, mostMargin)
	}
	if err := m.at(m.percent).Validate(); err != nil {
		return nil, fmt.Errorf("%w for %s: %w", ErrMargin, e.Within, err)
	}
	return m, nil
}

// IsMargin reports whether the job tests a margin.
func (j Job) IsMargin() bool { return j.margin != nil }

// addMargin lists one search for each lock of an entry that has bounds.
func (l *lister) addMargin(e Entry) error {
	m, err := e.loadMargin()
	if err != nil {
		return err
	}
	locks, only := e.Locks, l.suite.Only
	switch {
	case len(locks) == 0 && len(only) == 0:
		return fmt.Errorf("the item with the bounds %s needs a lock: add locks:, or name one with --lock", e.Within)
	case len(locks) == 0:
		locks = only
	case len(only) > 0:
		locks = slices.DeleteFunc(slices.Clone(locks), func(lock string) bool { return !slices.Contains(only, lock) })
	}
	if slices.ContainsFunc(l.jobs, func(j Job) bool { return j.Name == m.name() && j.margin.file != m.file }) {
		return fmt.Errorf("%s and other bounds have the same name: give one of the files another", e.Within)
	}
	for _, lock := range locks {
		l.addMarginJob(e, m, lock)
	}
	return nil
}

// addMarginJob lists the search of one lock, unless it is listed already.
func (l *lister) addMarginJob(e Entry, m *margin, lock string) {
	job := archive.Job{
		Scenario: m.name(), Lock: lock, World: string(cluster.Sim), Topology: e.Topology,
		Server: l.known.ServerOf(lock, l.suite.Server), Nodes: l.known.NodesOf(lock, e.Nodes),
		Seed: e.Seed, TTL: m.bounds.TTL, Traits: l.suite.Traits,
	}
	if !slices.ContainsFunc(l.jobs, func(j Job) bool { return j.Job == job && j.margin.percent == m.percent }) {
		l.jobs = append(l.jobs, Job{Job: job, Index: len(l.jobs), Name: m.name(), Search: true, margin: m})
	}
}
