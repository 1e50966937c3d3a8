package backend

import (
	"context"
	"database/sql"
	"slices"

	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/app/wire"
)

// definition is an object of a schema that evaluates an expression.
type definition struct {
	// description names the object for users.
	description string
	// name is how a query reaches the object: by a function, a view or a table. It is empty for an object that decides
	// nothing, such as a constraint. column is set for a default.
	name, column string
	text         string
}

// postgresDefinitions lists the definitions of a database. The objects of PostgreSQL itself have OIDs below 16384.
const postgresDefinitions = `
SELECT pg_describe_object(objects.tableoid, objects.oid, 0), upper(coalesce(relname, function, '')),
	upper(coalesce(attname, '')), definition
FROM (
	SELECT tableoid, oid, adrelid AS relation, adnum, NULL AS function, pg_get_expr(adbin, adrelid) AS definition
		FROM pg_attrdef
	UNION ALL SELECT tableoid, oid, NULL, NULL, proname::text, pg_get_functiondef(oid)
		FROM pg_proc WHERE prokind IN ('f', 'p')
	UNION ALL SELECT tableoid, oid, ev_class, NULL, NULL, pg_get_ruledef(oid) FROM pg_rewrite
	UNION ALL SELECT tableoid, oid, NULL, NULL, NULL, pg_get_constraintdef(oid) FROM pg_constraint
	UNION ALL SELECT tableoid, oid, tgrelid, NULL, NULL, pg_get_triggerdef(oid) FROM pg_trigger
	UNION ALL SELECT tableoid, oid, NULL, NULL, NULL, typdefault FROM pg_type
	UNION ALL SELECT tableoid, oid, polrelid, NULL, NULL,
		concat(pg_get_expr(polqual, polrelid), ' ', pg_get_expr(polwithcheck, polrelid)) FROM pg_policy
) objects
LEFT JOIN pg_class ON pg_class.oid = relation LEFT JOIN pg_attribute ON attrelid = relation AND attnum = adnum
WHERE objects.oid >= 16384 AND definition IS NOT NULL ORDER BY 1`

// mysqlDefinitions needs the name of a database twice. If that is empty, it lists all databases of the user's.
const mysqlDefinitions = `
SELECT '', upper(name), upper(field), definition FROM (
	SELECT table_schema AS db, table_name AS name, column_name AS field,
		concat_ws(' ', column_default, extra) AS definition
		FROM information_schema.columns WHERE column_default IS NOT NULL OR extra <> ''
	UNION ALL SELECT routine_schema, routine_name, '', routine_definition FROM information_schema.routines
	UNION ALL SELECT table_schema, table_name, '', view_definition FROM information_schema.views
	UNION ALL SELECT trigger_schema, event_object_table, '', action_statement FROM information_schema.triggers
) objects
WHERE definition IS NOT NULL AND (db = ? OR ? = '')
	AND db NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema')
ORDER BY 2, 3`

func queryDefinitions(ctx context.Context, db *sql.DB, s Server) (all []definition, err error) {
	query, arguments := postgresDefinitions, []any(nil)
	if s.Protocol == wire.MySQL {
		query, arguments = mysqlDefinitions, []any{s.Database, s.Database}
	}
	rows, err := db.QueryContext(ctx, query, arguments...)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	for rows.Next() {
		var d definition
		if err := rows.Scan(&d.description, &d.name, &d.column, &d.text); err != nil {
			return nil, err
		}
		all = append(all, d)
	}
	return all, rows.Err()
}

// schemas is what the definitions in the user's databases do with their clocks.
type schemas struct {
	trace.RealClock
	// compares is true if a definition in PostgreSQL compares a time with the clock.
	compares bool
	// rewritten describes the definitions in which holdfast has replaced the clock, and will not restore it.
	rewritten []string
}

// add adds the definitions of one database.
func (s *schemas) add(protocol string, definitions []definition) {
	for _, d := range definitions {
		compares := wire.DefinitionComparesClock(d.text)
		s.compares = s.compares || compares && protocol == wire.Postgres
		switch {
		case d.column == "":
			s.Stamped = wire.AddColumns(s.Stamped, wire.DefinitionClockUse(d.text, protocol).Stamped...)
		case wire.ReadsClock(d.text):
			s.Stamped = wire.AddColumns(s.Stamped, trace.ColumnName{Table: d.name, Column: d.column})
		}
		if compares && d.column == "" {
			s.addComparing(d, definitions)
		}
	}
}

func (s *schemas) addRewritten(definitions []definition) {
	for _, d := range definitions {
		if wire.HasReplacedClock(d.text) && !slices.Contains(s.rewritten, d.description) {
			s.rewritten = append(s.rewritten, d.description)
		}
	}
}

// addComparing adds an object that compares a time with the clock, and all objects that use it.
func (s *schemas) addComparing(d definition, definitions []definition) {
	if d.name == "" || slices.Contains(s.Comparing, d.name) {
		return
	}
	s.Comparing = append(s.Comparing, d.name)
	for _, user := range definitions {
		if wire.HasName(user.text, d.name) {
			s.addComparing(user, definitions)
		}
	}
}
