// Package backend connects a simulation to real servers that hold an application's data.
//
// Virtual time does not advance while a server works: whoever sends a request stays in system calls
// until the reply is complete, or until the request waits for a lock that another connection of
// the run holds. So the order of all exchanges is the simulator's, and a seed reproduces it.
package backend

import (
	"cmp"
	"fmt"
	"net"
	"net/url"
	"strconv"
	"strings"

	"github.com/holdfast-io/holdfast/internal/app/wire"
	"github.com/holdfast-io/holdfast/internal/files/secret"
)

// Server is a real server that the user has named.
type Server struct {
	Protocol string
	// Address is the host and port as the user wrote them.
	Address string
	// User, Password and Database are for the connection that looks for lock waits.
	User, Password, Database string
	// Clone, if set, is the database that programs reach in the place of Database.
	Clone string
}

var schemes = map[string]struct{ protocol, port string }{
	"postgres": {wire.Postgres, "5432"}, "postgresql": {wire.Postgres, "5432"},
	"mysql": {wire.MySQL, "3306"}, "mariadb": {wire.MySQL, "3306"},
	"http": {wire.HTTP, "80"},
}

// Parse reads the URL of a server, also in the forms of JDBC and SQLAlchemy.
func Parse(text string) (Server, error) {
	u, err := url.Parse(strings.TrimPrefix(text, "jdbc:"))
	if err != nil && strings.Contains(text, "@") {
		return Server{}, fmt.Errorf("%q is not a valid URL. In a password, write %% as %%25, / as %%2F and # as %%23", secret.Redact(secret.Hide(text)))
	}
	if err != nil || u.Hostname() == "" {
		return Server{}, fmt.Errorf("%q is not a URL with a host, such as postgres://user@127.0.0.1:5432/db", secret.Redact(secret.Hide(text)))
	}
	name, _, _ := strings.Cut(u.Scheme, "+")
	scheme, ok := schemes[name]
	switch {
	case strings.HasPrefix(name, "redis"):
		return Server{}, fmt.Errorf("%q: Redis is always simulated; programs find it in REDIS_URL or at port 6379", secret.Hide(text))
	case !ok:
		return Server{}, fmt.Errorf("%q: use postgres://, mysql:// or http:// (TLS is not supported)", secret.Hide(text))
	}
	port := cmp.Or(u.Port(), scheme.port)
	if number, err := strconv.ParseUint(port, 10, 16); err != nil || number == 0 {
		return Server{}, fmt.Errorf("%q: the port must be between 1 and 65535", secret.Hide(text))
	}
	password, _ := u.User.Password()
	return Server{
		Protocol: scheme.protocol, Address: net.JoinHostPort(u.Hostname(), port),
		User: cmp.Or(u.User.Username(), u.Query().Get("user")), Password: cmp.Or(password, u.Query().Get("password")),
		Database: strings.TrimPrefix(u.Path, "/"),
	}, nil
}

// Is reports whether a program's connection to address is meant for this server.
func (s Server) Is(address string) bool { return canonical(s.Address) == canonical(address) }

func canonical(address string) string {
	host, port, _ := net.SplitHostPort(strings.ToLower(address))
	if host == "localhost" || host == "::1" {
		host = "127.0.0.1"
	}
	return host + " " + port
}

// Monitor reports whether a session of a database waits for a lock. It is called outside the
// simulation. A session in a deadlock is not waiting, because the server will end that.
// blockers includes every session that it waits for, or is empty if those are not known.
type Monitor func(s Server, session uint32) (waiting bool, blockers []uint32, err error)
