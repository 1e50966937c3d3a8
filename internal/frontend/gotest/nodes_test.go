package gotest

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/impl/redlock"
	"github.com/holdfast-io/holdfast/internal/lock/runs"
)

// onFirst returns a Redlock that keeps some of its nodes.
func onFirst(count func(given int) int) impl.New {
	return func(env impl.Env) (impl.Lock, error) {
		env.Nodes = env.Nodes[:count(len(env.Nodes))]
		return redlock.New(env)
	}
}

// frugal asks the first three of its nodes that it can reach.
type frugal struct{ env impl.Env }

func (f frugal) Acquire(ctx context.Context) (impl.Lease, error) {
	env := f.env
	env.Nodes = nil
	for _, node := range f.env.Nodes {
		o := node.Options()
		o.MaxRetries, o.DialerRetries = -1, 1
		client := node.Client(o)
		if len(env.Nodes) < 3 && client.Ping(ctx).Err() == nil {
			env.Nodes = append(env.Nodes, node)
		}
		_ = client.Close()
	}
	lock, err := redlock.New(env)
	if err != nil {
		return nil, errors.Join(impl.ErrNotObtained, err)
	}
	context.AfterFunc(env.Context, func() { _ = lock.(interface{ Close() error }).Close() })
	return lock.Acquire(ctx)
}

func TestProbingFindsALockThatIgnoresNodes(t *testing.T) {
	three := onFirst(func(int) int { return 3 })
	for name, c := range map[string]struct {
		config  Config
		nodes   int
		isFixed bool
		err     string
	}{
		"always three":        {config: Config{New: three}, nodes: 3, isFixed: true},
		"declared three":      {config: Config{New: three, Nodes: 3}, nodes: 3},
		"declared five":       {config: Config{New: three, Nodes: 5}, nodes: 5, err: "set Nodes to 3"},
		"only a majority":     {config: Config{New: onFirst(func(given int) int { return given/2 + 1 })}},
		"others on a failure": {config: Config{New: func(env impl.Env) (impl.Lock, error) { return frugal{env}, nil }}},
	} {
		lock, err := Describe(c.config.Spec(), "", 0, runs.Runner{})
		if (err == nil) != (c.err == "") || err != nil && !strings.Contains(err.Error(), c.err) {
			t.Errorf("%s: the error is %v, want %q", name, err, c.err)
		}
		if !lock.Quorum || lock.Nodes != c.nodes || lock.HasFixedNodes != c.isFixed {
			t.Errorf("%s: quorum %t, %d nodes, fixed %t", name, lock.Quorum, lock.Nodes, lock.HasFixedNodes)
		}
	}
}
