package outside

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestACallCanBeginABubbleAndTakesNoVirtualTime(t *testing.T) {
	c := NewCaller()
	defer c.Close()
	var inner time.Duration
	sleepInBubble := func() {
		synctest.Test(t, func(*testing.T) {
			began := time.Now()
			time.Sleep(time.Hour)
			inner = time.Since(began)
		})
	}
	synctest.Test(t, func(bubbled *testing.T) {
		began := time.Now()
		defer time.AfterFunc(time.Second, func() {}).Stop()
		if !c.Call(sleepInBubble) || inner != time.Hour || time.Since(began) != 0 {
			bubbled.Errorf("the call took %v in its own bubble, and %v in the outer one", inner, time.Since(began))
		}
	})
}

func TestAClosedCallerRunsNothing(t *testing.T) {
	c := NewCaller()
	c.Close()
	if c.Call(func() { t.Error("the function has run") }) {
		t.Error("the call has succeeded")
	}
}
