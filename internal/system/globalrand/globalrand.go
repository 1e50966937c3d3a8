// Package globalrand seeds the global source of math/rand. go-redis and many locks use that source for
// backoff and accept no other, so runs are reproducible only if it is seeded.
//
// Seeding works only with GODEBUG=randseednop=0. A setting in go.mod or a //go:debug line applies to
// one way of building, and never to programs that import holdfast, so this package sets it at run time.
//
// Go guarantees the setting only up to Go 1.27. Without it, [Check] returns [ErrNoEffect], which the
// command line and go test report. Runs still work, but those that use the source are not reproducible.
package globalrand

import (
	"errors"
	"math/rand"
	"os"
	"strings"
	"sync"
)

// ErrNoEffect means that this program cannot seed the source.
var ErrNoEffect = errors.New("this program was built with a Go release whose math/rand cannot be seeded: " +
	"runs in which a lock or its client draws from it, as go-redis does between retries, do not repeat")

// setting is the GODEBUG setting that reproducibility requires.
var setting = "randseednop=0"

// Check enables seeding, and returns an error if that fails. It does not disturb a run in progress.
var Check = sync.OnceValue(enforce)

// Seed seeds the source. The caller must have exclusive use of it.
func Seed(seed uint64) error {
	_ = Check()      // so that its first call cannot reseed during a run
	err := enforce() // GODEBUG may have changed since
	//lint:ignore SA1019 this is the very source that libraries draw from
	rand.Seed(int64(seed))
	return err
}

// enforce applies the setting if it is not in effect. It resets the source's state.
func enforce() error {
	if inForce() {
		return nil
	}
	// The last occurrence of a setting wins, and the runtime picks up changes made by os.Setenv.
	if now := os.Getenv("GODEBUG"); !strings.HasSuffix(now, setting) {
		if err := os.Setenv("GODEBUG", strings.TrimPrefix(now+","+setting, ",")); err != nil {
			return errors.Join(ErrNoEffect, err)
		}
	}
	if !inForce() {
		return ErrNoEffect
	}
	return nil
}

// inForce reports whether seeding works.
func inForce() bool {
	const seed, first = 1, 5577006791947779410 // the first number for that seed in every release
	//lint:ignore SA1019 see Seed
	rand.Seed(seed)
	return rand.Int63() == first
}
