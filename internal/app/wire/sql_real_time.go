package wire

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// A reply of the user's database may have the real time, whoever has stored it. Most such times, as in created_at, are
// only read back. So a time counts only if its name or its value shows that it belongs to a lease.

const (
	// maxInspectedRows bounds the work for a large reply.
	maxInspectedRows = 50
	// nearRealTime covers all time zones, and keeps the fixed dates of a setup from counting.
	nearRealTime = 48 * time.Hour
	// A deadline is ahead by more than rounding and the usual skew, and by less than any offset of a time zone.
	minDeadline, maxDeadline = 2 * time.Second, 14 * time.Minute
)

var (
	lockTable = regexp.MustCompile(`(^|_)(LOCK|LEASE|LEADER|MUTEX)(E?S)?($|_)`)
	// A row of a lock may record its creation without using that, and a row of any table its last change.
	creationColumn = regexp.MustCompile(`CREAT|INSERT`)
	changeColumn   = regexp.MustCompile(`UPDAT|MODIF|CHANG`)
)

// realNow returns the real time, also inside a simulation.
func realNow() time.Time {
	var now syscall.Timeval
	_ = syscall.Gettimeofday(&now) // without a clock there is no real database either
	return time.Unix(0, now.Nano())
}

// inspectRow looks for a lease with the real time in a row, whose values are texts or numbers.
func (r *result) inspectRow(values func() []string) {
	isUsersServer := r.session != nil && r.session.reported == nil
	if !isUsersServer || r.realTime != "" || r.rows >= maxInspectedRows {
		return
	}
	now := realNow()
	if time.Since(now).Abs() <= 2*nearRealTime { // a virtual time would look like a real one
		return
	}
	inLockTable := slices.ContainsFunc(r.query.tables, lockTable.MatchString)
	for i, value := range values() {
		t, isNear := parseRealTime(value, now)
		if isNear && i < len(r.query.columns) && isLeaseTime(r.query.columns[i], t.Sub(now), inLockTable) {
			r.realTime = r.query.columns[i]
			return
		}
	}
}

func isLeaseTime(column string, ahead time.Duration, inLockTable bool) bool {
	isDeadline := minDeadline < ahead && ahead <= maxDeadline && !changeColumn.MatchString(column)
	return trace.IsLeaseColumn(column) || (inLockTable || isDeadline) && !creationColumn.MatchString(column)
}

// parseRealTime returns the time in a value, if that is near now. A time without a zone is read as UTC.
func parseRealTime(value string, now time.Time) (_ time.Time, isNear bool) {
	const shortest, longest = len("1767225600"), len("2006-01-02 15:04:05.000000000+00:00:00")
	if len(value) < shortest || len(value) > longest || !isDigit(value[0]) {
		return time.Time{}, false
	}
	if n, err := strconv.ParseFloat(value, 64); err == nil {
		const secondsTo2000 = 946_684_800 // PostgreSQL's binary timestamps count microseconds from then
		for _, seconds := range []float64{n, n / 1e3, n / 1e6, n / 1e9, n/1e6 + secondsTo2000} {
			if ahead := seconds - float64(now.UnixMilli())/1e3; max(ahead, -ahead) <= nearRealTime.Seconds() {
				return now.Add(time.Duration(ahead * float64(time.Second))), true
			}
		}
	}
	for _, layout := range dateLayouts {
		if t, err := time.Parse(layout, strings.Replace(value, "T", " ", 1)); err == nil {
			return t, t.Sub(now).Abs() <= nearRealTime
		}
	}
	return time.Time{}, false
}
