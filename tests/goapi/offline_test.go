//go:build linux

package goapi

import (
	"context"
	"errors"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"unsafe"

	"github.com/redis/go-redis/v9"
	"golang.org/x/sys/unix"

	"github.com/holdfast-io/holdfast"
	"github.com/holdfast-io/holdfast/impl/reference"
	"github.com/holdfast-io/holdfast/internal/system/seccomp"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/tests/internal/corpus/idioms"
)

// otherServerVariable has the address of a server that holdfast is not given.
const otherServerVariable = "HOLDFAST_TEST_OTHER_SERVER"

// dialingLock is granted without a simulated node. It connects to a server of its own, unless the address is empty.
type dialingLock struct{ address string }

func (l dialingLock) Acquire(context.Context) (holdfast.Lease, error) {
	if l.address != "" {
		if _, err := net.Dial("tcp", l.address); err != nil {
			os.Exit(1)
		}
	}
	return l, nil
}

func (dialingLock) Release(context.Context) error { return nil }

func TestOwnConnection(t *testing.T) {
	address := os.Getenv(otherServerVariable)
	if address == "" {
		needs.NotApplicable(t, "TestOwnConnectionsAreRefused runs it")
	}
	if os.Getenv(withoutFilterVariable) != "" {
		forbidFilters(t)
	}
	for name, lock := range map[string]dialingLock{"lock": {address}, "nodeless": {}} {
		t.Run(name, func(t *testing.T) {
			build := func(holdfast.Env) (holdfast.Lock, error) { return lock, nil }
			holdfast.TestWith(t, holdfast.Config{New: build, Scenarios: []string{"calm"}, Seeds: 1})
		})
	}
	for name, connect := range map[string]func(context.Context){
		"redis":   func(ctx context.Context) { redis.NewClient(&redis.Options{Addr: address}).Incr(ctx, "charges") },
		"context": func(ctx context.Context) { _, _ = new(net.Dialer).DialContext(ctx, "tcp", address) },
	} {
		t.Run(name, func(t *testing.T) {
			a := counter(false)
			work := a.Worker
			a.Worker = func(ctx context.Context, env holdfast.AppEnv) error { connect(ctx); return work(ctx, env) }
			holdfast.Check(t, a)
		})
	}
	for name, a := range appsWithOwnConnections(t, address) {
		t.Run(name, func(t *testing.T) { holdfast.Check(t, a) })
	}
	dialing := holdfast.Config{
		New:       func(holdfast.Env) (holdfast.Lock, error) { return dialingLock{address}, nil },
		Scenarios: []string{"calm"}, Seeds: 1,
	}
	t.Run("look", func(t *testing.T) {
		_, _, err := dialing.Look()
		t.Fatal(err)
	})
	t.Run("inherited", func(t *testing.T) { // the workers of the lock inherit the filter that Check installs
		a := counter(false)
		a.Quick = true
		holdfast.Check(t, a)
		holdfast.TestWith(t, dialing)
	})
}

func appsWithOwnConnections(t *testing.T, address string) map[string]holdfast.App {
	dial := func(ctx context.Context) { _, _ = new(net.Dialer).DialContext(ctx, "tcp", address) }
	named := counter(false)
	work := named.Worker
	named.Real = []string{"http://" + address}
	named.Worker = func(ctx context.Context, env holdfast.AppEnv) error { dial(ctx); return work(ctx, env) }
	request := func(_ context.Context, env holdfast.AppEnv) error {
		response, err := env.HTTP.Get("http://shop/")
		if err != nil {
			return err
		}
		return response.Body.Close()
	}
	handler := func(_ context.Context, env holdfast.AppEnv) (http.Handler, error) {
		return http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			dial(r.Context())
			_ = work(r.Context(), env)
		}), nil
	}
	given := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(given.Close)
	beside, runs := counter(false), 0
	reset, count := beside.Setup, beside.Worker
	beside.Real = []string{given.URL}
	beside.Setup = func(ctx context.Context, env holdfast.AppEnv) error {
		runs++
		own, err := net.Dial("tcp", given.Listener.Addr().String()) // a setup may connect to a named server by itself
		if err != nil {
			return err
		}
		return errors.Join(own.Close(), reset(ctx, env))
	}
	beside.Worker = func(ctx context.Context, env holdfast.AppEnv) error {
		if runs > 40 {
			dial(context.Background())
		}
		return count(ctx, env)
	}
	return map[string]holdfast.App{
		"beside":     beside,
		"named":      named,
		"handler":    {Handler: handler, Requests: []func(context.Context, holdfast.AppEnv) error{request}},
		"serverless": {Worker: func(context.Context, holdfast.AppEnv) error { return nil }},
	}
}

