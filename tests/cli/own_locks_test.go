package cli

import (
	"bytes"
	"context"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast"
	"github.com/holdfast-io/holdfast/cli/servers"
	"github.com/holdfast-io/holdfast/impl/basic"
	"github.com/holdfast-io/holdfast/impl/reference"
	"github.com/holdfast-io/holdfast/reports"
)

// ownVariable turns the test binary into a user's program with its own locks.
const ownVariable = "HOLDFAST_TEST_OWN"

// baselineVariable is the Config.Baseline of such a program.
const baselineVariable = "HOLDFAST_TEST_BASELINE"

// userProgram returns the user's program of the given kind.
func userProgram(kind string) Program {
	if build, ok := unusualLocks[kind]; ok {
		return Program{Locks: []holdfast.Config{{Name: kind, New: build}}}
	}
	p := Program{Locks: []holdfast.Config{{Name: "ours", New: basic.New}, {Name: "careful", New: reference.New}}}
	switch kind {
	case "servers":
		p.Servers = servers.Real()
	case "by-address":
		p.Locks = []holdfast.Config{{Name: "by-address", Servers: servers.Real(), New: func(env holdfast.Env) (holdfast.Lock, error) {
			addr := env.Nodes[0].Addr
			env.Nodes[0].Options = func() *redis.Options { return &redis.Options{Addr: addr} }
			return reference.New(env)
		}}}
	case "lenient":
		p.Locks[0].FailOn = holdfast.SeverityBug
	case "baseline":
		p.Locks[0].Baseline = os.Getenv(baselineVariable)
	case "dated":
		p.Locks = []holdfast.Config{{Name: "dated", New: func(env holdfast.Env) (holdfast.Lock, error) {
			env.WallClock()
			return reference.New(env)
		}}}
	}
	return p
}

// runUserProgram runs a command line of such a program.
func runUserProgram(t *testing.T, kind string, args ...string) result {
	t.Helper()
	cmd := exec.Command(os.Args[0], args...)
	cmd.Dir, cmd.Env = t.TempDir(), append(os.Environ(), ownVariable+"="+kind)
	var out, errs bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &errs
	_ = cmd.Run() // the caller checks the exit code
	return result{code: cmd.ProcessState.ExitCode(), out: out.String(), errs: errs.String()}
}

// TestOwnCommandLine: the help and the hints are about the program at hand.
func TestOwnCommandLine(t *testing.T) {
	t.Parallel()
	runUserProgram(t, "simulator", "--help").want(t, reports.ExitExpected, os.Args[0]+" gate").lacks(t, "inspect")
	runUserProgram(t, "simulator", "run").want(t, exitUsage, "Try: "+os.Args[0]+" list scenarios")
	runUserProgram(t, "simulator", "list", "locks").want(t, reports.ExitExpected, "ours", "careful").lacks(t, "redlock")
	runUserProgram(t, "simulator", "run", "calm", "--lock", "redlock").want(t, exitUsage, `there is no lock "redlock"`)
	runUserProgram(t, "simulator", "run", "calm", "--on", "process").want(t, exitUsage, `import "github.com/holdfast-io/holdfast/cli/servers"`)
}

func TestClockJumpForUserLock(t *testing.T) {
	t.Parallel()
	runUserProgram(t, "dated", "run", "client-clock-ahead").want(t, reports.ExitExpected, "PASS")
}

func TestRiskIsOfTheOnlyLock(t *testing.T) {
	t.Parallel()
	runUserProgram(t, "dated", "risk").want(t, exitUsage, "--ttl is missing", os.Args[0]+" risk --lock dated")
}

// A misconfigured program reports what is wrong with its main.
func TestMisconfiguredPrograms(t *testing.T) {
	for want, p := range map[string]Program{
		"has no locks":             {},
		"has no constructor":       {Locks: []holdfast.Config{{Name: "a"}}},
		`two locks are named "`:    {Locks: []holdfast.Config{{New: basic.New}, {New: basic.New}}},
		"is not a valid lock name": {Locks: []holdfast.Config{{Name: "a b", New: basic.New}}},
	} {
		var errs bytes.Buffer
		if code := p.execute(context.Background(), []string{"list"}, strings.NewReader(""), &errs, &errs); code != reports.ExitError || !strings.Contains(errs.String(), want) {
			t.Errorf("exit code %d, and not %q but %s", code, want, errs.String())
		}
	}
}

// The target of go run is the path that a user would type.
func TestSource(t *testing.T) {
	root := t.TempDir()
	put(t, root+"/go.mod", "module example.com/orders\n")
	if err := os.MkdirAll(root+"/cmd/locks", 0o755); err != nil {
		t.Fatal(err)
	}
	for _, c := range [][3]string{
		{root, "example.com/orders/cmd/locks", "./cmd/locks"}, {root + "/cmd", "example.com/orders/cmd/locks", "./locks"},
		{root + "/cmd/locks", "example.com/orders/cmd/locks", "."}, {root + "/cmd/locks", "example.com/orders", "../.."},
		{root, "example.com/other/locks", "example.com/other/locks"},
	} {
		if got := goRunTarget(c[0], "example.com/orders", c[1]); got != c[2] {
			t.Errorf("%s seen from %s: %s, want %s", c[1], c[0], got, c[2])
		}
	}
}
