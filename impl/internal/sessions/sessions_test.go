package sessions

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func TestTakeClosesTheDeadSessionAndNotItsReplacement(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var closed []string
		p := &Pool[string]{
			Open:  func(context.Context) (string, error) { return "new", nil },
			Alive: func(string) bool { return false },
			Close: func(s string) { closed = append(closed, s) },
		}
		p.Back("dead")
		s, used, err := p.Take(t.Context())
		p.End(time.Second, func() {})
		if s != "new" || used || err != nil || !slices.Equal(closed, []string{"dead"}) {
			t.Errorf("took %q (used %v, error %v) and closed %q", s, used, err, closed)
		}
	})
}
