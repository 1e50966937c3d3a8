package runner

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/holdfast-io/holdfast/internal/app/deployment"
	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/app/wire"
)

// maxRefusals bounds the trace of a program that scans ports.
const maxRefusals = 100

// tolerate records a refused connection if the run may still have a verdict, and reports whether it may.
// It may not if the setup or the check has missed its server, or a worker its store.
func (c *Client) tolerate(address string) bool {
	if c.isAuxiliary {
		return !deployment.LooksLikeStore(address)
	}
	if !c.isWorker() {
		return false
	}
	r, refusal := c.run, trace.Refusal{Worker: c.Worker, Address: address}
	if filepath.IsAbs(address) {
		_, err := os.Stat(address)
		refusal.Address, refusal.Absent = c.normalize(address), errors.Is(err, fs.ErrNotExist)
	}
	if deployment.LooksLikeStore(refusal.Address) {
		return false
	}
	refusal.Address, refusal.Protocol = r.app.redact(refusal.Address), wire.UnsupportedAt(address)
	refusal.Role = wire.RoleOf(refusal.Protocol)
	r.mu.Lock()
	defer r.mu.Unlock()
	refusal.First, refusal.Last = r.now(), r.now()
	isSame := func(old trace.Refusal) bool { return old.Worker == c.Worker && old.Address == refusal.Address }
	switch i := slices.IndexFunc(r.Refusals, isSame); {
	case i >= 0:
		r.Refusals[i].Repeat(refusal.Last, r.Events)
		r.Refusals[i].Absent = r.Refusals[i].Absent && refusal.Absent
	case len(r.Refusals) == maxRefusals:
		return false
	default:
		r.Refusals = append(r.Refusals, refusal)
	}
	return true
}
