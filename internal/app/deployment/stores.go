package deployment

import (
	"net"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/app/wire"
)

var storeName, storePorts = storeSigns()

// storeSigns returns a pattern for the scheme of a store's URL or the path of its Unix socket, and the usual ports of
// databases and of Redis in other topologies.
func storeSigns() (name *regexp.Regexp, ports []string) {
	names, ports := []string{"redis", "valkey"}, []string{sentinelPort, clusterPort}
	for _, p := range wire.Real() {
		if trace.Kind(p.Name).IsSQL() {
			names = slices.Concat(names, p.Schemes, p.OtherNames)
			ports = slices.Concat(ports, []string{p.Port}, p.OtherPorts)
		}
	}
	return regexp.MustCompile("(?i)" + strings.Join(names, "|")), ports
}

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
