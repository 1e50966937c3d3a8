package simpostgres

import (
	"context"
	"regexp"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
)

// A real server ends the session of a silent client when its TCP timers say so, which frees that client's locks. This
// server listens on a Unix socket, and ignores them. So once a client has named such a setting, the world refuses the
// faults that could fire a timer, and their runs have no verdict.

// timerSetting matches the name of such a setting. Every run begins with an empty database, so a setting of a role or
// a function also passes through a request.
var timerSetting = regexp.MustCompile(`(?i)tcp[_-](keepalives[_-](idle|interval|count)|user[_-]timeout)`)

// earliestTimer is the shortest silence after which Linux can end a connection: its least retransmission timeout.
const earliestTimer = 200 * time.Millisecond

var errTimers = cluster.Impossible("the lock sets PostgreSQL's tcp_keepalives_* or tcp_user_timeout, which are not " +
	"simulated, and can end a silent holder's session: test with idle_session_timeout in their place")

// noteTimers records whether a request names such a setting.
func (w *world) noteTimers(request string) {
	if timerSetting.MatchString(request) {
		w.hasTimers.Store(true)
	}
}

// hasTimersOn reports whether the server may have a TCP timer for the connections of a link.
func (w *world) hasTimersOn(l cluster.Link) bool {
	return w.hasTimers.Load() && (l.From == nodeName || l.To == nodeName)
}

// Cut implements [cluster.Linker].
func (w *world) Cut(ctx context.Context, l cluster.Link, mode cluster.CutMode) error {
	if mode == cluster.Drop && w.hasTimersOn(l) {
		return errTimers
	}
	return w.clients.Cut(ctx, l, mode)
}

// Delay implements [cluster.Linker].
func (w *world) Delay(ctx context.Context, l cluster.Link, by time.Duration) error {
	if by >= earliestTimer && w.hasTimersOn(l) {
		return errTimers
	}
	return w.clients.Delay(ctx, l, by)
}
