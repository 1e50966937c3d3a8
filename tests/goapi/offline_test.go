//go:build linux

package goapi

import (
	"context"
	"net"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast"
	"github.com/holdfast-io/holdfast/impl/reference"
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
	for name, a := range appsWithOwnConnections(address) {
		t.Run(name, func(t *testing.T) { holdfast.Check(t, a) })
	}
}

func appsWithOwnConnections(address string) map[string]holdfast.App {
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
	return map[string]holdfast.App{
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
	server, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()
	address := server.Addr().String()
	for _, c := range []struct{ name, inProcess, verdict, reason string }{
		{"lock", "", "UNKNOWN", address},
		{"nodeless", "", "FAILED", "without asking the server"},
		{"nodeless", "1", "UNKNOWN", "no command reached a simulated node"},
		{"redis", "", "UNKNOWN", address},
		{"context", "1", "UNKNOWN", address},
		{"named", "", "UNKNOWN", address + " by itself"},
		{"handler", "1", "UNKNOWN", address + " by itself"},
		{"serverless", "1", "UNKNOWN", "no worker has reached"},
		{"serverless", "", "UNKNOWN", "no worker took a lock"},
	} {
		cmd := exec.Command(os.Args[0], "-test.run=^TestOwnConnection$/^"+c.name+"$", "-test.timeout=1m")
		cmd.Env = append(os.Environ(), otherServerVariable+"="+address, "HOLDFAST_IN_PROCESS="+c.inProcess)
		out, err := cmd.CombinedOutput()
		if err == nil || !strings.Contains(string(out), c.verdict) || !strings.Contains(string(out), c.reason) {
			t.Errorf("%s: %v, want %s with %q in\n%s", c.name, err, c.verdict, c.reason, out)
		}
	}
	// Connections are accepted in order, so this one is the first unless another has arrived.
	last, err := net.Dial("tcp", address)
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
}
