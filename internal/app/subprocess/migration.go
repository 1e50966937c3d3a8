package subprocess

import (
	"errors"
	"fmt"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/dbcache"
	"github.com/holdfast-io/holdfast/internal/app/runner"
	"github.com/holdfast-io/holdfast/internal/app/wiremock"
)

// migration runs the command of [Options.Migrate], or replaces it with the result of an earlier search.
type migration struct {
	dbcache.Migration
	// cache is nil if no result is kept, and usage is nil until the command has run.
	cache *dbcache.Cache
	usage *dbcache.Usage
	// notify gets the sentences that tell the user what the cache has done. They are no part of the report, which is the
	// same with and without it.
	notify func(string)
}

// migrationResult is what a migration leaves besides the data.
type migrationResult struct {
	Migrated time.Duration
	Remarks  []string
}

// newMigration gets the patterns of the files that make up the database server.
func (o *Options) newMigration(s runner.Setting, serverFiles []string, notify func(string)) (*migration, error) {
	m := &migration{Migration: dbcache.Migration{Command: o.Migrate, Patterns: o.MigrateInputs, Secrets: o.Secrets()}}
	m.notify = func(text string) { notify(m.Secrets.Redact(text)) }
	if o.Migrate == "" {
		return m, nil
	}
	err := m.ReadInputs()
	if err != nil {
		return nil, fmt.Errorf("--migrate-input %w. Correct the pattern, or remove it", err)
	}
	if m.cache, err = dbcache.Open(); err != nil {
		m.notify("the migrated database is not kept: " + err.Error())
	}
	if m.cache == nil {
		return m, nil
	}
	m.Conditions = map[string]string{
		"holdfast":            dbcache.HashFiles("/proc/self/exe"),
		"the database server": dbcache.HashFiles(serverFiles...),
		"the seed":            fmt.Sprint(o.Seed),
		"a server's option":   fmt.Sprintf("%+v %q %q %t", s.Deployment, o.Real, o.DatabaseSettings, o.IsRelease),
	}
	if o.Stubs != "" {
		stubs, err := wiremock.Read(o.Stubs)
		if err != nil {
			return nil, err
		}
		m.Conditions["a stub"] = fmt.Sprintf("%x", stubs.Digest)
	}
	return m, nil
}

// load puts the kept data into a new directory, and reports whether there is any.
func (m *migration) load(dir string) (result migrationResult, isKept bool) {
	if m.cache == nil {
		return result, false
	}
	isKept, change := m.cache.Load(&m.Migration, dir, &result)
	switch {
	case isKept:
		m.notify("reusing the migrated database, because no input of the migration has changed")
	case change != "":
		m.notify("the migration runs again, because " + change)
	}
	return result, isKept
}

// run runs the migration as the setup of an application.
func (m *migration) run(a *runner.App, s runner.Setting, o *Options) (result migrationResult, err error) {
	if m.usage, err = dbcache.NewUsage(o.Scratch); err != nil {
		return result, err
	}
	command := a.Setup.(*Command)
	command.hooks.leftovers = leftovers{} // the cache compares paths, which must be the same in every test
	command.env, command.hidden = []string{m.usage.Variable()}, m.Hidden()
	ran, err := a.Migrate(s, m.Secrets)
	m.usage.SendsSecret = ran.SendsSecret
	switch {
	case len(o.Real) > 0:
		m.usage.Unseen = "the migration may use a server of --real"
	case command.isUnobserved:
		m.usage.Unseen = "a program of the migration runs without holdfast's preload library"
	case ran.ReadsServerFiles:
		m.usage.Unseen = "the migration has the database server read a file or run a program"
	}
	return migrationResult{ran.Took, ran.Remarks}, err
}

// store keeps the data in a directory for later searches.
func (m *migration) store(dir string, result migrationResult) {
	if m.cache == nil {
		return
	}
	err := m.cache.Store(&m.Migration, m.usage, dir, result)
	if err == nil {
		return
	}
	advice := ""
	if _, isUnknown := errors.AsType[dbcache.UnknownInputsError](err); isUnknown {
		advice = ". To keep it, name the files that decide its content, as in --migrate-input 'migrations/**'"
	}
	m.notify(fmt.Sprint("the migrated database is not kept: ", err, advice))
}
