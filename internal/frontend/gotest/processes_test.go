package gotest

import (
	"flag"
	"strings"
	"testing"
)

var _ = flag.String("prefix", "", "a flag of a test")

func TestAClientGetsTheTestsOwnArguments(t *testing.T) {
	for args, want := range map[string]string{
		"-test.run X -prefix del":                 "-prefix del",
		"-test.v --test.run=X -prefix=a -- -b":    "-prefix=a -- -b",
		"-prefix -test.v -test.short -test.count": "-prefix -test.v -test.short",
		"-test.timeout 1m file -test.v":           "file -test.v",
	} {
		if got := strings.Join(ownArgs(strings.Fields(args)), " "); got != want {
			t.Errorf("%q gives %q, want %q", args, got, want)
		}
	}
}
