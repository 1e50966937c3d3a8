//go:build integration

package sim

import "testing"

// A command of a later Redis version invalidates a run, unless the client falls back to a script.
func TestProbes(t *testing.T) {
	const deletes, renews = "return redis.call('UNLINK', KEYS[1])", "return redis.call('pexpire', KEYS[1], 9)"
	delex, set := []string{"DELEX", "k", "IFEQ", "me"}, []string{"SET", "k", "me", "IFEQ", "me", "PX", "9"}
	for name, c := range map[string]struct {
		probe, then []string
		spared      bool
	}{
		"a delete":      {delex, []string{"EVAL", deletes, "1", "k", "me"}, true},
		"a renewal":     {set, []string{"EVAL", renews, "1", "k", "me"}, true},
		"no script":     {delex, []string{"GET", "k"}, false},
		"another deed":  {set, []string{"EVAL", deletes, "1", "k", "me"}, false},
		"another key":   {delex, []string{"EVAL", deletes, "1", "l", "me"}, false},
		"another token": {delex, []string{"EVAL", deletes, "1", "k", "you"}, false},
		"a capability":  {[]string{"DELEX", "test", "IFEQ", "x"}, []string{"GET", "k"}, true},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPair(t)
			p.node.world.cfg.LockKeys = []string{"k"}
			if difference := p.do(c.probe...) + p.do(c.then...); difference != "" {
				t.Error(difference)
			}
			if unknown := p.node.world.Unsimulated(); (len(unknown) == 0) != c.spared {
				t.Errorf("not simulated: %q", unknown)
			}
		})
	}
}
