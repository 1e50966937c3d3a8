package play

import (
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/core/history"
)

func TestALullEndsWhenAnAcquireMightGetAnotherAnswer(t *testing.T) {
	const ttl, second = 10 * time.Second, int64(time.Second)
	op := func(f string, outcome history.Type, client string, acq int) history.Event {
		return history.Event{T: second, Op: &history.Op{F: f, Type: outcome, Client: client, Acq: acq}}
	}
	key := func(at int64, owner string, pttl int64) history.Event {
		return history.Event{T: at, Server: &history.Server{Node: "n1", Key: "k", Clock: at, Owner: owner, PTTL: pttl}}
	}
	for name, c := range map[string]struct {
		before, after []history.Event
		now           int64
		want          bool
	}{
		"a poll":                {after: []history.Event{key(second, "c1#1", 9000)}, want: true},
		"a poll rounds the TTL": {after: []history.Event{key(second, "c1#1", 8999)}, want: true},
		"a refusal":             {after: []history.Event{op(history.Acquire, history.Fail, "c3", 3)}, want: true},
		"a renewal":             {after: []history.Event{key(second, "c1#1", 10000)}},
		"another owner":         {after: []history.Event{key(second, "c3#1", 9000)}},
		"an early expiry":       {after: []history.Event{key(second, "", absent)}},
		"a row changes":         {after: []history.Event{{T: second, Entry: &history.Entry{}}}},
		"a fault":               {after: []history.Event{{T: second, Nemesis: &history.Nemesis{}}}},
		"a release":             {after: []history.Event{op(history.Release, history.Invoke, "c1", 1)}},
		"nobody holds the lock": {before: []history.Event{op(history.Release, history.Info, "c1", 1)}},
		"the holder has died":   {before: []history.Event{op(history.Crash, history.Note, "c1", 0)}},
		"the final phase":       {before: []history.Event{finalEvent()}},
		"the end of the lease":  {now: 10 * second},
	} {
		l := newLull(ttl)
		for _, ev := range append([]history.Event{key(0, "c1#1", 10000), op(history.Acquire, history.OK, "c1", 1)},
			c.before...) {
			l.observe(ev)
		}
		mark := l.mark()
		for _, ev := range c.after {
			l.observe(ev)
		}
		if got := l.lasts(mark, max(c.now, 2*second)); got != c.want {
			t.Errorf("%s: the lull lasts: %v, want %v", name, got, c.want)
		}
	}
}
