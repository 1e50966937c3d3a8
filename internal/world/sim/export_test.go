package sim

import (
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/impl"
)

// Hub is a hub for tests of packages that import this one.
type Hub struct{ hub *hub }

func NewHub(t *testing.T) Hub { return Hub{newHub(t)} }

func (h Hub) Env(client string) impl.Env { return h.hub.env(client, 2) }

// Pass moves the clocks of both servers, which otherwise stand still.
func (h Hub) Pass(d time.Duration) { h.hub.advance(d) }

// Differences includes the commands that are not simulated.
func (h Hub) Differences() (requests int, found []string) {
	requests, found = h.hub.differences()
	for _, what := range h.hub.node.world.Unsimulated() {
		found = append(found, "not simulated: "+what)
	}
	return requests, found
}
