//go:build realtime

package sim_test

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/lock/adapter"
	"github.com/holdfast-io/holdfast/internal/lock/optional"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/internal/testkit/race"
	"github.com/holdfast-io/holdfast/internal/world/sim"
)

// TestAdaptersGetTheSameReplies is TestLibrariesGetTheSameReplies for the libraries in other languages. JVMs are slow,
// so outside "make long" only one lock runs for each of their two Redis clients.
func TestAdaptersGetTheSameReplies(t *testing.T) {
	race.Never(t, "most of it happens in other processes")
	daily := []string{"redisson-read-write.yaml", "spring-integration.yaml"}
	for language, installed := range map[string]string{"python": "lib", "node": "node_modules", "java": "target/classes", "ruby": "../python/lib", "rust": "target"} {
		dir := filepath.Join("../../../adapters", language)
		files, _ := filepath.Glob(dir + "/*.yaml") // the pattern is well formed
		if len(files) == 0 {
			t.Errorf("there is no lock in %s", dir)
		}
		for _, path := range files {
			if language == "java" && !needs.Long() && !slices.Contains(daily, filepath.Base(path)) {
				continue
			}
			t.Run(filepath.Base(path), func(t *testing.T) {
				t.Parallel()
				_, err := os.Stat(filepath.Join(dir, installed)) // by scripts/install-adapters.sh
				needs.Met(t, err)
				f, err := adapter.Load(path)
				if err != nil {
					t.Fatal(err)
				}
				h := sim.NewHub(t)
				useAllOf(t, f, h)
				requests, found := h.Differences()
				for _, d := range found {
					t.Error(d)
				}
				if requests < 10 {
					t.Errorf("only %d requests", requests)
				}
				t.Logf("%d requests and their replies compared", requests)
			})
		}
	}
}

// adapterTTL is short, since a renewal is waited for. On the servers no time passes.
const adapterTTL = 2 * time.Second

// useAllOf makes a library send all of its commands: it acquires, re-enters, is refused, waits, renews,
// extends, reads, releases, and extends and releases an expired lease.
func useAllOf(t *testing.T, f *adapter.File, h sim.Hub) {
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	var locks [2]impl.Lock
	for i := range locks {
		env := h.Env(fmt.Sprint("c", i+1))
		env.TTL, env.Context = adapterTTL, ctx
		lock, err := f.Spec().New(env)
		if err != nil {
			t.Fatal(err)
		}
		defer lock.(io.Closer).Close()
		locks[i] = lock
	}
	take := func(acquire func(context.Context) (impl.Lease, error)) impl.Lease {
		began := time.Now()
		lease, err := acquire(ctx)
		// On a busy machine a cold JVM runs into its own timeouts. A prompt error is no such stall.
		if took := time.Since(began); err != nil && took > adapterTTL/2 {
			t.Logf("acquire failed after %v: %v; repeating it", took, err)
			lease, err = acquire(ctx)
		}
		if err != nil {
			t.Errorf("acquire: %v", err)
		}
		return lease
	}
	end := func(leases ...impl.Lease) { // the results do not matter here
		for _, lease := range leases {
			if e, ok := optional.As[impl.Extender](lease); ok {
				_ = e.Extend(ctx)
			}
			if lease != nil {
				_ = lease.Release(ctx)
			}
		}
	}
	work := adapterTTL / 10
	if slices.Contains(f.Abilities, impl.AbilityRenews) {
		work = adapterTTL
	}
	end(take(locks[1].Acquire))
	held := []impl.Lease{take(locks[0].Acquire)}
	for len(held) < f.Permits || f.Reentrant && len(held) < 2 {
		held = append(held, take(locks[0].Acquire))
	}
	briefly, stop := context.WithTimeout(ctx, 300*time.Millisecond)
	defer stop()
	if lease, err := locks[1].Acquire(briefly); err == nil { // permits end by the clients' clocks
		end(lease)
	}
	waited := make(chan impl.Lease)
	go func() { waited <- take(locks[1].Acquire) }()
	time.Sleep(work)
	end(held...)
	late := <-waited
	h.Pass(time.Minute)
	end(late)
	if f.Readers {
		held = []impl.Lease{take(locks[0].(impl.RWLock).AcquireRead), take(locks[1].(impl.RWLock).AcquireRead)}
		time.Sleep(work)
		end(held...)
	}
}
