package cli

import (
	"errors"
	"io"
	"testing"

	"github.com/holdfast-io/holdfast"
	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/impl/basic"
	"github.com/holdfast-io/holdfast/internal/frontend/part"
)

// Such a lock may dial by itself, and would hang in the simulator.
func TestALockThatAsksForServersIsProbedAndRunOnThem(t *testing.T) {
	missing, real := errors.New("the servers are missing"), new(part.Servers)
	real.GoTest.Available = func(string) error { return missing }
	own, err := newOwnSet([]holdfast.Config{{Name: "by-address", Servers: real, New: basic.New}}, io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	if got := own.probeOnce(0).Wrong; got != missing.Error() {
		t.Errorf("probing has not asked for the servers: its error is %q", got)
	}
	if got := (&dependencies{own: own}).defaultWorld(); got != cluster.Process {
		t.Errorf("the default world is %s", got)
	}
}
