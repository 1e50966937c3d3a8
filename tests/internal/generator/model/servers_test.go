//go:build integration

package model

import (
	"errors"
	"net"
	"net/url"
	"os"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/testkit/storetest"
	"github.com/holdfast-io/holdfast/tests/internal/generator/client"
	"github.com/holdfast-io/holdfast/tests/internal/generator/program"
)

func TestMain(m *testing.M) { os.Exit(storetest.Run(m)) }

// mirror sends each request to the model and to a real server, and compares the replies. No time passes.
type mirror struct {
	*thread
	t    *testing.T
	real program.Host
	// rival, if not nil, runs when the thread first sleeps.
	rival func()
}

func (m *mirror) Sleep(time.Duration) {
	if rival := m.rival; rival != nil {
		m.rival = nil
		rival()
	}
}

func (*mirror) Go(func(program.Host)) {}

func (m *mirror) Send(r program.Request) (string, error) {
	got, _ := m.thread.Send(r)
	want, err := m.real.Send(r)
	areBothTimes := min(program.Number(got), program.Number(want)) > epoch.UnixMilli()
	if err != nil || (got != want && !areBothTimes) {
		m.t.Errorf("%s: the model answers %q, and the server %q, %v: %+v", m.spec, got, want, err, r)
	}
	return want, err
}

// compare runs a holder, a rival during the holder's work, a later worker and the check.
func compare(t *testing.T, s program.Spec, first, second program.Host) (err error) {
	w := newWorld(s, Plan{})
	w.now = time.Since(epoch)
	rival := &mirror{thread: &thread{world: w}, t: t, real: second}
	holder := &mirror{thread: &thread{world: w}, t: t, real: first}
	holder.rival = func() { _ = w.newProcess(2).Run(rival) } // the mirror reports errors
	reset := program.Request{Commands: "AUTH $password;FLUSHALL", Vars: program.Vars{"$password": storetest.Secret}}
	for _, h := range []program.Host{first, second} {
		if _, err := h.Send(reset); err != nil {
			return err
		}
	}
	if s.NeedsDatabase() {
		_, dropErr := first.Send(program.Request{Statement: "DROP TABLE IF EXISTS locks, leases, accounts, journal"})
		err = errors.Join(dropErr, w.newProcess(0).Migrate(first))
	}
	err = errors.Join(err, w.newProcess(0).Setup(holder), w.newProcess(1).Run(holder), w.newProcess(3).Run(rival))
	if holder.rival != nil {
		t.Errorf("%s: the first worker did no work", s)
	}
	if broken := w.newProcess(0).Check(holder); s.Bug == program.None {
		err = errors.Join(err, broken)
	}
	return err
}

// mirroredPrograms returns programs that together send every request of each lock, noise and store.
func mirroredPrograms() (specs []program.Spec) {
	for dimension, rests := range map[string][]string{
		"lock": {
			"bug=none", "renew=inline,verify=yes", "bug=racy-acquire", "bug=no-expiry", "bug=split-expire",
			"bug=release-on-refusal,renew=inline", "bug=blind-renew,length=long,renew=inline",
		},
		"batch": {
			"bug=none", "lock=fence,work=transfer", "lock=signal,commit=lua,store=hash", "lock=list,bug=no-expiry",
			"bug=blind-release", "bug=racy-release",
		},
		"store":  {"work=once", "work=stock", "work=transfer,commit=lua"},
		"work":   {"data=postgres"},
		"zone":   {"lock=json+value+since-local+zero+lua,renew=inline"},
		"noise":  {"bug=none"},
		"marker": {"bug=none"},
	} {
		values := program.Lookup(dimension).Values
		if dimension == "lock" {
			values = everyLock()
		}
		for _, value := range values {
			for _, rest := range rests {
				if s, err := program.Parse(dimension + "=" + value + ",lease=10m," + rest); err == nil {
					specs = append(specs, s)
				}
			}
		}
	}
	return specs
}

func TestTheModelAnswersAsRealServersDo(t *testing.T) {
	redisURL, err := url.Parse(storetest.Redis(t))
	if err != nil {
		t.Fatal(err)
	}
	servers := client.Servers{
		DialRedis:   func() (net.Conn, error) { return net.Dial("tcp", redisURL.Host) },
		DatabaseURL: storetest.Postgres(t),
	}
	specs := mirroredPrograms()
	if len(specs) < 100 {
		t.Errorf("only %d programs are valid", len(specs))
	}
	for _, s := range specs {
		err := servers.With(func(first program.Host) error {
			return servers.With(func(second program.Host) error { return compare(t, s, first, second) })
		})
		if err != nil {
			t.Errorf("%s: %v", s, err)
		}
	}
}
