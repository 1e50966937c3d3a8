package client

import (
	"context"
	"fmt"
	"math/rand" // holdfast.Check seeds this source, but not the source of math/rand/v2
	"net/http"

	"github.com/holdfast-io/holdfast/tests/internal/generator/program"
)

// NewProcess returns a process that shuts down gracefully when the context ends.
func NewProcess(ctx context.Context, s program.Spec, worker int) *program.Process {
	// Go functions share one source, whereas each process has numbers of its own.
	random := func() uint64 { return rand.Uint64() * uint64(2*worker+1) }
	return &program.Process{
		Spec: s, Worker: worker, Random: random, Stopping: func() bool { return ctx.Err() != nil },
	}
}

// Handler starts a process as a replica of a service. Its background threads end with the context.
func (s Servers) Handler(ctx context.Context, p *program.Process) http.Handler {
	context.AfterFunc(ctx, p.Start(&host{Servers: s}))
	return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if err := s.With(p.Handle); err != nil {
			http.Error(w, "try again", http.StatusServiceUnavailable)
		}
	})
}

// Post asks the service at an address to do the work.
func Post(c *http.Client, address string) error {
	response, err := c.Post("http://"+address+"/orders", "text/plain", nil)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("the service answers %s", response.Status)
	}
	return nil
}
