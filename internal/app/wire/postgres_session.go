package wire

import (
	"bytes"
	"context"
	"database/sql"
	"net/url"
	"strings"

	"github.com/holdfast-io/holdfast/internal/world/framing"
)

// postgresFramer adds a virtual clock and resumed logins to the framer of PostgreSQL.
type postgresFramer struct {
	framing.Postgres
	// clock is nil if the session has the server's clock.
	clock *sessionClock
}

func newPostgresFramer(s framing.Server) framing.Framer {
	return &postgresFramer{Postgres: framing.Postgres{Server: s}}
}

// grantPostgresTLS turns the refusal of TLS into the reply after which a client begins its handshake.
func grantPostgresTLS(reply []byte) {
	if len(reply) == 1 {
		reply[0] = 'S'
	}
}

// isPostgresControl recognizes the startup message by its length, because that message has no type.
func isPostgresControl(b []byte) bool { return len(b) > 0 && (b[0] == 0 || b[0] == 'p' || b[0] == 'X') }

// withoutTableIDs removes the IDs of the tables that results come from. They change whenever a setup creates its
// tables again.
func withoutTableIDs(b []byte) []byte {
	const firstColumn, idSize, attributes = 7, 4, 18
	var result []byte
	for message := range postgresMessages(b) {
		result = append(result, message...)
		if message[0] != 'T' || len(message) < firstColumn {
			continue
		}
		_, column := cString(result[len(result)-len(message)+firstColumn:])
		for ; len(column) >= attributes; _, column = cString(column[attributes:]) {
			clear(column[:idSize])
		}
	}
	if len(result) != len(b) { // b begins or ends inside a message
		return b
	}
	return result
}

func isPostgresCancellation(b []byte) bool {
	const lengthSize, cancel = 4, "\x04\xd2\x16\x2e"
	return bytes.HasPrefix(b[min(lengthSize, len(b)):], []byte(cancel))
}

func namesPostgresSession(b []byte) bool {
	return containsFold(b, "pg_cancel_backend") || containsFold(b, "pg_terminate_backend")
}

// TranslateRequest gives a cancellation the key by which the server knows the session.
func (f *postgresFramer) TranslateRequest(b []byte, resumed []*Login) []byte {
	if !isPostgresCancellation(b) {
		return b
	}
	for _, l := range resumed {
		shown, real := l.sessionKeys()
		b = bytes.Replace(b, shown, real, 1)
	}
	return b
}

// TranslateReply gives each notification the process ID by which its sender knows itself.
func (f *postgresFramer) TranslateReply(b []byte, resumed []*Login) {
	if !f.Listens() {
		return
	}
	for message := range postgresMessages(b) {
		translateNotification(message, resumed)
	}
}

func translateNotification(message []byte, resumed []*Login) {
	const idSize = 4
	for _, l := range resumed {
		shown, real := l.sessionKeys()
		if message[0] == 'A' && len(real) >= idSize && bytes.HasPrefix(message[postgresHeader:], real[:idSize]) {
			copy(message[postgresHeader:], shown[:idSize])
			return
		}
	}
}

// sessionKeys returns the process ID and the secret of a PostgreSQL session, as its client and its server know
// them. Both are empty for another protocol.
func (l *Login) sessionKeys() (shown, real []byte) {
	latest := len(l.shown) - 1
	if l.shown[latest][0] != 'K' {
		return nil, nil
	}
	return l.shown[latest][postgresHeader:], l.real[latest][postgresHeader:]
}

func postgresSource(s framing.Server, driver string) string {
	u := url.URL{Scheme: "postgres", Host: s.Address, User: url.User(s.User), Path: s.Database}
	if s.Password != "" {
		u.User = url.UserPassword(s.User, s.Password)
	}
	if driver == "postgres" { // lib/pq requires TLS by default
		u.RawQuery = "sslmode=disable"
	}
	return u.String()
}

// postgresBlockers is true if following the blockers leads to a session that is not blocked itself,
// and lists them.
const postgresBlockers = `
WITH RECURSIVE blockers(pid) AS (
	SELECT unnest(pg_blocking_pids($1::int))
	UNION SELECT unnest(pg_blocking_pids(pid)) FROM blockers)
SELECT coalesce(bool_or(cardinality(pg_blocking_pids(pid)) = 0) AND NOT bool_or(pid = $1::int), false),
	coalesce(string_agg(pid::text, ' '), '') FROM blockers`

func postgresWaits(ctx context.Context, db *sql.DB, session uint32) (waiting bool, blockers []uint32, err error) {
	var list string
	err = db.QueryRowContext(ctx, postgresBlockers, int64(session)).Scan(&waiting, &list)
	for id := range strings.FieldsSeq(list) {
		blockers = append(blockers, sessionID(id))
	}
	return waiting, blockers, err
}
