// Package scenarios defines which faults are injected when, and which results are expected of
// each lock. It contains the built-in YAML files, a loader whose errors give file, line and
// column, the published JSON Schema, and the rules that select a lock's topology and
// expectations.
//
// The package neither runs nor checks anything: see package nemesis for faults and triggers,
// and package harness for runs. The keys of a scenario file correspond to the fields of
// [Scenario] and its component types.
//
// To add a scenario, write NAME.yaml in this directory, where it is found automatically. Start it with a comment that
// gives its timeline in TTLs and its source, require coverage, and run it with many seeds. TestTheTable fails until it
// lists the results. TestParity in tests/worlds runs the scenario on real servers, where it must get the same verdict.
//
// It may import checker, and all that checker may import.
package scenarios
