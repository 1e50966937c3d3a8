package wire

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"
)

func TestRealTimeInARow(t *testing.T) {
	now := time.Now()
	after := func(d time.Duration) string { return now.Add(d).UTC().Format(time.DateTime) }
	synctest.Test(t, func(t *testing.T) {
		for _, c := range []struct {
			table, column, value string
			want                 bool
		}{
			{"JOBS", "HEARTBEAT", fmt.Sprint(now.Unix()), true},
			{"JOBS", "EXPIRES", now.Format(time.RFC3339Nano), true},
			{"JOBS", "EXPIRES", after(-30 * 24 * time.Hour), false},
			{"JOBS", "BUSY_TILL", after(10 * time.Minute), true},
			{"APP_LOCKS", "UPDATED_AT", after(0), true},
			{"APP_LOCKS", "CREATED_AT", after(0), false},
			{"BLOCKS", "SEEN", after(0), false},
			{"ORDERS", "PAID_AT", after(0), false},
			{"ORDERS", "PAID_AT", after(8 * time.Hour), false},
			{"ORDERS", "UPDATED_AT", after(10 * time.Minute), false},
		} {
			q := &query{tables: []string{c.table}, columns: []string{"ID", c.column}}
			r := &result{session: &session{}, query: q}
			r.inspectRow(func() []string { return []string{"7", c.value} })
			if got := r.realTime == c.column; got != c.want {
				t.Errorf("%+v: got %t", c, got)
			}
		}
	})
}
