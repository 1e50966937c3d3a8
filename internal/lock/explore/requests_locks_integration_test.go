//go:build integration

package explore

import (
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"go.uber.org/zap"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/wait"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/lock/hosted"
)

// Both locks try again after an error. With the bug, they then take their own key or row for a rival's, and leave it
// behind for good. Its write is not the first request of the call, so no fault at the start of a call loses its reply.

type releaser func(context.Context) error

func (f releaser) Release(ctx context.Context) error { return f(ctx) }

// keyLock is one key in etcd, under a session that all its acquires share.
type keyLock struct {
	*clientv3.Client
	env     impl.Env
	isFixed bool
	session *concurrency.Session
}

func keyLockName(isFixed bool) string { return fmt.Sprint("key-fixed-", isFixed) }

func newKeyLock(isFixed bool) func(impl.Env) (impl.Lock, error) {
	return func(env impl.Env) (impl.Lock, error) {
		client, err := clientv3.New(clientv3.Config{Endpoints: []string{env.Nodes[0].Addr}, Logger: zap.NewNop()})
		return &keyLock{Client: client, env: env, isFixed: isFixed}, err
	}
}

// A client of etcd runs in a child of this test.
func init() {
	for _, isFixed := range []bool{false, true} {
		hosted.Main(keyLockName(isFixed), newKeyLock(isFixed))
	}
}

func keyLockSpec(isFixed bool) impl.Spec {
	return hosted.With(impl.Spec{
		Name: keyLockName(isFixed), New: newKeyLock(isFixed), Store: string(cluster.Etcd), OneCall: true,
		Abilities: []string{impl.AbilityRenews}, UncheckedRelease: true,
	}, hosted.Command{Args: hosted.Arguments(keyLockName(isFixed))})
}

func (l *keyLock) Acquire(ctx context.Context) (impl.Lease, error) {
	token := impl.NewIdentifier()
	for {
		owner, err := l.take(ctx, token)
		if err == nil && (owner == "" || owner == token && l.isFixed) {
			return releaser(func(ctx context.Context) error { return l.release(ctx, token) }), nil
		}
		if wait.For(ctx, l.env.TTL/10) == nil {
			continue
		}
		if err != nil {
			l.endSession()
			return nil, err
		}
		return nil, impl.ErrNotObtained
	}
}

// take returns the token that it finds in the key, or "" if it has created the key.
func (l *keyLock) take(ctx context.Context, token string) (owner string, err error) {
	if l.session == nil || l.session.Ctx().Err() != nil {
		grant, err := l.Grant(ctx, int64(l.env.TTL/time.Second))
		if err != nil {
			return "", err
		}
		if l.session, err = concurrency.NewSession(l.Client, concurrency.WithLease(grant.ID)); err != nil {
			return "", err
		}
	}
	found, err := l.Get(ctx, l.env.Name)
	if err != nil {
		return "", err
	}
	if found.Count > 0 {
		return string(found.Kvs[0].Value), nil
	}
	put, err := l.Txn(ctx).If(clientv3.Compare(clientv3.CreateRevision(l.env.Name), "=", 0)).
		Then(clientv3.OpPut(l.env.Name, token, clientv3.WithLease(l.session.Lease()))).Commit()
	if err == nil && !put.Succeeded {
		return "a rival", nil
	}
	return "", err
}

func (l *keyLock) release(ctx context.Context, token string) error {
	isOwn := clientv3.Compare(clientv3.Value(l.env.Name), "=", token)
	_, err := l.Txn(ctx).If(isOwn).Then(clientv3.OpDelete(l.env.Name)).Commit()
	if err != nil {
		l.endSession()
	}
	return err
}

// endSession lets a key expire that may or may not exist.
func (l *keyLock) endSession() {
	if l.session != nil {
		l.session.Orphan()
		l.session = nil
	}
}

// rowLock is one row in PostgreSQL. With the bug, the row gets its expiry only once it is known to be the lock's own.
type rowLock struct {
	pool    *pgxpool.Pool
	env     impl.Env
	isFixed bool
}

const (
	createLocks = `SELECT pg_advisory_xact_lock(1);
		CREATE TABLE IF NOT EXISTS locks (name text PRIMARY KEY, token text, expiry timestamptz)`
	sweepRows = `DELETE FROM locks WHERE expiry < clock_timestamp()`
	insertRow = `INSERT INTO locks VALUES ($1, $2) ON CONFLICT DO NOTHING`
	expireRow = `UPDATE locks SET expiry = clock_timestamp() + $3 WHERE name = $1 AND token = $2`
	upsertRow = `INSERT INTO locks VALUES ($1, $2, clock_timestamp() + $3)
		ON CONFLICT (name) DO UPDATE SET expiry = excluded.expiry WHERE locks.token = excluded.token`
	deleteRow = `DELETE FROM locks WHERE name = $1 AND token = $2`
)

func rowLockSpec(isFixed bool) impl.Spec {
	build := func(env impl.Env) (impl.Lock, error) {
		config, err := pgxpool.ParseConfig("host=127.0.0.1 user=postgres sslmode=disable")
		if err != nil {
			return nil, err
		}
		config.ConnConfig.DialFunc = func(ctx context.Context, _, _ string) (net.Conn, error) {
			return env.Nodes[0].Dial(ctx)
		}
		pool, err := pgxpool.NewWithConfig(context.Background(), config)
		if err != nil {
			return nil, err
		}
		if _, err := pool.Exec(env.Context, createLocks); err != nil {
			pool.Close()
			return nil, err
		}
		return rowLock{pool, env, isFixed}, nil
	}
	return impl.Spec{Name: "row", New: build, Store: string(cluster.Postgres), OneCall: true, UncheckedRelease: true}
}

func (l rowLock) Close() error {
	l.pool.Close()
	return nil
}

func (l rowLock) Acquire(ctx context.Context) (impl.Lease, error) {
	token := impl.NewIdentifier()
	for {
		err := l.take(ctx, token)
		if err == nil {
			return releaser(func(ctx context.Context) error { return l.change(ctx, deleteRow, token) }), nil
		}
		if wait.For(ctx, l.env.TTL/10) == nil {
			continue
		}
		if errors.Is(err, impl.ErrNotHeld) {
			err = impl.ErrNotObtained
		}
		return nil, err
	}
}

func (l rowLock) take(ctx context.Context, token string) error {
	if _, err := l.pool.Exec(ctx, sweepRows); err != nil {
		return err
	}
	if l.isFixed {
		return l.change(ctx, upsertRow, token, l.env.TTL)
	}
	if err := l.change(ctx, insertRow, token); err != nil {
		return err
	}
	return l.change(ctx, expireRow, token, l.env.TTL)
}

// change returns [impl.ErrNotHeld] if a statement has changed no row.
func (l rowLock) change(ctx context.Context, statement string, args ...any) error {
	done, err := l.pool.Exec(ctx, statement, append([]any{l.env.Name}, args...)...)
	if err == nil && done.RowsAffected() == 0 {
		return impl.ErrNotHeld
	}
	return err
}
