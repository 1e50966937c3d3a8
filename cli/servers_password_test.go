package cli

import (
	"testing"

	"github.com/holdfast-io/holdfast/core/files/secret"
	"github.com/holdfast-io/holdfast/internal/archive"
)

func TestThePasswordOfServersComesFromTheEnvironment(t *testing.T) {
	for _, c := range []struct{ password, on, used, stored string }{
		{"s/1", "redis://h:1", "redis://:s%2F1@h:1", "redis://h:1"},
		{"s/1", "redis://app@h:1/3", "redis://app:s%2F1@h:1/3", "redis://app:PASSWORD@h:1/3"},
		{"s/1", "redis://app:PASSWORD@h:1", "redis://app:s%2F1@h:1", "redis://app:PASSWORD@h:1"},
		{"s/1", "redis://app:own@h:1", "redis://app:own@h:1", "redis://app:PASSWORD@h:1"},
		{"s/1", "redis://PASSWORD@h:1", "redis://:s%2F1@h:1", "redis://:PASSWORD@h:1"},
		{"", "redis://word@h:1", "redis://word@h:1", "redis://PASSWORD@h:1"},
	} {
		t.Setenv(serversVariable, c.password)
		if j := jobInWorld(archive.Job{}, secret.Of(c.on)); j.Address != c.used || j.Servers != c.stored {
			t.Errorf("%s: uses %s and stores %s, want %s and %s", c.on, j.Address, j.Servers, c.used, c.stored)
		}
	}
}
