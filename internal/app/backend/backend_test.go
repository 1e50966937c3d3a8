package backend

import (
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/app/wire"
	"github.com/holdfast-io/holdfast/internal/world/database"
)

func TestParse(t *testing.T) {
	for text, want := range map[string]Server{
		"postgresql+psycopg://u:p%40@db/shop": {
			Protocol: wire.Postgres, Address: "db:5432", User: "u", Password: "p@", Database: "shop",
		},
		"jdbc:mariadb://[::1]:3307/x?user=u&password=pw": {
			Protocol: wire.MySQL, Address: "[::1]:3307", User: "u", Password: "pw", Database: "x",
		},
		"http://localhost": {Protocol: wire.HTTP, Address: "localhost:80"},
	} {
		if got, err := Parse(text); got != want || err != nil {
			t.Errorf("%s: %+v, %v", text, got, err)
		}
	}
	for _, text := range []string{
		"smtp://u:hunter2@h", "redis://:hunter2@h", "h:5432", "host=h password=hunter2", "postgres://u:hunter2@/db",
		"postgres://u:hunter2@h:x", "postgres://u:hunter2%@h", "postgres://u:hunter2@h:65536", "http://h:0",
	} {
		if _, err := Parse(text); err == nil || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%s: %v", text, err)
		}
	}
	if s := (Server{Address: "localhost:80"}); !s.Is("127.0.0.1:80") || s.Is("127.0.0.1:81") || s.Is("127.0.0.2:80") {
		t.Error("localhost is 127.0.0.1, and nothing else")
	}
}

func TestAnEventHoldsTheRowsOfACascade(t *testing.T) {
	if database.MaxRows != trace.MaxRows {
		t.Errorf("MySQL reports up to %d rows, and an event has up to %d", database.MaxRows, trace.MaxRows)
	}
}
