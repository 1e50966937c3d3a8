package sim

import (
	"slices"
	"strings"
)

// transaction is a connection's state between MULTI and EXEC, and its watched keys:
//
//	WATCH k     from now on a change of k, by anybody, makes it dirty
//	GET k
//	MULTI
//	SET k v     QUEUED
//	EXEC        runs all that is queued, or, if it is dirty, nothing
//
// Expiry counts as a change.
type transaction struct {
	open    bool
	queue   [][]string
	by      [][]uintptr // callers of each queued command
	broken  bool        // a command was rejected instead of queued: EXEC runs nothing
	dirty   bool        // a watched key has changed: EXEC runs nothing
	watched []keyID
}

// neverQueued are the commands that run immediately even in a transaction.
var neverQueued = map[string]bool{"EXEC": true, "DISCARD": true, "MULTI": true, "WATCH": true, "QUIT": true, "RESET": true}

// runs returns the commands that an EXEC would run now.
func (tx *transaction) runs() [][]string {
	if tx.broken || tx.dirty {
		return nil
	}
	return slices.Clip(tx.queue)
}

// enqueue keeps a command for EXEC.
func (n *node) enqueue(s *nodeSession, name string, args []string) {
	if why := n.unsimulatedError(name); why != "" {
		n.rejectInTransaction(s, name, why)
		return
	}
	s.tx.queue, s.tx.by = append(s.tx.queue, slices.Clone(args)), append(s.tx.by, s.by)
	s.peer.WriteInline("QUEUED")
	s.peer.Flush()
}

// rejectInTransaction rejects a command of a transaction, which aborts the whole transaction.
func (n *node) rejectInTransaction(s *nodeSession, name, problem string) {
	switch {
	case name != "EXEC":
		s.tx.broken = s.tx.open
	case errorStates[errorStateOf(problem)].word == "CLUSTERDOWN":
		s.endTransaction()
	default:
		problem = "EXECABORT Transaction discarded because of: " + strings.TrimPrefix(problem, "ERR ")
		s.endTransaction()
	}
	fail(s.peer, problem)
	s.peer.Flush()
}

// exec runs what is queued. Each command has an event of its own in the trace,
// as in a MONITOR.
func (n *node) exec(s *nodeSession) {
	defer s.peer.Flush()
	tx, queue, by := &s.tx, s.tx.queue, s.tx.by
	switch {
	case !tx.open:
		fail(s.peer, "ERR EXEC without MULTI")
		return
	case tx.broken:
		fail(s.peer, "EXECABORT Transaction discarded because of previous errors.")
		s.endTransaction()
		return
	case tx.dirty:
		writeNullArray(s.peer)
		s.endTransaction()
		return
	}
	s.endTransaction()
	s.peer.WriteLen(len(queue))
	s.peer.Flush()
	s.executing = true
	for i, args := range queue {
		s.by = by[i]
		name := strings.ToUpper(args[0])
		c, _ := find(name, args) // it was known when it was queued
		n.run(s, name, args, c, "")
	}
	s.executing = false
}

// writeNullArray writes a null array, which in RESP2 differs from a null string.
func writeNullArray(peer *replyWriter) {
	if peer.Resp3 {
		peer.WriteNull()
		return
	}
	peer.WriteRaw("*-1\r\n")
}

// endTransaction forgets what is queued and what is watched.
func (s *nodeSession) endTransaction() {
	s.unwatch()
	s.tx = transaction{}
}

func (n *node) multi(peer *replyWriter, _ []string, _ bool) {
	if n.session.tx.open {
		fail(peer, "ERR MULTI calls can not be nested")
		return
	}
	n.session.tx.open = true
	peer.WriteOK()
}

func (n *node) discard(peer *replyWriter, _ []string, _ bool) {
	if !n.session.tx.open {
		fail(peer, "ERR DISCARD without MULTI")
		return
	}
	n.session.endTransaction()
	peer.WriteOK()
}

func (n *node) watch(peer *replyWriter, args []string, _ bool) {
	s := n.session
	if s.tx.open {
		fail(peer, "ERR WATCH inside MULTI is not allowed")
		return
	}
	for _, key := range args[1:] {
		if id := n.id(key); !s.tx.dirty && !slices.Contains(s.tx.watched, id) {
			s.tx.watched = append(s.tx.watched, id)
			n.db.watchers[key] = append(n.db.watchers[key], s)
			s.hasState.Store(true)
		}
	}
	peer.WriteOK()
}

func (n *node) unwatchAll(peer *replyWriter, _ []string, _ bool) {
	n.session.unwatch()
	n.session.tx.dirty = false
	peer.WriteOK()
}

// unwatch removes a session from the watchers of all its keys.
func (s *nodeSession) unwatch() {
	n, was := s.node, s.node.db
	for _, id := range s.tx.watched {
		n.use(id.db)
		others := slices.DeleteFunc(n.db.watchers[id.name], func(x *nodeSession) bool { return x == s })
		n.db.watchers[id.name] = others
		if len(others) == 0 {
			delete(n.db.watchers, id.name)
		}
	}
	n.db, s.tx.watched = was, nil
}

// touch marks the transactions that watch a key as dirty.
func (n *node) touch(key string) {
	for _, s := range slices.Clone(n.db.watchers[key]) {
		s.tx.dirty = true
		s.unwatch()
	}
}
