package sim

import (
	"strings"
	"testing"
)

func TestAnyPassword(t *testing.T) {
	for _, accepts := range []bool{false, true} {
		cfg := single(1)
		cfg.AnyPassword = accepts
		inTracedWorld(t, cfg, func(s testWorld) {
			for _, request := range []string{"AUTH secret", "AUTH app secret", "HELLO 3 AUTH app secret"} {
				if got := exchange(s.rawConn("c1"), request); got == "" || strings.HasPrefix(got, "-") == accepts {
					t.Errorf("%s with AnyPassword %v: %q", request, accepts, got)
				}
			}
		})
	}
}