func TestDatagramsOfALockAreNotSent(t *testing.T) {
	if address := os.Getenv(otherServerVariable); address != "" {
		report := func(context.Context, holdfast.Env) error {
			c, err := net.Dial("udp", address)
			if err == nil {
				_, _ = c.Write([]byte("the lock's"))
				err = c.Close()
			}
			return err
		}
		build := idioms.BeforeAcquire(reference.New, report)
		holdfast.TestWith(t, holdfast.Config{New: build, Scenarios: []string{"calm"}, Seeds: 1})
		return
	}
	server, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()
	cmd := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
	cmd.Env = append(os.Environ(), otherServerVariable+"="+server.LocalAddr().String())
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	first := make([]byte, 16)
	if _, err := server.WriteTo([]byte("last"), server.LocalAddr()); err != nil {
		t.Fatal(err)
	}
	if n, _, err := server.ReadFrom(first); err != nil || string(first[:n]) != "last" {
		t.Errorf("the first datagram is %q: %v", first[:n], err)
	}
}

func TestOwnConnectionsAreRefused(t *testing.T) {
	address := untouchedServer(t)
	const inProcess = "HOLDFAST_IN_PROCESS=1"
	for _, c := range []struct{ name, variable, flag, verdict, reason string }{
		{"lock", "", "", "UNKNOWN", address},
		{"lock", inProcess, "", "UNKNOWN", address},
		{"lock", "", "-test.cpuprofile=" + filepath.Join(t.TempDir(), "profile"), "UNKNOWN", address},
		{"look", "", "", "UNKNOWN", address},
		{"inherited", "", "", "UNKNOWN", address},
		{"nodeless", "", "", "FAILED", "without asking the server"},
		{"redis", "", "", "UNKNOWN", address + " by itself"},
		{"context", "", "", "UNKNOWN", address + " by itself"},
		{"named", "", "", "UNKNOWN", address + " by itself"},
		{"beside", "", "", "UNKNOWN", address + " by itself"},
		{"handler", "", "", "UNKNOWN", address + " by itself"},
		{"serverless", "", "", "UNKNOWN", "no worker took a lock"},
		{"nodeless", withoutFilterVariable + "=1", "", "UNKNOWN", "no command reached a simulated node"},
		{"serverless", withoutFilterVariable + "=1", "", "UNKNOWN", "no worker has reached"},
	} {
		cmd := exec.Command(os.Args[0], "-test.run=^TestOwnConnection$/^"+c.name+"$", "-test.timeout=1m", c.flag)
		cmd.Env = append(os.Environ(), otherServerVariable+"="+address, c.variable)
		out, err := cmd.CombinedOutput()
		if err == nil || !strings.Contains(string(out), c.verdict) || !strings.Contains(string(out), c.reason) {
			t.Errorf("%s %s%s: %v, want %s with %q in\n%s", c.name, c.variable, c.flag, err, c.verdict, c.reason, out)
		}
	}
}

// untouchedServer returns the address of a server that fails the test if it gets a connection.
func untouchedServer(t *testing.T) string {
	server, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		defer server.Close()
		// Connections are accepted in order, so this one is the first unless another has arrived.
		last, err := net.Dial("tcp", server.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		defer last.Close()
		first, err := server.Accept()
		if err != nil {
			t.Fatal(err)
		}
		defer first.Close()
		if first.RemoteAddr().String() != last.LocalAddr().String() {
			t.Error("a connection has reached the server")
		}
	})
	return server.Addr().String()
}

// withoutFilterVariable makes [TestOwnConnection] behave as on a system that has no filter.
const withoutFilterVariable = "HOLDFAST_TEST_WITHOUT_FILTER"

// forbidFilters makes every later attempt of this process and its children to install a filter fail.
func forbidFilters(t *testing.T) {
	rules := []unix.SockFilter{
		seccomp.Load(seccomp.Number), seccomp.Jump(unix.BPF_JEQ, unix.SYS_SECCOMP, 0, 1),
		seccomp.Return(unix.SECCOMP_RET_ERRNO | uint32(unix.ENOSYS)), seccomp.Return(unix.SECCOMP_RET_ALLOW),
	}
	runtime.LockOSThread() // both calls must be made by one thread
	defer runtime.UnlockOSThread()
	if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil {
		t.Fatal(err)
	}
	program := unix.SockFprog{Len: uint16(len(rules)), Filter: &rules[0]}
	_, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, unix.SECCOMP_FILTER_FLAG_TSYNC,
		uintptr(unsafe.Pointer(&program)))
	if errno != 0 && errno != unix.ENOSYS { // a worker has inherited these rules
		t.Fatal(errno)
	}
}
