//go:build integration

package main

import (
	"os"
	"strings"
	"testing"
	"testing/fstest"
)

// module has its tests in another package than its conditions.
var module = fstest.MapFS{
	"go.mod": {Data: []byte("module example.com/m\n\ngo 1.26\n")},
	"rules/rules.go": {Data: []byte(`package rules

const isOn = true || false

func Fits(n *int) bool {
	return n != nil && (*n == 1 || *n == 2) &&
		!(*n > 5 && *n < 9)
}

func First(m map[int]bool) int {
	for key := range m {
		return key
	}
	return -1
}
`)},
	"m_test.go": {Data: []byte(`package m

import (
	"testing"

	"example.com/m/rules"
)

func TestFits(t *testing.T) {
	if rules.Fits(nil) { t.Fail() }
	if !rules.Fits(new(1)) { t.Fail() }
	for range 100 { // the instrumented package ranges over maps in order
		if rules.First(map[int]bool{3: true, 1: true, 2: true}) != 1 { t.Fail() }
	}
}

func TestFails(t *testing.T) { t.Fail() }
`)},
}

func TestRun(t *testing.T) {
	t.Setenv("GOWORK", "off")
	dir := t.TempDir()
	if err := os.CopyFS(dir, module); err != nil {
		t.Fatal(err)
	}
	const list = "rules/rules.go:6\t|| *n == 2\n" +
		"rules/rules.go:7\t&& !(*n > 5 && *n < 9)\n" +
		"rules/rules.go:7\t&& *n < 9\n" +
		"conditions: 3 of 6 operands decide nothing; the maximum is "
	for _, c := range []struct {
		args, want string
		exitCode   int
	}{
		{"-max 3 -in rules -- -run Fits .", list + "3\n", 0},
		{"-max 2 -in rules -- -run Fits .", list + "2\n", 1},
		{"-max 6 -in rules -- -run Fails .", "", 2},
		{"-max 6 -in renamed -- -run Fits .", "", 2},
	} {
		var stdout, stderr strings.Builder
		exitCode := run(append([]string{"-C", dir}, strings.Fields(c.args)...), &stdout, &stderr)
		if exitCode != c.exitCode || stdout.String() != c.want {
			t.Errorf("%s: exit code %d, want %d and %q:\n%s%s", c.args, exitCode, c.exitCode, c.want, &stdout, &stderr)
		}
	}
}
