package blame

import (
	"fmt"
	"slices"
	"testing"
)

// accessReport returns one side of a report of the race detector, whose nth function is at line n.
func accessReport(heading string, functions ...string) string {
	text := heading + " at 0x00c000112018 by goroutine 31:\n"
	for i, function := range functions {
		text += fmt.Sprintf("  %s()\n      src/lock.go:%d +0x44\n", function, i+1)
	}
	return text + "\n"
}

func TestRace(t *testing.T) {
	const acquire, renew = "example.com/orders.(*Lock).Acquire", "example.com/orders.renew"
	const workload = workloadPackage + ".(*actor).run"
	write := accessReport("Write", acquire, workload)
	both := []string{"write lock.go:1 (*Lock).Acquire", "read lock.go:2 renew"}
	for name, c := range map[string]struct {
		accesses string
		want     []string
	}{
		"in the lock":         {write + accessReport("Previous read", "runtime.mapaccess1", renew), both},
		"in the other order":  {accessReport("Read", "runtime.mapaccess1", renew) + write, both},
		"through its client":  {write + accessReport("Previous atomic read", goRedis+"/v9.(*Cmd).Val", renew), both},
		"in the client alone": {write + accessReport("Previous read", goRedis+"/v9.(*Cmd).Val"), nil},
		"in the workload":     {write + accessReport("Previous read", workload), nil},
		"in the network":      {write + accessReport("Previous read", simPackage+".(*conn).Write", renew), nil},
		"without a stack":     {write + accessReport("Previous read") + "  [failed to restore the stack]\n\n", nil},
		"truncated":           {write, nil},
	} {
		accesses, isLocks := Race(dataRace + "\n" + c.accesses + "Goroutine 31 (running) created at:\n")
		var got []string
		for _, a := range accesses {
			got = append(got, a.Kind+" "+a.Line)
		}
		if isLocks != (c.want != nil) || isLocks && !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, %t, want %q", name, got, isLocks, c.want)
		}
	}
}
