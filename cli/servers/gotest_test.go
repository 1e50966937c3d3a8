//go:build long

package servers_test

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/redis/go-redis/v9"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"go.uber.org/zap"

	"github.com/holdfast-io/holdfast"
	"github.com/holdfast-io/holdfast/cli/servers"
)

type (
	lockFunc  func(context.Context) (holdfast.Lease, error)
	leaseFunc func(context.Context) error
)

func (f lockFunc) Acquire(ctx context.Context) (holdfast.Lease, error) { return f(ctx) }
func (f leaseFunc) Release(ctx context.Context) error                  { return f(ctx) }

var (
	oneAtATime sync.Mutex
	shutdown   = make(chan struct{})
)

// byAddress does all that the simulator cannot run: it dials by itself, holds a package-level
// mutex across a command, and waits on a package-level channel.
func byAddress(release string) func(holdfast.Env) (holdfast.Lock, error) {
	return func(env holdfast.Env) (holdfast.Lock, error) {
		client := redis.NewClient(&redis.Options{Addr: env.Nodes[0].Addr})
		return lockFunc(func(ctx context.Context) (holdfast.Lease, error) {
			fmt.Println("this line is no event")
			oneAtATime.Lock()
			defer oneAtATime.Unlock()
			select {
			case <-shutdown:
			case <-time.After(time.Millisecond):
			}
			token := rand.Text()
			if ok, err := client.SetNX(ctx, env.Name, token, env.TTL).Result(); err != nil {
				return nil, err
			} else if !ok {
				return nil, holdfast.ErrNotObtained
			}
			return leaseFunc(func(ctx context.Context) error {
				n, err := client.Eval(ctx, release, []string{env.Name}, token).Int()
				if err == nil && n == 0 {
					return holdfast.ErrNotHeld
				}
				return err
			}), nil
		}), nil
	}
}

func onEtcd(env holdfast.Env) (holdfast.Lock, error) {
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{env.Nodes[0].Addr}, Logger: zap.NewNop()})
	if err != nil {
		return nil, err
	}
	return lockFunc(func(ctx context.Context) (holdfast.Lease, error) {
		session, err := concurrency.NewSession(client, concurrency.WithTTL(int(env.TTL/time.Second)))
		if err != nil {
			return nil, err
		}
		if err := concurrency.NewMutex(session, env.Name).Lock(ctx); err != nil {
			return nil, errors.Join(err, session.Close())
		}
		return leaseFunc(func(context.Context) error { return session.Close() }), nil
	}), nil
}

// onZooKeeper is a lock that is one ephemeral node. With ignoresExists it has the bug of
// treating a node that already exists as its own.
func onZooKeeper(ignoresExists bool) func(holdfast.Env) (holdfast.Lock, error) {
	return func(env holdfast.Env) (holdfast.Lock, error) {
		conn, _, err := zk.Connect([]string{env.Nodes[0].Addr}, env.TTL, zk.WithLogInfo(false))
		if err != nil {
			return nil, err
		}
		path := "/" + env.Name
		return lockFunc(func(context.Context) (holdfast.Lease, error) {
			_, err := conn.Create(path, nil, zk.FlagEphemeral, zk.WorldACL(zk.PermAll))
			if errors.Is(err, zk.ErrNodeExists) && !ignoresExists {
				return nil, holdfast.ErrNotObtained
			} else if err != nil && !errors.Is(err, zk.ErrNodeExists) {
				return nil, err
			}
			return leaseFunc(func(context.Context) error { return conn.Delete(path, -1) }), nil
		}), nil
	}
}

// unconnected stands for a library that was given another address than the node's.
func unconnected(holdfast.Env) (holdfast.Lock, error) {
	return lockFunc(func(context.Context) (holdfast.Lease, error) { return nil, errors.New("aborted") }), nil
}

const subjectVariable = "HOLDFAST_TEST_SUBJECT"

var subjects = map[string]holdfast.Config{
	"correct": {Scenarios: []string{"slow-work"}, New: byAddress(`return redis.call("GET", KEYS[1]) == ARGV[1] and redis.call("DEL", KEYS[1]) or 0`)},
	"deletes": {Scenarios: []string{"slow-work"}, New: byAddress(`return redis.call("DEL", KEYS[1])`)},
	"etcd":    {Scenarios: []string{"calm"}, Store: "etcd", SilentRelease: true, New: onEtcd},

	"unconnected":       {Scenarios: []string{"calm"}, New: unconnected},
	"zookeeper":         {Scenarios: []string{"calm"}, Store: "zookeeper", Renews: true, New: onZooKeeper(false)},
	"zookeeper-ignores": {Scenarios: []string{"calm"}, Store: "zookeeper", Renews: true, New: onZooKeeper(true)},
}

// TestSubject is a user's test, which may fail. The other tests run it in a child process.
func TestSubject(t *testing.T) {
	if c, ok := subjects[os.Getenv(subjectVariable)]; ok {
		c.Servers, c.FailOn = servers.Real(), holdfast.SeverityBug
		holdfast.TestWith(t, c)
	}
}
