//go:build !small

package container

import (
	"context"
	"errors"
	"testing"

	"github.com/moby/moby/client"
)

// interruptedEngine interrupts its caller while it creates a container. Like a real engine, it creates the container
// even if nobody waits for the response.
type interruptedEngine struct {
	client.APIClient
	interrupt     context.CancelFunc
	made, removed int
}

func (e *interruptedEngine) ContainerCreate(ctx context.Context, _ client.ContainerCreateOptions) (
	client.ContainerCreateResult, error,
) {
	e.made++
	e.interrupt()
	if err := ctx.Err(); err != nil {
		return client.ContainerCreateResult{}, err
	}
	return client.ContainerCreateResult{ID: "c"}, nil
}

func (*interruptedEngine) ContainerStatPath(ctx context.Context, _ string, _ client.ContainerStatPathOptions) (
	client.ContainerStatPathResult, error,
) {
	return client.ContainerStatPathResult{}, ctx.Err()
}

func (e *interruptedEngine) ContainerRemove(ctx context.Context, id string, _ client.ContainerRemoveOptions) (
	client.ContainerRemoveResult, error,
) {
	if ctx.Err() == nil && id == "c" {
		e.removed++
	}
	return client.ContainerRemoveResult{}, ctx.Err()
}

func TestAnInterruptWhileAnImageIsExaminedLeavesNoContainer(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	e := &interruptedEngine{interrupt: cancel}
	err := new(Image).findFiles(ctx, &engine{APIClient: e}, []string{"/usr/bin"})
	if !errors.Is(err, context.Canceled) || e.made != 1 || e.removed != 1 {
		t.Errorf("got the error %v, and %d of %d containers are removed", err, e.removed, e.made)
	}
}
