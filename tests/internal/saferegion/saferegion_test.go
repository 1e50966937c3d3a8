//go:build integration

package saferegion

import (
	"testing"
	"time"
)

const (
	s  = time.Second
	ms = time.Millisecond
)

// Each row is a limit that follows from one schedule. The model must find no harm with a millisecond less work.
func TestLongestSafeWork(t *testing.T) {
	amnesia := Outage{Nodes: 1, AtLeast: 3 * s, Loses: Everything}
	for _, c := range []struct {
		why, lock string
		bounds    Bounds
		work      time.Duration
		beyond    Answer
	}{
		{"the key expires", "basic", Bounds{}, 10 * s, Answer{0, 0}},
		{"a fast clock", "basic", Bounds{ClockRate: 0.25}, 8 * s, Answer{0, 0}},
		{"three faults add up", "basic", Bounds{Pause: 3 * s, Step: 2 * s, LateMessage: s}, 4 * s, Answer{3, 3}},
		{"a cut holds the grant back", "basic", Bounds{CutOff: 2 * s}, 8 * s, Answer{1, 1}},
		{"but only until the timeout", "basic", Bounds{CutOff: 7 * s}, 5 * s, Answer{1, 1}},
		{"a failover loses the key", "basic", Bounds{Outage: Outage{1, 3 * s, 20 * ms}}, 3 * s, Answer{1, 1}},
		{"a reply outlives its node", "basic", Bounds{CutOff: 2 * s, Outage: amnesia}, s, Answer{2, 2}},
		{"a durable key survives", "basic", Bounds{Outage: Outage{Nodes: 1}}, 10 * s, Answer{0, 0}},
		{"the resource refuses the old token", "basic+fence", Bounds{Pause: 4 * s}, 6 * s, Answer{1, Safe}},
		{"a lost counter repeats the token", "basic+fence", Bounds{Outage: amnesia}, 3 * s, Answer{1, 1}},
		{"the pause begins before the renewal", "watchdog", Bounds{Pause: 8 * s}, 2 * s, Answer{1, 1}},
		{"a cut ends the renewals", "watchdog", Bounds{CutOff: 3 * s}, 10 * s, Answer{1, 1}},
		{"so does a harmless crash", "watchdog", Bounds{Outage: Outage{Nodes: 1}}, 10 * s, Answer{1, 1}},
		{"two silent nodes cost two timeouts", "redlock", Bounds{Nodes: 5, Step: 2 * s}, 7900 * ms, Answer{1, 1}},
		{"four nodes survive one step", "redlock", Bounds{Nodes: 4, Step: 2 * s}, 9950 * ms, Answer{0, 0}},
		{"but not a crash as well", "redlock", Bounds{Nodes: 4, Step: 2 * s, Outage: amnesia}, 7950 * ms, Answer{2, 2}},
		{"majorities share a token", "redlock+fence", Bounds{Nodes: 3, Pause: 4 * s}, 5950 * ms, Answer{1, 1}},
		{"the pause follows the check", "redlock-telling", Bounds{Nodes: 3, Pause: 4 * s}, 5950 * ms, Answer{Safe, 1}},
		{"a silent minority costs one timeout", "redsync", Bounds{Nodes: 5, Pause: s}, 4 * s, Answer{Safe, 1}},
	} {
		b := c.bounds
		b.TTL, b.Nodes, b.StepNodes, b.AtOnce = 10*s, max(b.Nodes, 1), 1, 3
		design := Designs(b.TTL)[c.lock]
		b.Work = c.work - ms
		if got := Explore(design, b); got != (Answer{Safe, Safe}) {
			t.Errorf("%s, %s: got %+v with work of %v, want no harm", c.lock, c.why, got, b.Work)
		}
		b.Work = c.work + ms
		if got := Explore(design, b); got != c.beyond {
			t.Errorf("%s, %s: got %+v with work of %v, want %+v", c.lock, c.why, got, b.Work, c.beyond)
		}
	}
}

func TestLateReleaseNeedsAReusedValue(t *testing.T) {
	for _, c := range []struct {
		lock  string
		nodes int
		late  time.Duration
		want  int
	}{
		{"redlock", 5, 49 * ms, Safe}, {"redlock", 5, 51 * ms, 1}, {"redlock", 4, 51 * ms, Safe},
		{"basic", 1, 6 * s, 1}, {"redislock", 1, 6 * s, Safe},
	} {
		b := Bounds{TTL: time.Minute, Work: s, Nodes: c.nodes, AtOnce: 1, LateMessage: c.late}
		if got := Explore(Designs(b.TTL)[c.lock], b); got != (Answer{c.want, c.want}) {
			t.Errorf("%+v: got %+v", c, got)
		}
	}
}

func TestFaultsAtOnceAreLimited(t *testing.T) {
	b := Bounds{TTL: 10 * s, Work: 5 * s, Nodes: 5, Pause: 4 * s, Step: 2 * s, StepNodes: 1}
	for atOnce, want := range []int{Safe, Safe, 2, 2} {
		b.AtOnce = atOnce
		if got := Explore(Designs(b.TTL)["redlock"], b); got != (Answer{want, want}) {
			t.Errorf("%d faults at once: got %+v, want %d", atOnce, got, want)
		}
	}
}
