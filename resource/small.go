//go:build small

package resource

import (
	"context"

	"github.com/holdfast-io/holdfast/internal/system/small"
)

// SQLite and Postgres are not in a small program.
type (
	SQLite   struct{ Builtin }
	Postgres struct{ Builtin }
)

// OpenSQLite says that there is no SQLite.
func OpenSQLite(_ context.Context, p Place, _ Rule) (*SQLite, error) {
	return nil, p.Failed("open the database", small.Err)
}

// OpenPostgres says that there is no PostgreSQL.
func OpenPostgres(_ context.Context, p Place, _ Rule) (*Postgres, error) {
	return nil, p.Failed("connect", small.Err)
}
