//go:build integration

package mutants_test

//lint:file-ignore SA1019 old names are what it is about

import (
	"io"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/impl/basic"
	"github.com/holdfast-io/holdfast/impl/fair"
	"github.com/holdfast-io/holdfast/impl/pubsub"
	"github.com/holdfast-io/holdfast/impl/redlock"
	"github.com/holdfast-io/holdfast/impl/reentrant"
	"github.com/holdfast-io/holdfast/impl/reference"
	"github.com/holdfast-io/holdfast/impl/rwlock"
	"github.com/holdfast-io/holdfast/impl/semaphore"
	"github.com/holdfast-io/holdfast/impl/signal"
	"github.com/holdfast-io/holdfast/impl/transaction"
	"github.com/holdfast-io/holdfast/impl/watchdog"
)

// old adapts a deprecated constructor to impl.New.
func old[M any](build func(impl.Env, M) (impl.Lock, error), m M) impl.New {
	return func(env impl.Env) (impl.Lock, error) { return build(env, m) }
}

// The deprecated constructors build the original lock if no bug is selected, and otherwise a mutant.
func TestOldConstructors(t *testing.T) {
	env := impl.Env{Client: "c1", Name: "job", TTL: time.Second, Nodes: []impl.Node{
		{Name: "n1", Options: func() *redis.Options { return &redis.Options{} }}, // nobody dials it
	}}
	for _, c := range []struct {
		name         string
		right, wrong impl.New
	}{
		{"basic", old(basic.NewWith, basic.Mistakes{}), old(basic.NewWith, basic.Mistakes{NoTTL: true})},
		{"fair", old(fair.NewWith, fair.Options{WaitLimit: 1}), old(fair.NewWith, fair.Options{StaysQueued: true})},
		{"pubsub", old(pubsub.NewWith, pubsub.Mistakes{}), old(pubsub.NewWith, pubsub.Mistakes{SubscribesLate: true})},
		{"redlock", old(redlock.NewWith, redlock.Mistakes{}), old(redlock.NewWith, redlock.Mistakes{NoNodeTimeout: true})},
		{"redlock", old(redlock.NewTelling, redlock.Mistakes{}), old(redlock.NewTelling, redlock.Mistakes{RoundsUp: true})},
		{"reentrant", old(reentrant.NewWith, reentrant.Mistakes{}), old(reentrant.NewWith, reentrant.Mistakes{DoesNotCount: true})},
		{"reference", old(reference.NewWith, reference.Mistakes{}), old(reference.NewWith, reference.Mistakes{AddsUp: true})},
		{"rwlock", old(rwlock.NewWith, rwlock.Mistakes{}), old(rwlock.NewWith, rwlock.Mistakes{EntryStays: true})},
		{"semaphore", old(semaphore.NewWith, semaphore.Options{Permits: 3}), old(semaphore.NewWith, semaphore.Options{OneTooMany: true})},
		{"signal", old(signal.NewWith, signal.Mistakes{}), old(signal.NewWith, signal.Mistakes{DeletesSignal: true})},
		{"transaction", old(transaction.NewWith, transaction.Mistakes{}), old(transaction.NewWith, transaction.Mistakes{WatchesLate: true})},
		{"watchdog", old(watchdog.NewWith, watchdog.Mistakes{}), old(watchdog.NewWith, watchdog.Mistakes{Shrinks: true})},
	} {
		for dir, build := range map[string]impl.New{"impl/": c.right, "impl/mutants/": c.wrong} {
			lock, err := build(env)
			if err != nil {
				t.Fatalf("%s: %v", c.name, err)
			}
			if path := reflect.TypeOf(lock).Elem().PkgPath(); !strings.HasSuffix(path, "/"+dir+c.name) {
				t.Errorf("%s: built by %s, want %s%[1]s", c.name, path, dir)
			}
			if err := lock.(io.Closer).Close(); err != nil {
				t.Error(err)
			}
		}
		if _, err := c.wrong(impl.Env{}); err == nil {
			t.Errorf("%s: an environment without nodes: no error", c.name)
		}
	}
}
