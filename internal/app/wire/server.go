package wire

import (
	"bytes"
	"context"
	"database/sql"
	"strconv"

	"github.com/holdfast-io/holdfast/internal/world/framing"
)

// LockMonitor asks a database, on a connection of its own, whether a session waits for a lock.
type LockMonitor struct {
	// Drivers are the names of the database/sql drivers that fit, and Package is the import path of one.
	Drivers []string
	Package string
	// Source returns the data source name of a server for a driver.
	Source func(s framing.Server, driver string) string
	// Waits reports whether a session waits. A session in a deadlock does not, because the server will end that.
	// blockers includes every session that it waits for, or is empty if those are not known.
	Waits func(ctx context.Context, db *sql.DB, session uint32) (waiting bool, blockers []uint32, err error)
}

func sessionID(digits string) uint32 {
	id, _ := strconv.ParseUint(digits, 10, 64) // the server has printed a number
	return uint32(id)                          // as in the handshake
}

// containsFold reports whether b contains a word, which is given in lower case.
func containsFold(b []byte, word string) bool { return bytes.Contains(bytes.ToLower(b), []byte(word)) }
