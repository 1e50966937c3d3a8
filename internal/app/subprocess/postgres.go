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
// deployment and its locks. The function notify gets sentences about the use of the cache.
func (o *Options) CreateDatabase(s runner.Setting, notify func(string)) (remove func() error, err error) {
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
	m, err := o.newMigration(s, installation.Files(), notify)
	if err != nil {
		return nil, err
	}
	if o.Postgres, remove, err = postgres.NewTemplate(installation, library); err != nil {
		return nil, err
	}
	result, isKept := m.load(o.Postgres.Data)
	if !isKept {
		if result, err = o.migrate(s, m); err != nil {
			return nil, errors.Join(err, remove())
		}
		m.store(o.Postgres.Data, result)
	}
	o.Migrated, o.Remarks = result.Migrated, append(o.Remarks, result.Remarks...)
	return remove, nil
}

// migrate gives the template its data. The migration runs as a setup does, in a simulation of its own.
func (o *Options) migrate(s runner.Setting, m *migration) (result migrationResult, _ error) {
	if err := o.Postgres.Initialize(s.Context); err != nil {
		return result, err
	}
	own := *o
	own.Setup, own.Check, own.Clones, own.Remarks = o.Migrate, "", nil, nil
	own.Requests, own.Prepare = nil, ""
	own.Seed = ^o.Seed // or a run would draw the UUIDs that the migration has stored
	if o.Postgres.KnowsOnlyASCII {
		own.Remarks = []string{"the case of letters outside ASCII in PostgreSQL: the locale C.UTF-8 is missing"}
	}
	var b Builder
	defer b.Close()
	a, err := b.build(s.Context, own)
	if err != nil {
		return result, err
	}
	if o.Migrate != "" {
		s.Seed = own.Seed
		if result, err = m.run(a, s, o); err != nil {
			return result, err
		}
		own.Remarks = result.Remarks
	}
	o.Postgres, err = own.saveDatabase(s.Context, b.database)
	result.Remarks = own.Remarks
	return result, err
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
