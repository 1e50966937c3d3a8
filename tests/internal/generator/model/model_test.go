//go:build integration

package model

import (
	"slices"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/tests/internal/generator/program"
)

func parse(t *testing.T, text string) program.Spec {
	t.Helper()
	s, err := program.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestEachBugDoesHarm(t *testing.T) {
	tested := map[string]bool{}
	for text, want := range map[string]Harm{
		"bug=none":                                    Harmless,
		"bug=racy-acquire":                            Damage,
		"bug=no-expiry,lock=upsert":                   Stuck,
		"bug=split-expire":                            Stuck,
		"bug=blind-release,lock=row":                  Damage,
		"bug=racy-release,verify=yes":                 Conduct,
		"bug=release-on-refusal":                      Damage,
		"bug=steal-on-timeout,wait=timeout":           Damage,
		"bug=work-on-timeout,wait=timeout":            Damage,
		"bug=fail-open":                               Damage,
		"bug=fail-open,retry=once,data=postgres":      Damage,
		"bug=stale-read":                              Damage,
		"bug=early-release,lock=advisory":             Damage,
		"bug=own-key":                                 Damage,
		"bug=short-lease,length=long":                 Damage,
		"bug=renewer-dies,length=long,renew=watchdog": Damage,
		"bug=blind-renew,length=long,renew=inline":    Conduct,
		"bug=loss-ignored,verify=yes":                 Conduct,
		"bug=torn-write,data=postgres":                Damage,
		"bug=resend":                                  Damage,
		"bug=unmarked,store=marker,work=once":         Damage,
	} {
		s := parse(t, text)
		tested[s.Bug] = true
		if got := Judge(s); got.Harm != want {
			t.Errorf("%s: got %s, want %s", s, got, want)
		}
	}
	for bug := range program.Bugs {
		if !tested[bug] {
			t.Errorf("add a program with the bug %s", bug)
		}
	}
}

// everyLock returns the names of locks, and all other combinations of parts.
func everyLock() []string {
	locks := slices.Clone(program.Lookup("lock").Values)
	for _, parts := range program.Combinations() {
		locks = append(locks, parts.String())
	}
	return locks
}

// The grader asks the model about each program anyway, so a sample is enough outside make long.
func TestComposedLocksDoHarmOnlyWithABug(t *testing.T) {
	stride := 23
	if needs.Long() {
		stride = 1
	}
	all := program.Combinations()
	if len(all) < stride {
		t.Fatalf("there are only %d combinations", len(all))
	}
	for i := 0; i < len(all); i += stride {
		for rest, isHarmful := range map[string]bool{
			"bug=none,renew=inline,verify=yes": false, "bug=none,length=long,renew=watchdog": false,
			"bug=racy-acquire": true, "bug=no-expiry": true, "bug=split-expire": true, "bug=blind-release": true,
			"bug=short-lease,length=long": true,
		} {
			s, err := program.Parse("lock=" + all[i].String() + "," + rest)
			if err != nil { // not every lock can have every bug
				continue
			}
			if answer := Judge(s); (answer.Harm != Harmless) != isHarmful {
				t.Errorf("%s: %s", s, answer)
			}
		}
	}
}

// This also shows that each lease ends, and lets the rival in.
func TestALateWriteIsADesignLimit(t *testing.T) {
	for _, lock := range everyLock() {
		s := parse(t, "lock="+lock)
		isBroken := false
		for request := 1; request <= 5; request++ {
			p := newPlan(s, Fault{pauseAfter, request, 8 * time.Second}, 0, 7*time.Second)
			isBroken = isBroken || newWorld(s, p).run()
			if harm := harmOf(s, p); harm != Harmless {
				t.Errorf("%s: %s in %s", s, harm, p)
			}
		}
		if hasLease := lock != "advisory"; isBroken != hasLease {
			t.Errorf("%s: a pause breaks the invariant: %v", s, isBroken)
		}
	}
}
