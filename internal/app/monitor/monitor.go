// Package monitor asks PostgreSQL, MySQL and MariaDB whether a session waits for a lock.
package monitor

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/go-sql-driver/mysql"
	_ "github.com/jackc/pgx/v5/stdlib" // the driver

	"github.com/holdfast-io/holdfast/internal/app/backend"
	"github.com/holdfast-io/holdfast/internal/app/wire"
	"github.com/holdfast-io/holdfast/internal/files/secret"
)

const timeout = 10 * time.Second

// New returns a monitor that keeps one connection to each server. It is not safe for concurrent use.
func New() backend.Monitor {
	open := map[backend.Server]*sql.DB{}
	return func(s backend.Server, session uint32) (waiting bool, blockers []uint32, err error) {
		defer func() { err = secret.Error(err, s.Password) }()
		if open[s] == nil {
			if open[s], err = connect(s); err != nil {
				return false, nil, err
			}
		}
		ctx, cancel := context.WithTimeout(context.Background(), timeout)
		defer cancel()
		if s.Protocol == wire.MySQL {
			return mysqlWaits(ctx, open[s], session)
		}
		var list string
		err = open[s].QueryRowContext(ctx, postgresWaits, int64(session)).Scan(&waiting, &list)
		for id := range strings.FieldsSeq(list) {
			blockers = append(blockers, sessionID(id))
		}
		return waiting, blockers, err
	}
}

func connect(s backend.Server) (*sql.DB, error) {
	if s.Protocol == wire.MySQL {
		c := mysql.NewConfig()
		c.Net, c.Addr, c.User, c.Passwd = "tcp", s.Address, cmp.Or(s.User, "root"), s.Password
		return sql.Open("mysql", c.FormatDSN())
	}
	u := url.URL{Scheme: "postgres", Host: s.Address, User: url.User(s.User), Path: s.Database}
	if s.Password != "" {
		u.User = url.UserPassword(s.User, s.Password)
	}
	return sql.Open("pgx", u.String())
}

// postgresWaits is true if following the blockers leads to a session that is not blocked itself,
// and lists them.
const postgresWaits = `
WITH RECURSIVE blockers(pid) AS (
	SELECT unnest(pg_blocking_pids($1::int))
	UNION SELECT unnest(pg_blocking_pids(pid)) FROM blockers)
SELECT coalesce(bool_or(cardinality(pg_blocking_pids(pid)) = 0) AND NOT bool_or(pid = $1::int), false),
	coalesce(string_agg(pid::text, ' '), '') FROM blockers`

// innodbLocks matches a transaction that has locks or waits for one.
var innodbLocks = regexp.MustCompile(`(?m)^(LOCK WAIT )?[1-9]\d* lock struct.*\n\w+ thread id (\d+),`)

// mysqlWaits reads InnoDB's status, because information_schema.INNODB_TRX is up to 0.1 s old.
// That does not say who waits for whom, so every other session with a lock counts as a blocker.
func mysqlWaits(ctx context.Context, db *sql.DB, session uint32) (waiting bool, blockers []uint32, err error) {
	var state sql.NullString
	err = db.QueryRowContext(ctx, fmt.Sprintf("SELECT max(STATE) FROM information_schema.PROCESSLIST WHERE ID = %d", session)).Scan(&state)
	if err != nil || state.String == "User lock" || strings.HasPrefix(state.String, "Waiting for") && strings.HasSuffix(state.String, "lock") {
		return err == nil, nil, err
	}
	var engine, name, status string
	if err := db.QueryRowContext(ctx, "SHOW ENGINE INNODB STATUS").Scan(&engine, &name, &status); err != nil {
		return false, nil, err
	}
	_, transactions, _ := strings.Cut(status, "\nLIST OF TRANSACTIONS FOR EACH SESSION")
	for _, m := range innodbLocks.FindAllStringSubmatch(transactions, -1) {
		if id := sessionID(m[2]); id == session {
			waiting = m[1] != ""
		} else {
			blockers = append(blockers, id)
		}
	}
	return waiting, blockers, nil
}

func sessionID(digits string) uint32 {
	id, _ := strconv.ParseUint(digits, 10, 64) // the server has printed a number
	return uint32(id)                          // as in the handshake
}
