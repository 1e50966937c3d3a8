package realnet

import (
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/world/framing"
)

// refusal is a client that has hung up because it was denied TLS. Either it requires TLS, or it
// only prefers TLS and dials again at once, as pgx does.
type refusal struct {
	server   framing.Server
	at       time.Time
	canGrant bool
}

// redialWindow covers the delays that order the dials of one instant. It is less than a round trip.
const redialWindow = 100 * time.Microsecond

// noteRedial forgets a refusal that a new connection follows. If the client asks for TLS on that
// connection too, it makes another refusal.
//
// The new connection may be another client's. So a managed server forgets nothing: its environment turns TLS off, and
// only a client with settings of its own asks for it.
func (n *Network) noteRedial(s framing.Server) {
	if s.Managed {
		return
	}
	isRecent := func(r refusal) bool { return r.server == s && time.Since(r.at) <= redialWindow }
	if i := slices.IndexFunc(n.refusals, isRecent); i >= 0 {
		n.refusals = slices.Delete(n.refusals, i, i+1)
	}
}

// reportRefusals fails a run in which a client has required TLS.
func (n *Network) reportRefusals() {
	for _, r := range n.refusals {
		if r.canGrant {
			n.cannotFollow(r.server, framing.ErrDeclinedTLS)
		} else {
			n.cannotFollow(r.server, framing.ErrTLS)
		}
	}
	n.refusals = nil
}
