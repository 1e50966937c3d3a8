package wire

import (
	"time"

	"github.com/holdfast-io/holdfast/internal/world/framing"
)

// Translator is a framer whose messages may contain the ID of another session. The client of a resumed [Login] knows
// another ID than the server does.
type Translator interface {
	// TranslateRequest returns a request with the IDs that the server knows.
	TranslateRequest(b []byte, resumed []*Login) []byte
	// TranslateReply puts the IDs that the clients know into a complete reply.
	TranslateReply(b []byte, resumed []*Login)
}

// ClockedFramer is a framer that can replace the server's clock in its session.
type ClockedFramer interface {
	framing.Framer
	framing.Timed
	// UseClock makes the session use a clock. It is called before the first request.
	UseClock(Clock)
}

// Clock is the virtual clock that all sessions of a run share.
type Clock interface {
	// Tick returns what the clock shows for a request.
	Tick(now time.Time) time.Time
	// NoteRealClock notes a part of a query that reads the real clock.
	NoteRealClock(use string)
}

// CanGrantTLS reports whether the framer for a server can follow a client to which TLS has been granted.
func CanGrantTLS(protocol string, isManaged bool) bool { return isManaged || protocol == Postgres }
