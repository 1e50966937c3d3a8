package deployment

import (
	"net"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strings"
)

var (
	// storeName matches the scheme of a store's URL, or the path of its Unix socket.
	storeName = regexp.MustCompile(`(?i)redis|valkey|postgres|pgsql|mysql|mariadb`)
	// storePorts has the defaults of PostgreSQL, PgBouncer and MySQL, and of Redis in other topologies.
	storePorts = []string{"5432", "6432", "3306", sentinelPort, clusterPort}
)

// LooksLikeStore reports whether an address is probably a Redis server or a database that the user
// could have named. The address is a host and a port, or the path of a Unix socket.
func LooksLikeStore(address string) bool {
	_, port, err := net.SplitHostPort(address)
	if err != nil {
		return storeName.MatchString(address)
	}
	isInEnvironment := slices.ContainsFunc(os.Environ(), func(entry string) bool {
		_, value, _ := strings.Cut(entry, "=")
		u, err := url.Parse(value)
		return err == nil && storeName.MatchString(u.Scheme) && u.Port() == port
	})
	return isInEnvironment || looksLikeRedis(port) || slices.Contains(storePorts, port)
}
