package adapter

import (
	"context"
	"fmt"
	"os"
	"slices"
	"sync"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/internal/world/virtual"
)

// originals are the started adapters of one lock, one for each client: copies of the same one
// would draw the same tokens from generators that were seeded at its start.
type originals struct {
	of   string // cache key: everything that affects their state
	each []*virtual.Original
	// isExamined is true once inContainers is the result of [File.tokenIsProcessID].
	isExamined, inContainers bool
}

// originalsCache holds the originals of the most recently used locks, newest last, until this process exits.
var originalsCache struct {
	sync.Mutex
	all []*originals
}

// maxCachedLocks limits the cache, because each original of a JVM takes 150 MB.
const maxCachedLocks = 3

// prepare is [impl.Spec.Prepare].
func (f *File) prepare(ctx context.Context, locks int) error {
	originalsCache.Lock()
	defer originalsCache.Unlock()
	o := f.originals()
	for len(o.each) < locks {
		o.each = append(o.each, nil)
	}
	for i := range locks {
		if err := f.renew(ctx, o, i); err != nil {
			return &cluster.Lost{What: fmt.Sprintf("the adapter of %s failed", f.name), Err: err}
		}
	}
	f.prepared = o.each[:locks]
	return nil
}

// renew starts the nth original, unless it can serve another run.
func (f *File) renew(ctx context.Context, o *originals, nth int) (err error) {
	if o.each[nth] != nil && !o.each[nth].Spent() {
		return nil
	}
	f.inContainers = o.inContainers
	if o.each[nth], err = f.Original(ctx, nth); err != nil || o.isExamined {
		return err
	}
	o.inContainers = f.tokenIsProcessID(ctx, o.each[nth])
	if o.isExamined = ctx.Err() == nil; o.inContainers || !o.isExamined {
		o.each[nth].Close()
	}
	return f.renew(ctx, o, nth)
}

// originals returns the lock's cache entry, evicting the oldest if necessary. The caller must hold
// originalsCache's mutex.
func (f *File) originals() *originals {
	o := &originals{of: fmt.Sprint(f.path, f.dir, f.Command, f.Env, f.Abilities, f.Quorum, f.Readers, f.WarmUp, f.usesThreads(), os.Environ())}
	if at := slices.IndexFunc(originalsCache.all, func(k *originals) bool { return k.of == o.of }); at >= 0 {
		o = originalsCache.all[at]
		originalsCache.all = slices.Delete(originalsCache.all, at, at+1)
	}
	if originalsCache.all = append(originalsCache.all, o); len(originalsCache.all) > maxCachedLocks {
		for _, old := range originalsCache.all[0].each {
			if old != nil {
				old.Close()
			}
		}
		originalsCache.all = originalsCache.all[1:]
	}
	return o
}
