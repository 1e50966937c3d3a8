package subprocess

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/holdfast-io/holdfast/internal/app/backend"
)

// CloneDatabases gives each of n worker processes a clone of every database in [Options.Real].
// The returned function drops them, and must be called after those processes have exited.
func (o *Options) CloneDatabases(ctx context.Context, n int) (drop func() error, err error) {
	servers, err := o.servers()
	if err != nil {
		return nil, err
	}
	var all []*backend.Clones
	drop = func() (err error) {
		for _, clones := range all {
			err = errors.Join(err, clones.Close())
		}
		return err
	}
	o.Clones = make([][]string, n)
	for _, s := range servers {
		clones, err := backend.NewClones(ctx, s, n)
		if err != nil {
			return nil, errors.Join(fmt.Errorf("clone the database %s at %s: %w", s.Database, s.Address, err), drop())
		}
		all = append(all, clones)
		for i, name := range clones.Names {
			o.Clones[i] = append(o.Clones[i], name)
		}
	}
	return drop, nil
}

// claimClones returns the servers with clones that no other process uses, until the file is closed.
func (o Options) claimClones(servers []backend.Server) ([]backend.Server, *os.File, error) {
	for i, names := range o.Clones {
		claim, err := os.Create(filepath.Join(o.Scratch, fmt.Sprint("clone-", i)))
		if err != nil {
			return nil, nil, err
		}
		if !tryLock(claim) {
			_ = claim.Close() // it is empty
			continue
		}
		servers = slices.Clone(servers)
		for k, name := range names {
			servers[k].Clone = name
		}
		return servers, claim, nil
	}
	return nil, nil, errors.New("all clones of the database are in use")
}
