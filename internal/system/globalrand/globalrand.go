// Package globalrand makes the global source of math/rand a function of a seed.
// go-redis draws its back-off from that source, and so do many locks, which take
// no other: unless it is seeded, the same run does not come out the same twice.
//
// Go lets a program seed it as long as GODEBUG says randseednop=0. Where that is
// written down for a program (its go.mod, a //go:debug line) it holds for one way
// of building it, and never for the program of somebody who imports us. So it is
// set here, in the running process, whatever the environment says.
//
// Go has promised the setting up to Go 1.27 only. In a program that was built
// with a release without it, [Check] returns [ErrNoEffect], which the command
// line and go test show. Runs are played and judged as ever there; those in which
// something is drawn from this source come out differently each time, and nothing
// else does.
package globalrand

import (
	"errors"
	"math/rand"
	"os"
	"strings"
	"sync"
	"time"
)

// ErrNoEffect says that this program cannot seed the source.
var ErrNoEffect = errors.New("this program was built with a Go release whose math/rand cannot be seeded: " +
	"runs in which a lock or its client draws from it, as go-redis does between retries, do not repeat")

// settings of GODEBUG without which the same seed is not the same run.
// asynctimerchan=1 brings back older timers, which know no virtual time.
var settings = "randseednop=0,asynctimerchan=0"

// Check sees to it that the source can be seeded, and says if it cannot. It does
// not disturb a run that goes on in this process.
var Check = sync.OnceValue(enforce)

// Seed seeds the source. Whoever calls it has the source for himself.
func Seed(seed uint64) error {
	_ = Check()      // so that it never comes later
	err := enforce() // the environment may be another than it was
	//lint:ignore SA1019 this is the very source that libraries draw from
	rand.Seed(int64(seed))
	return err
}

// enforce sets what is not in force. What the source would have given next is
// lost.
func enforce() error {
	if inForce() {
		return nil
	}
	// Of two words on one setting the last counts, and a running program follows
	// what it sets itself.
	if now := os.Getenv("GODEBUG"); !strings.HasSuffix(now, settings) {
		if err := os.Setenv("GODEBUG", strings.TrimPrefix(now+","+settings, ",")); err != nil {
			return errors.Join(ErrNoEffect, err)
		}
	}
	if !inForce() {
		return ErrNoEffect
	}
	return nil
}

// inForce says whether a seed has an effect, and timers are today's.
func inForce() bool {
	const seed, first = 1, 5577006791947779410 // the first number after it, in every release
	//lint:ignore SA1019 see Seed
	rand.Seed(seed)
	timer := time.NewTimer(time.Hour)
	timer.Stop()
	return rand.Int63() == first && cap(timer.C) == 0
}
