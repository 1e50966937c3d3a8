package backend

import (
	"cmp"
	"database/sql"
	"fmt"
	"net/url"
	"slices"

	"github.com/holdfast-io/holdfast/internal/app/wire"
)

// drivers has, for each protocol, the names of its database/sql drivers and a package with one.
var drivers = map[string]struct {
	names []string
	path  string
}{
	wire.Postgres: {[]string{"pgx", "postgres"}, "github.com/jackc/pgx/v5/stdlib"},
	wire.MySQL:    {[]string{"mysql"}, "github.com/go-sql-driver/mysql"},
}

// CheckDriver returns an error if s is a database for which the program has no driver.
func CheckDriver(s Server) error {
	if s.Protocol == wire.HTTP {
		return nil
	}
	_, err := driverOf(s)
	return err
}

func driverOf(s Server) (string, error) {
	known := drivers[s.Protocol]
	for _, name := range known.names {
		if slices.Contains(sql.Drivers(), name) {
			return name, nil
		}
	}
	return "", fmt.Errorf("a database/sql driver is needed to see which queries at %s wait for a lock: add import _ %q", s.Address, known.path)
}

func openDatabase(s Server) (*sql.DB, error) {
	driver, err := driverOf(s)
	if err != nil {
		return nil, err
	}
	if s.Protocol == wire.MySQL {
		return sql.Open(driver, fmt.Sprintf("%s:%s@tcp(%s)/", cmp.Or(s.User, "root"), s.Password, s.Address))
	}
	u := url.URL{Scheme: "postgres", Host: s.Address, User: url.User(s.User), Path: s.Database}
	if s.Password != "" {
		u.User = url.UserPassword(s.User, s.Password)
	}
	if driver == "postgres" { // lib/pq requires TLS by default
		u.RawQuery = "sslmode=disable"
	}
	return sql.Open(driver, u.String())
}
