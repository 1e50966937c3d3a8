// Package suite provides the suites of package gate with holdfast's built-in locks. Package gate
// itself does not link them.
package suite

import (
	"github.com/holdfast-io/holdfast/campaign/gate"
	"github.com/holdfast-io/holdfast/scenarios"
	"github.com/holdfast-io/holdfast/store"
)

// Aliases for the types of package gate.
//
// Deprecated: Use the same names in package gate.
type (
	// Entry is [gate.Entry].
	Entry = gate.Entry
	// Job is [gate.Job].
	Job = gate.Job
	// Shard is [gate.Shard].
	Shard = gate.Shard
)

// Baseline is [store.Baseline].
//
// Deprecated: Use [store.Baseline].
type Baseline = store.Baseline

// Constants of package gate.
//
// Deprecated: Use the same names in package gate.
const (
	MaxRuns        = gate.MaxRuns
	MaxShards      = gate.MaxShards
	Quick          = gate.Quick
	Standard       = gate.Standard
	Thorough       = gate.Thorough
	FileName       = gate.FileName
	BaselineSchema = gate.BaselineSchema
	LeastTTL       = gate.LeastTTL
	MostTTL        = gate.MostTTL
)

// Suite is [gate.Suite] with the locks of the catalogue.
type Suite gate.Suite

// Jobs is [gate.Suite.Jobs].
func (s *Suite) Jobs(load func(string) (*scenarios.Scenario, error)) ([]gate.Job, error) {
	return (*gate.Suite)(s).Jobs(Catalogue(), load)
}

// Misspelt is [gate.Suite.Misspelt].
func (s *Suite) Misspelt(b *store.Baseline) []string {
	return (*gate.Suite)(s).Misspelt(Catalogue(), b)
}

// Names is [gate.Names].
//
// Deprecated: Use [gate.Names].
func Names() []string { return gate.Names() }

// Named is [gate.Named].
func Named(name string) (*Suite, error) {
	s, err := gate.Named(name)
	return (*Suite)(s), err
}

// Parse is [gate.Parse].
func Parse(path string, data []byte) (*Suite, error) {
	s, err := gate.Parse(Catalogue(), path, data)
	return (*Suite)(s), err
}

// ReadFile is [gate.ReadFile].
func ReadFile(path string) (*Suite, error) {
	s, err := gate.ReadFile(Catalogue(), path)
	return (*Suite)(s), err
}

// Schema is [gate.Schema].
//
// Deprecated: Use [gate.Schema].
func Schema() []byte { return gate.Schema() }

// ParseShard is [gate.ParseShard].
//
// Deprecated: Use [gate.ParseShard].
func ParseShard(s string) (gate.Shard, error) { return gate.ParseShard(s) }

// ByRounds is [gate.ByRounds].
//
// Deprecated: Use [gate.ByRounds].
func ByRounds(jobs []gate.Job) []gate.Job { return gate.ByRounds(jobs) }

// Fingerprint is [gate.Fingerprint].
//
// Deprecated: Use [gate.Fingerprint].
func Fingerprint(jobs []gate.Job, load func(string) (*scenarios.Scenario, error)) (string, error) {
	return gate.Fingerprint(jobs, load)
}

// ReadBaseline is [store.ReadBaseline].
//
// Deprecated: Use [store.ReadBaseline].
func ReadBaseline(path string) (*store.Baseline, error) { return store.ReadBaseline(path) }
