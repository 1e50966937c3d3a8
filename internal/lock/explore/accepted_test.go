package explore

import "testing"

// A panic is identified by its source location, whichever fault caused it.
func TestAPanicIsKnownByItsPlace(t *testing.T) {
	f := &Findings{Lock: "mine"}
	g := Group{Check: "conduct", Kind: "panic", Cause: "lost reply at SET in acquire", Stack: "goroutine 1 [running]:\nexample.org/mine.(*Lock).renew(0x1)\n"}
	if got, want := f.Finding(g).Scenario, "explore: example.org/mine.(*Lock).renew"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}
