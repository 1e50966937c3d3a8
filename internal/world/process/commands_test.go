package process

import (
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/world/process/proxies"
)

func TestATriggerCountsTheKeysOfACommand(t *testing.T) {
	for command, want := range map[string]int{
		"SET lock token":                      1,
		"DEL lock lock:queue lock other":      3,
		"EVALSHA 0 2 lock lock:fence lock:ch": 2,
		"EVALSHA 0 0 lock":                    1,
		"HSETNX all lock token":               1,
		"PUBLISH lock released":               0,
		"SUBSCRIBE lock":                      0,
		"EVAL":                                1,
		"XREAD":                               0,
		"UNKNOWN lock":                        0,
	} {
		args := strings.Fields(command)
		if got := traceEvents(proxies.Command{Name: args[0], Args: args}); got != want {
			t.Errorf("%s counts %d times, want %d", command, got, want)
		}
	}
}
