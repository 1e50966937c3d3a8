package process

import (
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/world/process/proxies"
)

func TestATriggerCountsTheKeysOfALock(t *testing.T) {
	isOfLock := func(key string) bool { return strings.Contains(key, "lock") }
	for command, want := range map[string]int{
		"SET lock token":                      1,
		"SET other token":                     0,
		"DEL lock lock:queue lock other":      2,
		"EVALSHA 0 2 lock lock:fence lock:ch": 2,
		"EVALSHA 0 0 lock":                    1,
		"HSETNX all lock token":               1,
		"PUBLISH lock released":               0,
		"SUBSCRIBE lock":                      0,
		"EVAL":                                0,
		"XREAD":                               0,
		"UNKNOWN lock":                        0,
	} {
		args := strings.Fields(command)
		if got := traceEvents(proxies.Command{Name: args[0], Args: args}, isOfLock); got != want {
			t.Errorf("%s counts %d times, want %d", command, got, want)
		}
	}
}
