package proxies

import (
	"slices"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/internal/world/redis/resp"
)

// request is a request from its arrival at the proxy until its reply.
type request struct {
	name string // in capitals
	args []string
	raw  []byte
	// strike has an empty Deed unless it has hit the request.
	strike cluster.Strike
	// refusal is the error that replaces the reply, or "".
	refusal string
	// isQueued is set for a command of a transaction. The request that executes it has it in transaction.
	isQueued    bool
	transaction []*request
}

// substitute is sent in place of a request that the server must not execute. It lacks an argument, so every server
// rejects it, and aborts an open transaction. Its reply comes after those of the earlier requests.
var substitute = resp.Command("ECHO")

// neverQueued are the commands that a server executes at once inside a transaction.
var neverQueued = []string{"EXEC", "DISCARD", "MULTI", "WATCH", "QUIT", "RESET"}

// requestStream applies strikes and refusals to the requests of one connection. It stands at the server's end of the
// link, so a request that it delays is beyond the reach of a later cut, as in the simulator.
type requestStream struct {
	conn *conn
	dir  *Direction

	unread        []byte
	inTransaction bool
	queued        []*request
	// delayed is the request that a strike holds until resumeAt. The later ones wait behind it.
	delayed  *request
	resumeAt time.Time
	// isOver is set after a request that is lost, or whose reply will be. The later ones are never executed.
	isOver bool
}

// feed consumes more bytes, and returns the whole requests that the server gets now. goOn is false if the connection
// must end after them.
func (q *requestStream) feed(data []byte) (pass []byte, goOn bool) {
	if !q.isOver {
		q.unread = append(q.unread, data...)
	}
	for !q.isOver && !time.Now().Before(q.resumeAt) {
		r := q.delayed
		if r != nil {
			q.delayed = nil
		} else if r = q.next(); r == nil {
			break
		} else if r.strike.Deed == cluster.DelayRequest {
			q.delayed, q.resumeAt = r, time.Now().Add(r.strike.By)
			break
		}
		if r.strike.Deed == cluster.LoseRequest && q.conn.protocol == Lines {
			return pass, false // its client waits for each reply, so no earlier one is in flight
		}
		pass = append(pass, q.send(r)...)
	}
	return pass, true
}

// next removes the first request from the stream and counts it. It returns nil if that is incomplete.
func (q *requestStream) next() *request {
	for {
		args, size := q.conn.protocol.firstRequest(q.unread)
		if size == 0 {
			return nil
		}
		raw := q.unread[:size]
		q.unread = q.unread[size:]
		if len(args) > 0 { // a server ignores an empty request
			r := &request{name: strings.ToUpper(args[0]), args: args, raw: raw}
			q.followTransaction(r)
			r.strike = q.dir.strikeFor(q.counted(r))
			return r
		}
	}
}

func (q *requestStream) followTransaction(r *request) {
	switch {
	case r.name == "MULTI":
		q.inTransaction = true
	case r.name == "EXEC":
		r.transaction, q.queued, q.inTransaction = q.queued, nil, false
	case r.name == "DISCARD" || r.name == "RESET":
		q.queued, q.inTransaction = nil, false
	case q.inTransaction && !slices.Contains(neverQueued, r.name):
		r.isQueued, q.queued = true, append(q.queued, r)
	}
}

// counted returns the names of the commands that a strike counts at a request. Those of a transaction count at its
// EXEC, so that a strike on one of them hits them all.
func (q *requestStream) counted(r *request) (names []string) {
	if r.isQueued {
		return nil
	}
	for _, queued := range r.transaction {
		names = append(names, queued.name)
	}
	isHandshake := func(name string) bool { return slices.Contains(q.conn.handshake, name) }
	return slices.DeleteFunc(append(names, r.name), isHandshake)
}

// send returns what the server gets for a request. It records the request first, so that no reply can arrive earlier.
func (q *requestStream) send(r *request) []byte {
	r.refusal = q.dir.refusalOf(r)
	q.isOver = r.endsConnection()
	q.conn.expect(r)
	if r.refusal != "" || r.strike.Deed == cluster.LoseRequest {
		return substitute
	}
	return r.raw
}

// endsConnection reports whether the client gets the end of the connection in place of a reply.
func (r *request) endsConnection() bool {
	return r.strike.Deed == cluster.LoseRequest || r.strike.Deed == cluster.LoseReply
}
