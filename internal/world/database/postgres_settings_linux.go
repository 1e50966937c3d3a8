package database

import (
	"context"
	"database/sql"
)

// otherSettings returns the statements that copy the settings of another database, and the names of the settings that
// they leave out. Among several databases, the application's is not known. Some settings would have changed what the
// migration has done without them, and a list cannot be quoted as one text.
const otherSettings = `
WITH others AS (
  SELECT oid, datname FROM pg_database WHERE NOT datistemplate AND datname <> current_database()
), settings AS (
  SELECT datname, setrole, name, substr(setting, length(name) + 2) AS value,
    (SELECT count(*) FROM others) = 1
      AND name !~ '^(search_path|role|default_transaction_read_only|temp_tablespaces|.*_libraries)$' AS is_copied
  FROM others JOIN pg_db_role_setting ON setdatabase = others.oid,
    unnest(setconfig) AS setting, split_part(setting, '=', 1) AS name
)
SELECT
  coalesce(string_agg(format('ALTER ROLE %s IN DATABASE %I SET %I = %L',
    coalesce(nullif(setrole, 0)::regrole::text, 'ALL'), current_database(), name, value
  ), ';') FILTER (WHERE is_copied), ''),
  coalesce(string_agg(DISTINCT format('%s in %I', name, datname), ', ') FILTER (WHERE NOT is_copied), '')
FROM settings`

// adoptSettings gives the database that programs use the settings of the database that a migration has created, whose
// name leads there too. It returns the settings that have no effect, as in "search_path in shop", or "".
func (p *postgres) adoptSettings(ctx context.Context) (skipped string, err error) {
	err = p.asSuperuser(ctx, func(ctx context.Context, db *sql.DB) error {
		var statements string
		if err := db.QueryRowContext(ctx, otherSettings).Scan(&statements, &skipped); err != nil || statements == "" {
			return err
		}
		_, err := db.ExecContext(ctx, statements)
		return err
	})
	return skipped, err
}
