//go:build integration

package sim

import (
	"fmt"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/impl/pubsub"
	"github.com/holdfast-io/holdfast/impl/signal"
	"github.com/holdfast-io/holdfast/impl/thirdparty/redislock"
	"github.com/holdfast-io/holdfast/impl/thirdparty/redsync"
	"github.com/holdfast-io/holdfast/impl/thirdparty/rueidislock"
	watched "github.com/holdfast-io/holdfast/impl/transaction"
)

// TestLibrariesGetTheSameReplies runs the libraries against a redis-server and mirrors their requests to a sim
// node. Both must give the same replies.
func TestLibrariesGetTheSameReplies(t *testing.T) {
	for _, lock := range []struct {
		name string
		new  impl.New
	}{
		{"redsync", redsync.New}, {"redsync+failfast", redsync.NewFailFast}, {"redsync+setnx-on-extend", redsync.NewSetNXOnExtend},
		{"redislock", redislock.New},
		{"rueidislock", rueidislock.New}, {"rueidislock+loop", rueidislock.NewWithLoop}, {"rueidislock+nocache", rueidislock.NewWithoutCache},
		{"transaction", watched.New}, {"signal", signal.New}, {"pubsub", pubsub.New},
	} {
		attempts := 1
		// rueidislock abandons a request that takes over 20 ms, and then waits for a notification
		// that never comes. The requests of an abandoned attempt are compared like all others.
		if strings.HasPrefix(lock.name, "rueidislock") {
			attempts = 3
		}
		for _, protocol := range []int{2, 3} {
			t.Run(fmt.Sprintf("%s/RESP%d", lock.name, protocol), func(t *testing.T) {
				h := newHub(t)
				h.exerciseLock(t, lock.new, protocol, attempts)
				requests, found := h.differences()
				for _, d := range found {
					t.Error(d)
				}
				if requests < 5 {
					t.Errorf("only %d requests", requests)
				}
				t.Logf("%d requests and their replies compared, %d differences", requests, len(found))
			})
		}
	}
}
