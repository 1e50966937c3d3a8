package framing

import (
	"net"
	"strings"
)

// Server is a real server that the user has named, or holdfast's own database.
type Server struct {
	// Protocol is the name of its protocol, such as postgres.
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
