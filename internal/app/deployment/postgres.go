package deployment

import (
	"cmp"
	"net"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/internal/app/wire"
)

// PostgresAddress is where the environment leads programs to holdfast's own PostgreSQL.
const PostgresAddress = "127.0.0.1:5432"

// PostgresServers returns the addresses of holdfast's own PostgreSQL. It answers on every host, at the usual ports and
// at those that the user's environment names.
func PostgresServers() (servers []wire.Server) {
	const secondInstance = "5433"
	protocol := wire.Lookup(wire.Postgres)
	ports := append([]string{protocol.Port, secondInstance, os.Getenv("PGPORT")}, protocol.OtherPorts...)
	for _, entry := range os.Environ() {
		_, value, _ := strings.Cut(entry, "=")
		if u := parsePostgresURL(strings.TrimPrefix(value, "jdbc:")); u != nil {
			ports = append(ports, u.Port())
		}
	}
	for _, port := range slices.DeleteFunc(ports, func(port string) bool { return port == "" }) {
		address := net.JoinHostPort("localhost", port)
		servers = append(servers, wire.Server{Protocol: wire.Postgres, Address: address, Managed: true})
	}
	return servers
}

// parsePostgresURL returns nil if the text is no URL of PostgreSQL.
func parsePostgresURL(text string) *url.URL {
	u, err := url.Parse(text)
	if err != nil || !strings.HasPrefix(u.Scheme, "postgres") {
		return nil
	}
	return u
}

// schemeWithDriver matches a setting of DATABASE_URL whose scheme selects a driver of SQLAlchemy.
var schemeWithDriver = regexp.MustCompile(
	`(?m)^\x{FEFF}?\s*(?:export\s+)?DATABASE_URL\s*=\s*["']?(postgres\w*\+\w+)://`)

// ownScheme returns the scheme for DATABASE_URL, with the driver that the user's own value names. That value may be in
// the file .env, which the libraries that read it rank below the environment.
func ownScheme() string {
	settings := "DATABASE_URL=" + os.Getenv("DATABASE_URL")
	if info, err := os.Stat(".env"); err == nil && info.Mode().IsRegular() && os.Getenv("DATABASE_URL") == "" {
		text, _ := os.ReadFile(".env") // the program cannot read it either
		settings = string(text)
	}
	if match := schemeWithDriver.FindStringSubmatch(settings); match != nil {
		return match[1]
	}
	return "postgresql"
}

// PostgresEnvironment returns the environment variables that lead a program to holdfast's own PostgreSQL: at
// [PostgresAddress], or at the Unix socket in a directory if that is not empty.
func PostgresEnvironment(socketDir string) []string {
	host, port, _ := net.SplitHostPort(PostgresAddress)
	location := PostgresAddress + "/" + wire.ManagedName
	u := url.URL{Scheme: ownScheme(), User: url.User(wire.ManagedName), Host: PostgresAddress, Path: wire.ManagedName}
	if socketDir != "" {
		u.RawQuery = url.Values{"host": {socketDir}}.Encode()
	}
	return []string{
		"DATABASE_URL=" + u.String(), "JDBC_DATABASE_URL=jdbc:postgresql://" + location + "?user=" + wire.ManagedName,
		"PGHOST=" + cmp.Or(socketDir, host), "PGPORT=" + port, "PGSSLMODE=disable", "PGCHANNELBINDING=disable",
		"PGUSER=" + wire.ManagedName, "PGPASSWORD=unused", "PGDATABASE=" + wire.ManagedName,
	}
}
