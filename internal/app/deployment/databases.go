package deployment

import (
	"net"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/app/wire"
	"github.com/holdfast-io/holdfast/internal/world/framing"
)

// suppliedDatabase describes how programs reach a database that holdfast supplies.
type suppliedDatabase struct {
	// name is the default user and database, and scheme is that of the URLs.
	name, scheme string
	// socket is the name that clients expect of a Unix socket, and socketHint is a part of its usual paths.
	socket, socketHint string
	// secondPort is the usual port of a second server on one machine.
	secondPort string
	// The environment variables from which clients take the host and the port.
	hostVariable, portVariable string
	// socketOptions returns the parameter of a URL, and the environment variables, that lead to a socket.
	socketOptions func(path string) (url.Values, []string)
	environment   []string
}

var suppliedDatabases = map[trace.Kind]suppliedDatabase{
	trace.Postgres: {
		name: framing.ManagedPostgresName, scheme: "postgresql", socket: ".s.PGSQL.5432", socketHint: "PGSQL",
		secondPort: "5433", hostVariable: "PGHOST", portVariable: "PGPORT",
		socketOptions: func(path string) (url.Values, []string) {
			return url.Values{"host": {filepath.Dir(path)}}, []string{"PGHOST=" + filepath.Dir(path)}
		},
		environment: []string{
			"PGSSLMODE=disable", "PGCHANNELBINDING=disable",
			"PGUSER=" + framing.ManagedPostgresName, "PGPASSWORD=unused", "PGDATABASE=" + framing.ManagedPostgresName,
		},
	},
	trace.MySQL: {
		name: framing.ManagedMySQLName, scheme: "mysql", socket: "mysqld.sock", socketHint: "mysql",
		secondPort: "3307", hostVariable: "MYSQL_HOST", portVariable: "MYSQL_TCP_PORT",
		socketOptions: func(path string) (url.Values, []string) {
			return url.Values{"socket": {path}}, []string{"MYSQL_HOST=localhost", "MYSQL_UNIX_PORT=" + path}
		},
	},
}

const loopback = "127.0.0.1"

func (d Deployment) databaseProtocol() *wire.Protocol { return wire.Lookup(string(d.Database)) }

// DatabaseAddress returns where the environment leads programs to holdfast's own database.
func (d Deployment) DatabaseAddress() string {
	return net.JoinHostPort(loopback, d.databaseProtocol().Port)
}

// DatabaseSocket returns the path at which clients expect the database's Unix socket in a directory.
func (d Deployment) DatabaseSocket(dir string) string {
	return filepath.Join(dir, suppliedDatabases[d.Database].socket)
}

// DatabaseVariables names the environment variables that lead to holdfast's own database.
func (d Deployment) DatabaseVariables() string {
	return "$DATABASE_URL or $" + suppliedDatabases[d.Database].hostVariable
}

// DatabaseServers returns the addresses of holdfast's own database. It answers on every host, at the usual ports and at
// those that the user's settings and environment name.
func (d Deployment) DatabaseServers() (servers []framing.Server) {
	protocol, supplied := d.databaseProtocol(), suppliedDatabases[d.Database]
	ports := []string{protocol.Port, supplied.secondPort, d.DatabasePort, os.Getenv(supplied.portVariable)}
	ports = append(ports, protocol.OtherPorts...)
	for _, entry := range os.Environ() {
		_, value, _ := strings.Cut(entry, "=")
		if u, err := url.Parse(strings.TrimPrefix(value, "jdbc:")); err == nil && d.isDatabaseScheme(u.Scheme) {
			ports = append(ports, u.Port())
		}
	}
	for _, port := range slices.DeleteFunc(ports, func(port string) bool { return port == "" }) {
		address := net.JoinHostPort("localhost", port)
		servers = append(servers, framing.Server{Protocol: protocol.Name, Address: address, Managed: true})
	}
	return servers
}

func (d Deployment) isDatabaseScheme(scheme string) bool {
	isPrefix := func(own string) bool { return strings.HasPrefix(scheme, own) }
	return slices.ContainsFunc(d.databaseProtocol().Schemes, isPrefix)
}

// schemeWithDriver matches a setting of DATABASE_URL whose scheme selects a driver of SQLAlchemy or of Rails.
var schemeWithDriver = regexp.MustCompile(
	`(?m)^\x{FEFF}?\s*(?:export\s+)?DATABASE_URL\s*=\s*["']?(\w+\+\w+|mysql2)://`)

// ownScheme returns the scheme for DATABASE_URL, with the driver that the user's own value names. That value may be in
// the file .env, which the libraries that read it rank below the environment.
func (d Deployment) ownScheme() string {
	settings := "DATABASE_URL=" + os.Getenv("DATABASE_URL")
	if info, err := os.Stat(".env"); err == nil && info.Mode().IsRegular() && os.Getenv("DATABASE_URL") == "" {
		text, _ := os.ReadFile(".env") // the program cannot read it either
		settings = string(text)
	}
	if match := schemeWithDriver.FindStringSubmatch(settings); match != nil && d.isDatabaseScheme(match[1]) {
		return match[1]
	}
	return suppliedDatabases[d.Database].scheme
}

// DatabaseEnvironment returns the environment variables that lead a program to holdfast's own database, if there is
// one: at [Deployment.DatabaseAddress], or at the Unix socket in a directory if that is not empty.
func (d Deployment) DatabaseEnvironment(socketDir string) []string {
	supplied, isSupplied := suppliedDatabases[d.Database]
	if !isSupplied {
		return nil
	}
	u := url.URL{Scheme: d.ownScheme(), User: url.User(supplied.name), Host: d.DatabaseAddress(), Path: supplied.name}
	jdbc := "jdbc:" + supplied.scheme + "://" + u.Host + "/" + supplied.name + "?user=" + supplied.name
	host := []string{supplied.hostVariable + "=" + loopback}
	if socketDir != "" {
		var query url.Values
		query, host = supplied.socketOptions(d.DatabaseSocket(socketDir))
		u.RawQuery = query.Encode()
	}
	urls := []string{"DATABASE_URL=" + u.String(), "JDBC_DATABASE_URL=" + jdbc}
	port := supplied.portVariable + "=" + u.Port()
	return slices.Concat(urls, host, []string{port}, supplied.environment)
}

// adviseOnDatabase returns what to do about a refused connection that seems to be meant for a database, or "".
func (d Deployment) adviseOnDatabase(address string) string {
	_, port, err := net.SplitHostPort(address)
	for _, kind := range []trace.Kind{trace.Postgres, trace.MySQL} {
		supplied := suppliedDatabases[kind]
		isSocket := err != nil && strings.Contains(address, supplied.socketHint)
		switch {
		case isSocket && d.Database == kind:
			return kind.Title() + "'s Unix socket is not supported: connect to " + loopback +
				", or leave the host empty"
		case port == wire.Lookup(string(kind)).Port || isSocket && kind == trace.MySQL:
			return "If that is " + kind.Title() + ", let holdfast start it with " + kind.Flag() +
				", or name a test server with --real"
		}
	}
	return ""
}

// adviseOnPort returns the first advice about an unknown address, if holdfast supplies a database.
func (d Deployment) adviseOnPort() string {
	setting := map[trace.Kind]string{trace.MySQL: ", or name its port with --mysql-setting port=NUMBER"}[d.Database]
	return "If that is " + d.Database.Title() + ", use $DATABASE_URL or port " + d.databaseProtocol().Port + setting
}
