//go:build integration && linux

package subprocess

import (
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/runner"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

func buildStartup(t *testing.T, option string) *runner.App {
	t.Helper()
	needs.Programs(t, "javac")
	classes := t.TempDir()
	a := build(t, Options{Command: []string{"java", option, "-cp", classes, "Startup"}})
	if out, err := exec.Command("javac", "-J-XX:TieredStopAtLevel=1", "-d", classes, "Startup.java").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return a
}

func TestJavaIsCompiledWhileOtherThreadsWait(t *testing.T) {
	lines, _ := runOne(t, buildStartup(t, "-XX:+PrintCompilation"), true)
	var order []int
	for _, text := range []string{"Startup::hot", "computed", "other thread"} {
		order = append(order, slices.IndexFunc(lines, func(l string) bool { return strings.Contains(l, text) }))
	}
	if order[0] < 0 || !slices.IsSorted(order) {
		t.Errorf("the compilation, the end of the loop and the other thread are on lines %v", order)
	}
}

func TestJavaCopiesLoadNoClasses(t *testing.T) {
	a := buildStartup(t, "-Xcheck:jni") // it prints a warning for any misuse
	observe := func(s runner.Setting) (loaded, hash string) {
		t.Helper()
		var lines []string
		for _, e := range run(t, a, "0s/1m", s).Events {
			lines = append(lines, e.Shown)
		}
		if len(lines) != 6 || lines[2] != "connected" || lines[3] != "initialized" {
			t.Fatalf("it printed %q", lines)
		}
		return lines[4], lines[5]
	}
	first, _ := observe(runner.Setting{Fresh: true})
	loaded, hash := observe(runner.Setting{})
	if first == "0" || loaded != "0" || !isCopied(a) {
		t.Errorf("the first run loaded %s classes and the next %s; copied: %v", first, loaded, isCopied(a))
	}
	if _, compared := observe(runner.Setting{Fresh: true, Compared: true}); compared != hash {
		t.Errorf("a copy has the identity hash %s, and the start that it is compared with %s", hash, compared)
	}
	if confirmed, _ := observe(runner.Setting{Fresh: true}); confirmed != first {
		t.Errorf("a fresh start loaded %s classes, want %s", confirmed, first)
	}
}

func TestJavaRandomNumbersIgnoreTheTimeOfDay(t *testing.T) {
	a := buildStartup(t, "-ea")
	computed := func(seed uint64, shift time.Duration) string {
		return run(t, a, "0s/1m", runner.Setting{Fresh: true, Seed: seed, Shift: shift}).Events[0].Shown
	}
	if first, late, other := computed(1, 0), computed(1, time.Hour), computed(2, 0); late != first || other == first {
		t.Errorf("%q, an hour later %q, and with another seed %q", first, late, other)
	}
}
