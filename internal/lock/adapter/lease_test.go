package adapter

import (
	"strings"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/impl"
)

// agreeing is an adapter that answers ok to every call, and names a lease after the number of its call.
type agreeing struct{ *lock }

func (a agreeing) Send(line string) {
	call := strings.Fields(line)
	answer := call[0] + " ok"
	if call[1] == "acquire" {
		answer += " lease=" + call[0]
	}
	a.handleLine(answer)
}

func (agreeing) Close() {}

// A notice for a released lease is a false one, which the checks can judge only if it reaches the lease.
func TestAReleasedLeaseGetsNoticesUntilTheNextGrant(t *testing.T) {
	for name, c := range map[string]struct{ releases, acquiresAgain, isNotified bool }{
		"held":                        {isNotified: true},
		"held beside the next":        {acquiresAgain: true, isNotified: true},
		"released":                    {releases: true, isNotified: true},
		"released before a new grant": {releases: true, acquiresAgain: true},
	} {
		t.Run(name, func(t *testing.T) {
			l := (&File{}).newLock(impl.Env{TTL: time.Second}, nil)
			l.program = agreeing{l}
			first, err := l.Acquire(t.Context())
			if err == nil && c.releases {
				err = first.Release(t.Context())
			}
			if err == nil && c.acquiresAgain {
				_, err = l.Acquire(t.Context())
			}
			if err != nil {
				t.Fatal(err)
			}
			l.handleLine("0 lost 1")
			isNotified := false
			select {
			case <-first.(impl.LossNotifier).Lost():
				isNotified = true
			default:
			}
			if isNotified != c.isNotified {
				t.Errorf("the lease is notified: %v, want %v", isNotified, c.isNotified)
			}
		})
	}
}
