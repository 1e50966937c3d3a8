package wire

import (
	"net"
	"net/url"
	"os"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// UnsupportedAdvice follows the name of a protocol that holdfast does not support.
const UnsupportedAdvice = "which holdfast does not support. " +
	"For the test, configure the program to do without it, or to use Redis or its database in its place"

// unsupported has the protocols that applications often use, and that holdfast can neither simulate nor pass on.
var unsupported = []struct {
	title          string
	role           trace.ServerRole
	schemes, ports []string
}{
	{"AMQP (RabbitMQ)", trace.Broker, []string{"amqp", "amqps", "pyamqp"}, []string{"5671", "5672"}},
	{"Kafka", trace.Broker, []string{"kafka"}, []string{"9092", "29092"}},
	{"RocketMQ", trace.Broker, nil, []string{"9876", "10911"}},
	{"ActiveMQ", trace.Broker, nil, []string{"61616"}},
	{"NATS", trace.Broker, []string{"nats"}, []string{"4222"}},
	{"MQTT", trace.Broker, []string{"mqtt", "mqtts"}, []string{"1883", "8883"}},
	{"Pulsar", trace.Broker, []string{"pulsar"}, []string{"6650"}},
	{"MongoDB", trace.Store, []string{"mongodb"}, []string{"27017"}},
	{"Cassandra", trace.Store, []string{"cassandra"}, []string{"9042"}},
	{"SQL Server", trace.Store, []string{"mssql", "sqlserver"}, []string{"1433"}},
	{"Oracle Database", trace.Store, []string{"oracle"}, []string{"1521"}},
	{"Memcached", trace.Store, []string{"memcache", "memcached"}, []string{"11211"}},
	{"ZooKeeper", trace.Store, []string{"zookeeper"}, []string{"2181"}},
	{"gRPC", "", []string{"grpc", "grpcs"}, []string{"4317", "7233", "9848", "50051"}},
}

// RoleOf returns the role of the servers of an unsupported protocol, by its name.
func RoleOf(title string) trace.ServerRole {
	for _, protocol := range unsupported {
		if protocol.title == title {
			return protocol.role
		}
	}
	return ""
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
