package wire

import (
	"bytes"
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"regexp"
	"strings"

	"github.com/holdfast-io/holdfast/internal/world/framing"
)

// isMySQLControl relies on the packet number, which is 0 at the start of a command.
func isMySQLControl(b []byte) bool {
	const quit = "\x01\x00\x00\x00\x01"
	return len(b) >= mysqlHeader && b[3] != 0 || string(b) == quit
}

// withoutStatementIDs removes the IDs of prepared statements, which the server numbers across connections.
func withoutStatementIDs(b []byte) []byte {
	const reset, idEnd = 0x1a, 5
	commands := []byte{mysqlExecute, mysqlFetch, mariaDBBulkExec, mysqlSendLongData, mysqlCloseStatement, reset}
	b = bytes.Clone(b)
	for _, payload, rest, ok := cutMySQLPacket(b); ok; _, payload, rest, ok = cutMySQLPacket(rest) {
		if len(payload) >= idEnd && bytes.Contains(commands, payload[:1]) {
			clear(payload[1:idEnd])
		}
	}
	return b
}

func isMySQLCancellation(b []byte) bool {
	const kill = "\x03KILL "
	payload := b[min(mysqlHeader, len(b)):]
	return bytes.EqualFold(payload[:min(len(kill), len(payload))], []byte(kill))
}

func namesMySQLSession(b []byte) bool {
	const killWithin = 32 // after the packet's header and the query's attributes
	return containsFold(b[:min(len(b), killWithin)], "kill ")
}

func mysqlSource(s framing.Server, _ string) string {
	return fmt.Sprintf("%s:%s@tcp(%s)/", cmp.Or(s.User, "root"), s.Password, s.Address)
}

// innodbLocks matches a transaction that has locks or waits for one.
var innodbLocks = regexp.MustCompile(`(?m)^(LOCK WAIT )?[1-9]\d* lock struct.*\n\w+ thread id (\d+),`)

// mysqlWaits reads InnoDB's status, because information_schema.INNODB_TRX is up to 0.1 s old.
// That does not say who waits for whom, so every other session with a lock counts as a blocker.
func mysqlWaits(ctx context.Context, db *sql.DB, session uint32) (waiting bool, blockers []uint32, err error) {
	var state sql.NullString
	stateQuery := fmt.Sprintf("SELECT max(STATE) FROM information_schema.PROCESSLIST WHERE ID = %d", session)
	err = db.QueryRowContext(ctx, stateQuery).Scan(&state)
	waitsForTable := strings.HasPrefix(state.String, "Waiting for") && strings.HasSuffix(state.String, "lock")
	if err != nil || state.String == "User lock" || waitsForTable {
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
