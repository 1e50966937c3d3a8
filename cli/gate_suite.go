package cli

import (
	"cmp"
	"errors"
	"slices"

	"github.com/spf13/cobra"

	"github.com/holdfast-io/holdfast/internal/frontend/suitefile"
	"github.com/holdfast-io/holdfast/internal/lock/adapter"
	"github.com/holdfast-io/holdfast/internal/lock/auto"
	"github.com/holdfast-io/holdfast/internal/lock/gate"
)

// readSuite returns the suite of --config. Otherwise it returns the automatic suite with the runs of holdfast.yaml,
// or only that file if there is no lock to gate.
func (f *gateFlags) readSuite(d *dependencies) (*gate.Suite, error) {
	switch {
	case f.suite != "" && f.suite != auto.Name:
		return nil, usage(testLockCommand, "there is no suite %q: leave --suite out, "+
			"and the gate picks the scenarios that fit the lock. --quick runs a part of them", f.suite)
	case f.config != "" && f.suite != "":
		return nil, usage(tryGate, "--config and --suite cannot be used together")
	case f.quick && f.update:
		return nil, usage(tryGate, "--update-baseline needs the whole suite and cannot be used with --quick")
	}
	file, err := f.readSuiteFile(d)
	if err != nil {
		return nil, err
	}
	locks, err := d.expandLocks(f.locks, tryGate)
	if err != nil {
		return nil, err
	}
	if file != nil {
		file.Only = locks
	}
	if len(locks) == 0 {
		locks = d.usersLocks(file)
	}
	if hasNoGate := len(locks) == 0 && !f.needsBuiltInSuite(); f.config != "" || file != nil && hasNoGate {
		return file, nil
	}
	s := gate.Automatic(auto.Whole, locks...)
	s.World, s.Efforts, s.Entries[0].Within = string(d.defaultWorld()), d.own.efforts(), f.within
	if f.quick {
		s.Size = auto.Quick
	}
	if file != nil {
		s.Added, s.Baseline = file, file.Baseline
	}
	return s, nil
}

func (f *gateFlags) needsBuiltInSuite() bool { return f.quick || f.within != "" }

// readSuiteFile returns the suite of --config or of holdfast.yaml, or nil if there is none to run.
func (f *gateFlags) readSuiteFile(d *dependencies) (*gate.Suite, error) {
	if f.config == "" && (f.suite != "" || !isFile(gate.FileName)) {
		return nil, nil //nolint:nilnil // there need not be a file
	}
	path := cmp.Or(f.config, gate.FileName)
	s, err := suitefile.Read(d.Locks, path)
	hasLocks := len(f.locks) > 0 || d.own != nil
	switch {
	case errors.Is(err, suitefile.ErrOnlyApplication) && f.config == "" && hasLocks:
		return nil, nil //nolint:nilnil // as above
	case err != nil && !isFile(path):
		return nil, usage(tryGate, "%v", err)
	case err != nil:
		return nil, &usageError{msg: err.Error()}
	}
	return s, nil
}

// usersLocks returns the locks of the user's program, and the lock files of a suite, which may be nil. The built-in
// locks of a suite are only there for comparison.
func (d *dependencies) usersLocks(file *gate.Suite) (locks []string) {
	if d.own != nil {
		locks = slices.Clone(d.own.names)
	}
	if file != nil {
		isBuiltIn := func(lock string) bool { return !adapter.IsFile(lock) }
		locks = append(locks, slices.DeleteFunc(file.NamedLocks(), isBuiltIn)...)
	}
	return unique(locks)
}

// overrideSuite checks the flags that replace the settings of a suite, and applies them to each of its parts.
func (f *gateFlags) overrideSuite(cmd *cobra.Command, d *dependencies, s *gate.Suite) error {
	on := f.on.String()
	if on != "" && !slices.Contains(gateWorlds(), on) {
		return unknownWord("world", on, gateWorlds(), tryGate)
	}
	for _, part := range s.Parts() {
		part.World = cmp.Or(on, part.World)
	}
	err := cmp.Or(rejectInapplicable(cmd, d.suiteFacts(s)), f.resource.parse(tryGate),
		checkDeployment(cmd, f.topology, &f.server))
	if err != nil {
		return err
	}
	for _, part := range s.Parts() {
		part.Resource, part.Server = f.resource.place, f.server
		for i := range part.Entries {
			e := &part.Entries[i]
			e.Topology, e.Nodes = cmp.Or(f.topology, e.Topology), f.nodes
			if f.seeds > 0 {
				e.Seeds = f.seeds
			}
		}
	}
	return nil
}

// inputs returns the files of a gate's whole suite, which are the same for all shards.
func (f *gateFlags) inputs(g gate.Gate) inputs {
	jobs, _ := g.Suite.Jobs(g.Locks, g.Runner.Executor.LoadScenario) // planning reports any error
	in := append(inputsOf(storeJobs(jobs)...), f.baselines.paths()...)
	for _, part := range g.Suite.Parts() {
		in = append(in, part.File)
		for _, e := range part.Entries {
			in = in.withBounds(e.Within)
		}
	}
	return in
}
