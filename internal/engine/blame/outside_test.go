package blame

import (
	"os/exec"
	"runtime/debug"
	"strings"
	"testing"
)

// TestStandard checks every package of this toolchain's standard library, and paths that only
// resemble one.
func TestStandard(t *testing.T) {
	out, err := exec.Command("go", "list", "std").Output()
	if err != nil {
		t.Fatal(err)
	}
	for pkg := range strings.FieldsSeq(string(out)) {
		if f := (frame{function: pkg + ".F(0x1)", file: build().goroot + pkg + "/f.go:1"}); !f.isStandard() {
			t.Errorf("%s is not taken for standard", pkg)
		}
	}
	for _, c := range []struct {
		function, file string
		foreign        bool
	}{
		{"go.example.com/orders.(*Lock).Acquire(0xc0001)", "", true},
		{"go.uber.org/zap.New(...)", "", true},
		{"sync.example.com/x.F()", "", true},
		{"example%2ecom.New()", "", true},
		{"example.com/shop.Map[...](0x1)", "", true},
		{"main.(*Lock).Acquire(0xc0001)", "", true},
		{"payouts.(*Lock).Acquire(0xc0001)", "/src/payouts/lock.go:1", true},
		{"database/locks.New()", "C:/src/locks/lock.go:1", true},
		{"shop/locks.New()", "shop@v0.0.0/locks/lock.go:1", true},
		{"encoding/json.Unmarshal({0xc0001, 0x1})", "", false},
		{"panic({0x12e0a0?, 0xc00010?})", "", false},
		{"goroutine 7 [running, synctest bubble 1]:", "", false},
		{"...102 frames elided...", "", false},
		{"exit status 3", "", false},
	} {
		if got := !(frame{function: c.function, file: c.file}).isStandard(); got != c.foreign {
			t.Errorf("%s: foreign is %v", c.function, got)
		}
	}
}

// TestOwnStack checks real frames, however this binary was built.
func TestOwnStack(t *testing.T) {
	frames := framesOf(string(debug.Stack()))
	if len(frames) < 2 {
		t.Fatalf("the frames are %+v, want this function and its caller", frames)
	}
	for _, f := range frames {
		if got, want := f.owner() == harness, strings.HasPrefix(f.function, Module); got != want || f.isLocks() {
			t.Errorf("%+v: owner %d", f, f.owner())
		}
	}
}

// TestModuleWithoutADot: with -trimpath only the build info tells such a module from the
// standard library.
func TestModuleWithoutADot(t *testing.T) {
	defer func(before func() buildFacts) { build = before }(build)
	build = func() buildFacts { return buildFacts{modules: []string{"payouts", "log/shipper"}} }
	for function, want := range map[string]bool{
		"payouts.New()": true, "payouts/redis.New()": true, "payouts_test.TestLock.func1()": true,
		"log/shipper.New()": true, "log.Fatal()": false, "log/slog.Info()": false,
	} {
		if got := IsForeign(function); got != want {
			t.Errorf("%s: foreign is %v", function, got)
		}
	}
}

// A wait that the runtime does not mark as durable is for something outside the bubble. It is reported
// with its source line if that is in the lock.
func TestWaitsOutside(t *testing.T) {
	const (
		lock = "payouts.(*Lock).wait(0xc0001)\n\t/src/payouts.go:88 +0x1\npayouts.(*Lock).Acquire(0xc0001)\n\t/src/payouts.go:40 +0x1\n" +
			"github.com/holdfast-io/holdfast/internal/lock/harness/play.(*recorded).ask(0xc0001)\n\t/src/record.go:1 +0x1"
		desk = "github.com/holdfast-io/holdfast/internal/lock/harness/simulator.(*desk).Do(0xc0001)\n\t/src/desk.go:1 +0x1"
	)
	for _, c := range []struct {
		name, head, frames, want string
	}{
		{"a select", "goroutine 7 [select, synctest bubble 3]:", lock, "payouts.go:88 waits on a channel"},
		{"for minutes", "goroutine 7 [chan receive, 2 minutes, synctest bubble 3]:", lock, "payouts.go:88 waits on a channel"},
		{"of the run", "goroutine 7 [select (durable), synctest bubble 3]:", lock, ""},
		{"outside itself", "goroutine 7 [select]:", lock, ""},
		{"the harness's", "goroutine 7 [select, synctest bubble 3]:", desk, ""},
	} {
		_, err := WaitsOutside("goroutine 1 [running]:\nmain.main()\n\t/src/main.go:1\n\n" + c.head + "\n" + c.frames)
		if got := err != nil; got != (c.want != "") || got && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, want %q", c.name, err, c.want)
		}
	}
}

// TestLastWords: a panic is kept, however much was logged before it.
func TestLastWords(t *testing.T) {
	var w LastWords
	for range 5000 {
		_, _ = w.Write([]byte("all is well\n"))
	}
	for _, part := range []string{"pan", "ic: ", "oh no", "\n\ngoroutine 7 [running]:\n"} {
		_, _ = w.Write([]byte(part))
	}
	for range 5000 {
		_, _ = w.Write([]byte("somebody else\n"))
	}
	if got := w.String(); !strings.HasPrefix(got, "panic: oh no\n\ngoroutine 7") || len(got) > maxStderrBytes {
		t.Errorf("%d bytes: %.100s", len(got), got)
	}
}
