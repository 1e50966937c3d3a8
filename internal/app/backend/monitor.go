package backend

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/wire"
	"github.com/holdfast-io/holdfast/internal/files/secret"
)

const monitorTimeout = 10 * time.Second

// SQLMonitor asks PostgreSQL, MySQL and MariaDB whether a session waits for a lock. It uses the
// database/sql drivers that the program has registered, so that a user's test compiles only its own.
// The zero value is ready. It is not safe for concurrent use.
type SQLMonitor struct {
	open map[Server]*sql.DB
}

// NewMonitor returns a monitor whose connections last as long as the process.
func NewMonitor() Monitor { return new(SQLMonitor).Waits }

// Waits is a [Monitor].
func (m *SQLMonitor) Waits(s Server, session uint32) (waiting bool, blockers []uint32, err error) {
	defer func() { err = secret.Error(err, s.Password) }()
	if m.open == nil {
		m.open = map[Server]*sql.DB{}
	}
	db := m.open[s]
	if db == nil {
		if db, err = openDatabase(s); err != nil {
			return false, nil, err
		}
		db.SetConnMaxIdleTime(time.Second) // a setup that drops the database waits five seconds for other sessions
		m.open[s] = db
	}
	ctx, cancel := context.WithTimeout(context.Background(), monitorTimeout)
	defer cancel()
	if s.Protocol == wire.MySQL {
		return mysqlWaits(ctx, db, session)
	}
	var list string
	err = db.QueryRowContext(ctx, postgresWaits, int64(session)).Scan(&waiting, &list)
	for id := range strings.FieldsSeq(list) {
		blockers = append(blockers, sessionID(id))
	}
	return waiting, blockers, err
}

// Close closes the connections.
func (m *SQLMonitor) Close() (err error) {
	for _, db := range m.open {
		err = errors.Join(err, db.Close())
	}
	return err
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
