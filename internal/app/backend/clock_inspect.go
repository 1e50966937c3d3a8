package backend

import (
	"context"
	"database/sql"
	"fmt"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/wire"
	"github.com/holdfast-io/holdfast/internal/files/secret"
)

// storedExpressions lists the name and the definition of every object that evaluates an expression. The objects of
// PostgreSQL itself have OIDs below 16384.
const storedExpressions = `
SELECT pg_describe_object(tableoid, oid, 0), definition FROM (
	SELECT tableoid, oid, pg_get_expr(adbin, adrelid) AS definition FROM pg_attrdef
	UNION ALL SELECT tableoid, oid, pg_get_functiondef(oid) FROM pg_proc WHERE prokind IN ('f', 'p')
	UNION ALL SELECT tableoid, oid, pg_get_ruledef(oid) FROM pg_rewrite
	UNION ALL SELECT tableoid, oid, pg_get_constraintdef(oid) FROM pg_constraint
	UNION ALL SELECT tableoid, oid, pg_get_triggerdef(oid) FROM pg_trigger
	UNION ALL SELECT tableoid, oid, typdefault FROM pg_type
	UNION ALL SELECT tableoid, oid, concat(pg_get_expr(polqual, polrelid), ' ', pg_get_expr(polwithcheck, polrelid))
		FROM pg_policy
) objects WHERE oid >= 16384 AND definition IS NOT NULL ORDER BY 1`

// timeColumns lists the quoted names of each table and column that may have dates: by itself, or in a range, an array,
// a record or JSON.
const timeColumns = `
SELECT c.oid::regclass::text, quote_ident(attname)
FROM pg_attribute JOIN pg_class c ON c.oid = attrelid JOIN pg_type t ON t.oid = atttypid
WHERE c.oid >= 16384 AND relkind IN ('r', 'm') AND relispopulated AND relpersistence <> 't'
	AND (typcategory IN ('D', 'R', 'A', 'C') OR typname IN ('json', 'jsonb'))
ORDER BY 1, 2`

// hasLaterDate needs a table and a column.
const hasLaterDate = `
SELECT EXISTS (SELECT FROM %s t, regexp_matches(t.%s::text, '\d{4}-\d\d-\d\d', 'g') AS found(dates)
	WHERE found.dates[1] COLLATE "C" > $1 AND found.dates[1] COLLATE "C" < $2)`

const (
	// plannedAhead is how far a date may be after the virtual time, as the next run of a monthly job is. A later one
	// is taken to come from the real clock.
	plannedAhead = 32 * 24 * time.Hour
	// never is the date from which on a value stands for "never" with either clock.
	never = "2100-01-01"
)

// postgresInspector is the [inspector] of real servers.
type postgresInspector struct{ ctx context.Context }

// inspect calls f with a connection to a database.
func (in postgresInspector) inspect(s Server, f func(context.Context, *sql.DB) error) error {
	db, err := openDatabase(s)
	if err != nil {
		return inspectionFailed(secret.Error(err, s.Password))
	}
	defer db.Close()
	ctx, cancel := context.WithTimeout(in.ctx, monitorTimeout)
	defer cancel()
	return secret.Error(f(ctx, db), s.Password)
}

// comparesClock reports false if the database cannot be asked, because most programs never need the answer.
func (in postgresInspector) comparesClock(s Server) bool {
	var objects [][2]string
	_ = in.inspect(s, func(ctx context.Context, db *sql.DB) (err error) {
		objects, err = queryPairs(ctx, db, storedExpressions)
		return err
	})
	return slices.ContainsFunc(objects, func(object [2]string) bool { return wire.DefinitionComparesClock(object[1]) })
}

func (in postgresInspector) findRealTime(s Server, now time.Time) error {
	return in.inspect(s, func(ctx context.Context, db *sql.DB) error {
		if err := findRealClock(ctx, db); err != nil {
			return err
		}
		return findLaterDate(ctx, db, now.Add(plannedAhead))
	})
}

func inspectionFailed(err error) error {
	return fmt.Errorf("the database could not be inspected (%w). Give --real a user that can read all tables", err)
}

// findRealClock returns an error if an object reads the server's clock.
func findRealClock(ctx context.Context, db *sql.DB) error {
	objects, err := queryPairs(ctx, db, storedExpressions)
	if err != nil {
		return inspectionFailed(err)
	}
	for _, object := range objects {
		name, definition := object[0], object[1]
		isReplaceable, remaining := wire.RealClockIn(definition)
		if remaining != "" {
			return fmt.Errorf("the %s uses %s. %s", name, remaining, makeWorkDue)
		}
		if isReplaceable {
			return fmt.Errorf("the %s reads the real time. Let the setup drop it and create it again", name)
		}
	}
	return nil
}

// findLaterDate returns an error if a table has a date after the limit.
func findLaterDate(ctx context.Context, db *sql.DB, limit time.Time) error {
	columns, err := queryPairs(ctx, db, timeColumns)
	if err != nil {
		return inspectionFailed(err)
	}
	after := limit.UTC().Format(time.DateOnly)
	for _, pair := range columns {
		table, column := pair[0], pair[1]
		query := fmt.Sprintf(hasLaterDate, table, column)
		var exists bool
		if err := db.QueryRowContext(ctx, query, after, never).Scan(&exists); err != nil {
			return inspectionFailed(err)
		}
		if exists {
			return fmt.Errorf("%s.%s has a date after %s, which may be the real time. Let the setup delete old rows",
				table, column, after)
		}
	}
	return nil
}

// queryPairs returns the rows of a query with two columns of text.
func queryPairs(ctx context.Context, db *sql.DB, query string) (pairs [][2]string, err error) {
	rows, err := db.QueryContext(ctx, query)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	for rows.Next() {
		var pair [2]string
		if err := rows.Scan(&pair[0], &pair[1]); err != nil {
			return nil, err
		}
		pairs = append(pairs, pair)
	}
	return pairs, rows.Err()
}
