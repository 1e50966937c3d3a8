package subprocess

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/holdfast-io/holdfast/adapter/virtual"
	"github.com/holdfast-io/holdfast/internal/app/postgres"
	"github.com/holdfast-io/holdfast/internal/app/runner"
	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/app/wire"
)

// CreateDatabase sets [Options.Postgres] to a new database, after the migration if there is one. The returned function
// removes it, and must be called after the worker processes have exited. The setting needs its context, its
// deployment and its locks.
func (o *Options) CreateDatabase(s runner.Setting) (remove func() error, err error) {
	defer func() {
		if err != nil && s.Context.Err() != nil {
			err = errors.New("interrupted while the database was being prepared")
		}
	}()
	installation, err := postgres.Find()
	if err != nil {
		return nil, err
	}
	library, err := virtual.PostgresLibrary()
	if err != nil {
		return nil, err
	}
	if o.Postgres, remove, err = postgres.NewTemplate(s.Context, installation, library); err != nil {
		return nil, err
	}
	if o.Postgres.KnowsOnlyASCII {
		o.Remarks = append(o.Remarks, "the case of letters outside ASCII in PostgreSQL: the locale C.UTF-8 is missing")
	}
	if err := o.migrate(s); err != nil {
		return nil, errors.Join(err, remove())
	}
	return remove, nil
}

// migrate replaces the empty template with the migrated one. The migration runs as a setup does, in a simulation of
// its own.
func (o *Options) migrate(s runner.Setting) error {
	migration := *o
	migration.Setup, migration.Check, migration.Clones = o.Migrate, "", nil
	migration.Seed = ^o.Seed // or a run would draw the UUIDs that the migration has stored
	var b Builder
	defer b.Close()
	a, err := b.build(s.Context, migration)
	if err != nil {
		return err
	}
	if o.Migrate != "" {
		s.Seed = migration.Seed
		if o.Migrated, o.Remarks, err = a.Migrate(s); err != nil {
			return err
		}
	}
	saved, err := o.saveDatabase(s.Context, b.database)
	o.Postgres = saved
	return err
}

func (o *Options) saveDatabase(ctx context.Context, server *postgres.Server) (*postgres.Template, error) {
	switch {
	case server.IsStarted():
	case o.Migrate != "" && !o.IsRelease:
		return nil, errors.New("the migration has not connected to PostgreSQL. " +
			"Let it use $DATABASE_URL, the PG* environment variables, or any host at port 5432")
	default:
		if o.IsRelease {
			o.Remarks = append(o.Remarks, "any data from the Procfile's release: it has not connected to PostgreSQL")
		}
		if err := server.Reset(ctx, trace.Epoch.Add(-time.Second)); err != nil {
			return nil, err
		}
	}
	if err := server.Exec(ctx, wire.ReportRowsSQL); err != nil {
		return nil, fmt.Errorf("make PostgreSQL report changed rows: %w", err)
	}
	skipped, err := server.AdoptSettings(ctx)
	if err != nil {
		return nil, fmt.Errorf("apply the settings of the migration's database: %w", err)
	}
	if skipped != "" {
		o.Remarks = append(o.Remarks, "what the migration sets for "+skipped+": every name leads to one database. "+
			"Write ALTER DATABASE postgres")
	}
	return server.Save(ctx)
}
