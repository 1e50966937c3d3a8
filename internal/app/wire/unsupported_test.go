package wire

import "testing"

func TestUnsupportedProtocolsAreKnownByTheirURLOrTheirPort(t *testing.T) {
	t.Setenv("BROKER_URL", "amqps://guest@broker:15000/")
	t.Setenv("METRICS_URL", "http://metrics:9092/")
	for address, want := range map[string]string{
		"127.0.0.1:5672": "AMQP (RabbitMQ)", "broker:15000": "AMQP (RabbitMQ)", "db:27017": "MongoDB",
		"metrics:9092": "", "pay.test:443": "", "/run/db.sock": "",
	} {
		if got := UnsupportedAt(address); got != want {
			t.Errorf("%s: got %q, want %q", address, got, want)
		}
	}
	if got := UnsupportedScheme("mongodb+srv"); got != "MongoDB" {
		t.Errorf("got %q", got)
	}
}
