package redisclient

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/redis/go-redis/v9"
)

// recorder answers in place of a node, and notes its address.
type recorder struct {
	*slotMapRouter // for the other hooks
	addr           string
	asked          *[]string
}

func (r recorder) ProcessHook(redis.ProcessHook) redis.ProcessHook {
	return func(context.Context, redis.Cmder) error {
		if r.addr == "closed:1" {
			return redis.ErrClosed
		}
		*r.asked = append(*r.asked, r.addr)
		return errors.New("down")
	}
}

func TestTheSlotMapIsAskedOfTheNodesInTurn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		router := newSlotMapRouter()
		var asked []string
		var drawn *redis.Client
		for _, addr := range []string{"b:1", "closed:1", "a:1", "d:1"} {
			drawn = redis.NewClient(&redis.Options{Addr: addr})
			defer drawn.Close()
			router.add(drawn)
			drawn.AddHook(recorder{router, addr, &asked})
		}
		//lint:ignore SA1019 the cluster client of go-redis sends this command
		askForSlots := func() { drawn.ClusterSlots(t.Context()) }
		askForSlots()
		time.Sleep(reorderAfter)
		for range 3 {
			askForSlots()
		}
		drawn.Get(t.Context(), "key")
		if want := []string{"d:1", "a:1", "b:1", "d:1", "d:1"}; !slices.Equal(asked, want) {
			t.Errorf("the requests went to %v, want %v", asked, want)
		}
	})
}
