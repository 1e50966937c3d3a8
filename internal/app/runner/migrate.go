package runner

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// Migrate runs [App.Setup] alone, as the migration of a database. It returns the virtual time that later runs must
// skip, so that no row is from their future; see [App.Migrated].
func (a *App) Migrate(s Setting) (time.Duration, error) {
	s.Fresh, s.migrates = true, true
	t := a.Run(plan.Plan{}, s)
	switch {
	case t.Error != "":
		return 0, errors.New(t.Error)
	case strings.Contains(t.Unknown, s.CommandName()):
		return 0, errors.New(t.Unknown)
	case t.Unknown != "":
		return 0, fmt.Errorf("%s could not be run: %s", s.CommandName(), t.Unknown)
	}
	return t.Began, nil
}

// CPULimit returns the CPU time that a process of the migration may use, or else 0 for the usual limits. Django
// computes for minutes to apply a few hundred migrations.
func (s *Setting) CPULimit() time.Duration {
	if s.migrates {
		return 20 * time.Minute
	}
	return 0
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
