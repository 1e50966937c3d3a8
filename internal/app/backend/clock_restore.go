package backend

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"

	"github.com/holdfast-io/holdfast/internal/app/wire"
)

// redefinitions lists each kind of object in [postgresDefinitions], with the statements that define it again.
const redefinitions = `
SELECT pg_describe_object(tableoid, oid, 0), statement FROM (
	SELECT d.tableoid, d.oid, format('ALTER TABLE ONLY %s ALTER %I SET DEFAULT %s',
			adrelid::regclass, attname, pg_get_expr(adbin, adrelid)) AS statement
		FROM pg_attrdef d JOIN pg_attribute ON attrelid = adrelid AND attnum = adnum
	UNION ALL SELECT tableoid, oid, pg_get_functiondef(oid) FROM pg_proc WHERE prokind IN ('f', 'p')
	UNION ALL SELECT tableoid, oid, regexp_replace(pg_get_ruledef(oid), '^CREATE', 'CREATE OR REPLACE') FROM pg_rewrite
	UNION ALL SELECT tableoid, oid, format(
			'ALTER %1$s DROP CONSTRAINT %2$I; ALTER %1$s ADD CONSTRAINT %2$I %3$s',
			CASE contypid WHEN 0 THEN 'TABLE ' || conrelid::regclass ELSE 'DOMAIN ' || contypid::regtype END,
			conname, pg_get_constraintdef(oid))
		FROM pg_constraint WHERE coninhcount = 0
	UNION ALL SELECT tableoid, oid, format('DROP TRIGGER %I ON %s; %s', tgname, tgrelid::regclass, pg_get_triggerdef(oid))
		FROM pg_trigger t WHERE NOT EXISTS (SELECT FROM pg_depend WHERE objid = t.oid AND deptype IN ('P', 'I'))
	UNION ALL SELECT tableoid, oid, format('ALTER DOMAIN %s SET DEFAULT %s', oid::regtype, pg_get_expr(typdefaultbin, 0))
		FROM pg_type WHERE typdefaultbin IS NOT NULL
	UNION ALL SELECT tableoid, oid, concat(format('ALTER POLICY %I ON %s', polname, polrelid::regclass),
			' USING (' || pg_get_expr(polqual, polrelid) || ')',
			' WITH CHECK (' || pg_get_expr(polwithcheck, polrelid) || ')')
		FROM pg_policy
) objects WHERE oid >= 16384 ORDER BY 1`

// RestoreDefinitions undoes the replacement of the clock in the databases at the URLs. It finds the definitions by their
// text, so it also restores what a killed test has left. The test's sessions must have ended.
func RestoreDefinitions(urls []string) (err error) {
	in := sqlInspector{context.Background()} // it must also work after an interrupt
	for _, url := range urls {
		s, invalid := Parse(url)
		if invalid != nil || s.Protocol != wire.Postgres || CheckDriver(s) != nil {
			continue
		}
		if failed := in.inspect(s, restoreDefinitions); failed != nil {
			err = errors.Join(err, fmt.Errorf("the database at %s: %w", s.Address, failed))
		}
	}
	return err
}

func restoreDefinitions(ctx context.Context, db *sql.DB) (err error) {
	// The search has reported a server that cannot be reached, and the next test will restore its definitions.
	objects, _ := queryPairs(ctx, db, redefinitions)
	for _, object := range objects {
		description, statement := object[0], object[1]
		restored := wire.RestoreClock(statement)
		if restored == statement {
			continue
		}
		_, failed := db.ExecContext(ctx, restored)
		if failed != nil && strings.Contains(restored, " ADD CONSTRAINT ") { // the last run's rows have virtual times
			_, failed = db.ExecContext(ctx, restored+" NOT VALID")
		}
		if failed != nil {
			err = errors.Join(err, fmt.Errorf("restore the real clock in the %s: %w", description, failed))
		}
	}
	return err
}
