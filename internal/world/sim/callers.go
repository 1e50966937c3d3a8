package sim

import (
	"runtime"
	"slices"
)

// A Redis client writes on its caller's goroutine, so the call stack of a Write leads to the line of the
// lock that sent the command:
//
//	(*conn).Write            here
//	(*Client).Process        go-redis
//	(*lease).Release         the lock
//
// The stack travels with the bytes to the node, and with the command into the trace.

// maxCallers is the number of frames recorded for a Write. A client library takes about 15 of them.
const maxCallers = 64

// callers returns the program counters of a Write's callers, innermost first, or nil if they are not
// being recorded.
func (c *conn) callers(request []byte) []uintptr {
	if c.w.cfg.OnCallers == nil || c.sess.resource != nil {
		return nil
	}
	var all [maxCallers]uintptr
	calls := slices.Clone(all[:runtime.Callers(3, all[:])])
	if c.w.cfg.OnWrite != nil {
		c.w.cfg.OnWrite(c.up.id.From, calls)
	}
	if c.w.cfg.OnRequest != nil {
		c.w.cfg.OnRequest(c.up.id.From, request, calls)
	}
	return calls
}

// senders maps the bytes received on a connection to the call stacks that wrote them. A pipeline has
// many requests in one Write, and a long request spans many Writes.
type senders struct {
	received int
	writes   []writeRecord // those whose bytes have not all been consumed
}

// writeRecord describes a Write: the stream offset at which it ends, and its callers.
type writeRecord struct {
	end int
	by  []uintptr
}

func (s *senders) add(size int, by []uintptr) {
	if by != nil {
		s.received += size
		s.writes = append(s.writes, writeRecord{s.received, by})
	}
}

// of returns the callers of the Write that completed a request. behind is the number of bytes received
// after that request.
func (s *senders) of(behind int) []uintptr {
	for len(s.writes) > 0 && s.writes[0].end < s.received-behind {
		s.writes = s.writes[1:]
	}
	if len(s.writes) == 0 {
		return nil
	}
	return s.writes[0].by
}
