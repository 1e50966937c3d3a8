package globalrand

import (
	"errors"
	"math/rand"
	"testing"
)

// TestSeed: whatever the environment says, a seed decides what comes next.
func TestSeed(t *testing.T) {
	for _, env := range []string{"", "randseednop=1", "randseednop=0", "randseednop=0,randseednop=1", "madvdontneed=1,randseednop=1"} {
		t.Setenv("GODEBUG", env)
		var drawn [2]int64
		for i := range drawn {
			if err := Seed(7); err != nil {
				t.Fatalf("GODEBUG=%q: %v", env, err)
			}
			drawn[i] = rand.Int63()
		}
		if want := rand.New(rand.NewSource(7)).Int63(); drawn != [2]int64{want, want} {
			t.Errorf("GODEBUG=%q: %d, want %d twice", env, drawn, want)
		}
	}
}

// A Go release without the setting is treated like one that ignores it.
func TestWhereSeedingIsGone(t *testing.T) {
	t.Setenv("GODEBUG", "randseednop=1")
	defer func(was string) { setting = was }(setting)
	setting = "randseednop=1"
	if err := enforce(); !errors.Is(err, ErrNoEffect) {
		t.Errorf("it says %v", err)
	}
}
