//go:build integration

package verdicts

import (
	"context"
	"fmt"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"go.uber.org/zap"

	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/lock/harness"
	"github.com/holdfast-io/holdfast/internal/lock/hosted"
	"github.com/holdfast-io/holdfast/internal/lock/runs"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/internal/world/process"
)

// queueLock adds a key under a session, and waits for the keys before it. Its holder writes its key again and again.
type queueLock struct {
	*clientv3.Client
	env  impl.Env
	flaw queueFlaw
}

// A client of etcd runs in a child of this test.
func init() {
	for _, flaw := range []queueFlaw{noFlaw, trustsItsKey, releasesByVersion} {
		hosted.Main(flaw.lockName(), flaw.newLock)
	}
}

func (f queueFlaw) lockName() string { return fmt.Sprint("queue-", int(f)) }

func (f queueFlaw) newLock(env impl.Env) (impl.Lock, error) {
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{env.Nodes[0].Addr}, Logger: zap.NewNop()})
	return queueLock{client, env, f}, err
}

// runOnEtcd runs the queue lock with a flaw.
func runOnEtcd(t *testing.T, flaw queueFlaw, scenario string) judge.Run {
	needs.Programs(t, "cc")
	needs.Met(t, process.AvailableFor(cluster.Etcd))
	lock := hosted.With(impl.Spec{
		Name: flaw.lockName(), New: flaw.newLock, Store: string(cluster.Etcd), Abilities: []string{impl.AbilityRenews},
	}, hosted.Command{Args: hosted.Arguments(flaw.lockName())})
	executor := confirmingExecutor(lock)
	executor.Config = harness.ConfigOf
	run, _ := executor.Play(t.Context(), jobIn(lock, scenario), runs.Output{})
	return run
}

func (l queueLock) Acquire(ctx context.Context) (impl.Lease, error) {
	session, err := concurrency.NewSession(l.Client, concurrency.WithTTL(int(l.env.TTL/time.Second)))
	if err != nil {
		return nil, err
	}
	lease := &queueLease{queueLock: l, session: session, key: l.env.Name + "/" + impl.NewIdentifier()}
	if err := lease.wait(ctx); err != nil {
		session.Close()
		return nil, err
	}
	go lease.beat()
	return lease, nil
}

type queueLease struct {
	queueLock
	session  *concurrency.Session
	key      string
	revision int64
}

func (l *queueLease) wait(ctx context.Context) error {
	put, err := l.Put(ctx, l.key, "", clientv3.WithLease(l.session.Lease()))
	if err != nil {
		return err
	}
	l.revision = put.Header.Revision
	older := append(clientv3.WithLastCreate(), clientv3.WithMaxCreateRev(l.revision-1))
	for {
		ahead, err := l.Get(ctx, l.env.Name+"/", older...)
		if err != nil {
			return err
		}
		if len(ahead.Kvs) == 0 {
			break
		}
		time.Sleep(l.env.TTL / 20)
	}
	if l.flaw == trustsItsKey {
		return nil
	}
	own, err := l.Get(ctx, l.key)
	if err == nil && own.Count == 0 {
		return impl.ErrNotObtained
	}
	return err
}

func (l *queueLease) beat() {
	for {
		select {
		case <-l.session.Done():
			return
		case <-time.After(l.env.TTL / 4):
			_, _ = l.Put(l.session.Ctx(), l.key, "", clientv3.WithLease(l.session.Lease())) // the session renews too
		}
	}
}

func (l *queueLease) Release(ctx context.Context) error {
	revision := clientv3.CreateRevision(l.key)
	if l.flaw == releasesByVersion {
		revision = clientv3.ModRevision(l.key)
	}
	l.session.Orphan()
	result, err := l.Txn(ctx).If(clientv3.Compare(revision, "=", l.revision)).Then(clientv3.OpDelete(l.key)).Commit()
	if err == nil && !result.Succeeded {
		return impl.ErrNotHeld
	}
	return err
}
