package wire

import (
	"bytes"
	"context"
	"database/sql"
	"net"
	"strconv"
	"strings"
)

// Server is a real server that the user has named.
type Server struct {
	// Protocol is the name of a [Protocol].
	Protocol string
	// Address is the host and port as the user wrote them.
	Address string
	// User, Password and Database are for the connection that looks for lock waits.
	User, Password, Database string
	// UsesTLS is true for an HTTP server that expects TLS.
	UsesTLS bool
	// Clone, if set, is the database that programs reach in the place of Database.
	Clone string
	// Managed is true for holdfast's own database, which answers at the port of Address on every host. Programs
	// reach its data under any name.
	Managed bool
}

// These are the names of a managed server's default database, and of its superuser.
const ManagedPostgresName, ManagedMySQLName = "postgres", "holdfast"

// Is reports whether a program's connection to address is meant for this server.
func (s Server) Is(address string) bool {
	if s.Managed {
		return portOf(s.Address) == portOf(address)
	}
	return canonical(s.Address) == canonical(address)
}

func portOf(address string) string { return address[strings.LastIndexByte(address, ':')+1:] }

func canonical(address string) string {
	host, port, _ := net.SplitHostPort(strings.ToLower(address))
	if host == "localhost" || host == "::1" {
		host = "127.0.0.1"
	}
	return host + " " + port
}

// LockMonitor asks a database, on a connection of its own, whether a session waits for a lock.
type LockMonitor struct {
	// Drivers are the names of the database/sql drivers that fit, and Package is the import path of one.
	Drivers []string
	Package string
	// Source returns the data source name of a server for a driver.
	Source func(s Server, driver string) string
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
