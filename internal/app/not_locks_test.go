package app_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/app"
	"github.com/holdfast-io/holdfast/internal/pipeline/judge"
)

// These programs have no lock, but set and delete a key as a lock would.
var withoutLocks = map[string]func(node){
	"a cache that is invalidated": func(n node) {
		if n.do("GET", "cache") == "" {
			price := n.do("HGET", "prices", "tea")
			time.Sleep(100 * time.Millisecond)
			n.do("SET", "cache", "price="+price, "EX", 60, "NX")
			n.do("INCR", "misses")
		}
		time.Sleep(200 * time.Millisecond)
		n.do("HINCRBY", "prices", "tea", 1)
		n.do("DEL", "cache")
	},
	"a counter that is reset": func(n node) {
		for range 3 {
			n.do("SET", "failures", 0, "NX", "EX", 900)
			n.do("INCR", "failures")
			time.Sleep(100 * time.Millisecond)
		}
		n.do("DEL", "failures")
		n.do("RPUSH", "logins", "bob")
	},
	"a status": func(n node) {
		n.do("SET", "typing", n.id, "EX", 5)
		time.Sleep(time.Second)
		n.do("RPUSH", "messages", "hi")
		n.do("DEL", "typing")
	},
}

func TestAKeyThatKeepsNobodyOutIsNotJudged(t *testing.T) {
	for name, work := range withoutLocks {
		t.Run(name, func(t *testing.T) {
			a := nodeApp(work, func(n node) bool { return n.do("DBSIZE") != "" }, false)
			if findings, _ := search(t, a, app.Search{Workers: 2, First: true}); len(findings) > 0 {
				t.Errorf("with an invariant that holds: %+v", findings[0].Violation())
			}
			a.Check = nil
			if _, r := search(t, a, app.Search{Workers: 2, First: true}); r.ExitCode != judge.ExitUnknown || !strings.Contains(fmt.Sprint(r.NotTested), "--lock-key") {
				t.Errorf("without one: %+v %+v", r.Defects, r.NotTested)
			}
		})
	}
}

func TestADeclaredLockIsJudgedAlthoughItKeepsNobodyOut(t *testing.T) {
	a := nodeApp(withoutLocks["a status"], nil, false)
	a.Check = nil
	if findings, _ := search(t, a, app.Search{Workers: 2, First: true, LockKeys: []string{"typing"}}); len(bugs(findings)) != 1 {
		t.Errorf("bugs: %v", bugs(findings))
	}
}

// Nobody compares a token before deleting a cache entry. The lock of a job queue may never meet a rival.
func TestALockThatAScriptReleasesNeedsNoRival(t *testing.T) {
	a := nodeApp(func(n node) {
		if n.tryLock("lock") {
			defer n.unlock("lock")
		}
		time.Sleep(time.Second)
		n.do("INCR", "visits")
	}, nil, false)
	a.Check = nil
	if _, r := search(t, a, app.Search{Workers: 2}); r.ExitCode != judge.ExitExpected {
		t.Errorf("%+v %+v", r.Defects, r.NotTested)
	}
}
