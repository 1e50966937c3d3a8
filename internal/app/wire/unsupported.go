package wire

import (
	"net"
	"net/url"
	"os"
	"slices"
	"strings"
)

// UnsupportedAdvice follows the name of a protocol that holdfast does not support.
const UnsupportedAdvice = "which holdfast does not support. " +
	"For the test, configure the program to do without it, or to use Redis or its database in its place"

// unsupported has the protocols that applications often use, and that holdfast can neither simulate nor pass on.
var unsupported = []struct {
	title          string
	schemes, ports []string
}{
	{"AMQP (RabbitMQ)", []string{"amqp", "amqps", "pyamqp"}, []string{"5671", "5672"}},
	{"Kafka", []string{"kafka"}, []string{"9092", "29092"}},
	{"RocketMQ", nil, []string{"9876", "10911"}},
	{"ActiveMQ", nil, []string{"61616"}},
	{"NATS", []string{"nats"}, []string{"4222"}},
	{"MQTT", []string{"mqtt", "mqtts"}, []string{"1883", "8883"}},
	{"Pulsar", []string{"pulsar"}, []string{"6650"}},
	{"MongoDB", []string{"mongodb"}, []string{"27017"}},
	{"Cassandra", []string{"cassandra"}, []string{"9042"}},
	{"SQL Server", []string{"mssql", "sqlserver"}, []string{"1433"}},
	{"Oracle Database", []string{"oracle"}, []string{"1521"}},
	{"Memcached", []string{"memcache", "memcached"}, []string{"11211"}},
	{"ZooKeeper", []string{"zookeeper"}, []string{"2181"}},
	{"gRPC", []string{"grpc", "grpcs"}, []string{"4317", "7233", "9848", "50051"}},
}

// IsUnsupportedStore reports whether such a protocol, by its name, is that of a server which may have a program's data.
func IsUnsupportedStore(title string) bool {
	stores := []string{"MongoDB", "Cassandra", "SQL Server", "Oracle Database", "Memcached", "ZooKeeper"}
	return slices.Contains(stores, title)
}

// UnsupportedScheme returns the name of the protocol of some URLs if holdfast does not support it, and otherwise "".
func UnsupportedScheme(scheme string) string {
	scheme, _, _ = strings.Cut(scheme, "+")
	for _, protocol := range unsupported {
		if slices.Contains(protocol.schemes, scheme) {
			return protocol.title
		}
	}
	return ""
}

// UnsupportedAt is [UnsupportedScheme] for a host and a port. It goes by a URL in the environment that has this port,
// or else by the usual ports.
func UnsupportedAt(address string) string {
	_, port, err := net.SplitHostPort(address)
	if err != nil {
		return ""
	}
	for _, entry := range os.Environ() {
		_, value, _ := strings.Cut(entry, "=")
		if u, err := url.Parse(value); err == nil && u.Port() == port {
			return UnsupportedScheme(u.Scheme)
		}
	}
	for _, protocol := range unsupported {
		if slices.Contains(protocol.ports, port) {
			return protocol.title
		}
	}
	return ""
}
