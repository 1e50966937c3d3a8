package runner

import (
	"errors"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// Migrate runs [App.Setup] alone, as the migration of a database. It returns the virtual time that later runs must
// skip, so that no row is from their future; see [App.Migrated].
func (a *App) Migrate(s Setting) (time.Duration, error) {
	s.Fresh, s.migrates = true, true
	t := a.Run(plan.Plan{}, s)
	for _, problem := range []string{t.Error, t.Unknown} {
		if problem != "" {
			return 0, errors.New(problem)
		}
	}
	return t.Began, nil
}

// runMigration runs the setup, and notes the next full second as the end of the migration.
func (r *run) runMigration() error {
	err := r.runSetup()
	r.locked(func() { r.Began = time.Since(trace.Epoch).Truncate(time.Second) + time.Second })
	return errors.Join(err, r.setting.Context.Err())
}

// CommandName returns what messages call an actor that is no worker.
func (s *Setting) CommandName() string {
	if s.migrates {
		return "the migration"
	}
	return "the setup or the check"
}
