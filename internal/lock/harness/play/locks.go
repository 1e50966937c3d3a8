package play

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/lock/optional"
	"github.com/holdfast-io/holdfast/scenarios"
)

// BuildLocks builds one lock for each name in the workload, prefixed with mark. If the first is a manager, it
// provides the others. On error it also returns the locks built so far.
func BuildLocks(entry impl.Spec, w scenarios.Workload, mark string, env impl.Env) ([]impl.Lock, error) {
	if timeout := w.ClientTimeout.Of(env.TTL); timeout > 0 {
		env.Nodes = withTimeout(env.Nodes, timeout)
	}
	var locks []impl.Lock
	for _, name := range w.Names() {
		env.Name = mark + name
		var lock impl.Lock
		var err error
		if manager, ok := managerOf(locks); ok {
			lock, err = forName(manager, env.Name)
		} else if lock, err = entry.New(env); err != nil {
			err = asRefusal(entry, err)
		}
		if err != nil {
			return locks, err
		}
		locks = append(locks, lock)
	}
	return locks, nil
}

// withTimeout returns the nodes with another timeout in their go-redis options.
func withTimeout(nodes []impl.Node, timeout time.Duration) []impl.Node {
	changed := slices.Clone(nodes)
	for i, node := range nodes {
		if node.Options == nil { // it is no Redis
			continue
		}
		changed[i].Options = func() *redis.Options {
			o := node.Options()
			o.DialTimeout, o.ReadTimeout, o.WriteTimeout = timeout, timeout, timeout
			return o
		}
	}
	return changed
}

func forName(manager impl.Manager, name string) (impl.Lock, error) {
	lock, err := manager.ForName(name)
	if err == nil && lock == nil {
		err = errors.New("it returned neither a lock nor an error")
	}
	if err != nil {
		return nil, fmt.Errorf("ForName(%q): %w", name, err)
	}
	return lock, nil
}

// CloseLocks closes a result of [BuildLocks]. The locks of a manager share its connections, so it is closed alone.
func CloseLocks(locks []impl.Lock) error {
	if _, ok := managerOf(locks); ok {
		locks = locks[:1]
	}
	var errs []error
	for _, lock := range locks {
		if c, ok := lock.(io.Closer); ok {
			errs = append(errs, c.Close())
		}
	}
	return errors.Join(errs...)
}

func managerOf(locks []impl.Lock) (impl.Manager, bool) {
	if len(locks) == 0 {
		return nil, false
	}
	return optional.As[impl.Manager](locks[0])
}
