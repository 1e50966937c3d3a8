//go:build small

package resource

import (
	"context"

	"github.com/holdfast-io/holdfast/internal/system/small"
)

// SQLite and Postgres are stubs in a small build.
type (
	SQLite   struct{ Builtin }
	Postgres struct{ Builtin }
)

// OpenSQLite always fails in a small build.
func OpenSQLite(_ context.Context, p Place, _ Rule) (*SQLite, error) {
	return nil, p.Failed("open the database", small.Err)
}

// OpenPostgres always fails in a small build.
func OpenPostgres(_ context.Context, p Place, _ Rule) (*Postgres, error) {
	return nil, p.Failed("connect", small.Err)
}
