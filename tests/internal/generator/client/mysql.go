package client

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net/url"
	"strings"

	_ "github.com/go-sql-driver/mysql" // with its usual settings

	"github.com/holdfast-io/holdfast/tests/internal/generator/program"
)

// mysqlDialect translates the statements of the programs.
var mysqlDialect = strings.NewReplacer(
	program.InsertLease, "INSERT IGNORE INTO leases (name, owner) VALUES ($key, $token)",
	"ON CONFLICT (name) DO UPDATE SET owner = excluded.owner, expires = excluded.expires WHERE leases.expires < now()",
	"ON DUPLICATE KEY UPDATE owner = IF(expires < NOW(6), VALUES(owner), owner), "+
		"expires = IF(expires < NOW(6), VALUES(expires), expires)",
	"pg_try_advisory_lock(hashtext($key))", "GET_LOCK($key, 0)",
	"pg_advisory_unlock(hashtext($key))", "RELEASE_LOCK($key)",
	"$ttl * interval '1 millisecond'", "INTERVAL $ttl * 1000 MICROSECOND",
	"SELECT $name || ':' || worker FROM generate_series(1, 20) AS worker",
	"WITH RECURSIVE w (n) AS (SELECT 1 UNION SELECT n + 1 FROM w WHERE n < 20) SELECT CONCAT($name, ':', n) FROM w",
	"now()", "NOW(6)", "name text", "name varchar(200)", "timestamptz", "datetime(6)", "timestamp(6)", "datetime(6)",
)

// mysqlSession is one connection.
type mysqlSession struct {
	pool *sql.DB
	conn *sql.Conn
}

func connectMySQL(ctx context.Context, zoneHours int) (*mysqlSession, error) {
	source := "worker:plain@tcp(database:3306)/shop"
	if zoneHours != 0 {
		source += "?time_zone=" + url.QueryEscape(fmt.Sprintf("'%+03d:00'", zoneHours))
	}
	pool, err := sql.Open("mysql", source)
	if err != nil {
		return nil, err
	}
	conn, err := pool.Conn(ctx)
	if err != nil {
		return nil, errors.Join(err, pool.Close())
	}
	return &mysqlSession{pool, conn}, nil
}

func (s *mysqlSession) close() {
	_ = s.conn.Close() // a fault may have closed it
	_ = s.pool.Close()
}

// execute returns the reply that PostgreSQL would give.
func (s *mysqlSession) execute(ctx context.Context, statement string, vars program.Vars) (string, error) {
	var parameters []any
	text := variable.ReplaceAllStringFunc(mysqlDialect.Replace(statement), func(name string) string {
		parameters = append(parameters, vars.Value(name))
		return "?"
	})
	if !strings.HasPrefix(text, "SELECT") {
		result, err := s.conn.ExecContext(ctx, text, parameters...)
		if err != nil {
			return "", err
		}
		count, err := result.RowsAffected()
		return fmt.Sprint(min(count, 1)), err // an upsert counts an updated row twice
	}
	var value sql.NullString
	err := s.conn.QueryRowContext(ctx, text, parameters...).Scan(&value)
	if err != nil && !errors.Is(err, sql.ErrNoRows) {
		return "", err
	}
	if statement == program.TryAdvisoryLock || statement == program.AdvisoryUnlock {
		return map[bool]string{true: "t", false: "f"}[value.String == "1"], nil
	}
	return value.String, nil
}
