package sim

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
)

// clientTypes are the values of TYPE in CLIENT LIST and CLIENT KILL. Replication has no connections.
var clientTypes = []string{"normal", "pubsub", "master", "replica", "slave"}

// connections returns the sessions that the node has served and not seen end, oldest first.
func (n *node) connections() []*nodeSession {
	// The end of a connection is sent to the node only if the node keeps something for it.
	n.connected = slices.DeleteFunc(n.connected, func(s *nodeSession) bool {
		return s != n.session && !s.hasState.Load() && s.closed != nil && s.closed()
	})
	return slices.Clone(n.connected)
}

func (n *node) clientType(s *nodeSession) string {
	if len(n.subscriptionsOf(s, channels, patterns, shards)) > 0 {
		return "pubsub"
	}
	return "normal"
}

// clientList is CLIENT LIST.
func (n *node) clientList(peer *replyWriter, args []string) {
	wanted := ""
	switch {
	case len(args) == 2:
	case len(args) == 4 && strings.EqualFold(args[2], "TYPE"):
		if wanted = strings.ToLower(args[3]); !slices.Contains(clientTypes, wanted) {
			fail(peer, "ERR Unknown client type '"+args[3]+"'")
			return
		}
	default:
		n.unsimulated(peer, "CLIENT LIST "+strings.ToUpper(args[2]))
		return
	}
	var b strings.Builder
	for _, s := range n.connections() {
		if wanted == "" || wanted == n.clientType(s) {
			b.WriteString(n.clientInfo(s))
		}
	}
	peer.WriteVerbatim(b.String())
}

// These are the fields of CLIENT INFO on memory and on traffic. redis-py fails if one is missing.
const (
	idleBuffers = "qbuf=0 qbuf-free=0 argv-mem=0 multi-mem=0 rbs=1024 rbp=0 obl=0 oll=0 omem=0 omem-shared=0 " +
		"omem-unshared=0 tot-mem=1800"
	idleTraffic = "io-thread=0 tot-net-in=0 tot-net-out=0 tot-cmds=0 read-events=0 avg-pipeline-len-sum=0 " +
		"avg-pipeline-len-cnt=0"
)

// clientInfo returns a connection's line in CLIENT INFO and CLIENT LIST.
func (n *node) clientInfo(s *nodeSession) string {
	flags, queued, redirect, protocol := "", -1, -1, 2
	if n.clientType(s) == "pubsub" {
		flags += "P"
	}
	if s.tx.open {
		flags += "x"
		queued = len(s.tx.runs())
	}
	if s.waits != nil {
		flags += "b"
	}
	if s.tracking.on {
		flags += "t"
		redirect = 0
	}
	if s.tx.dirty {
		flags += "d"
	}
	if s.peer.Resp3 {
		protocol = 3
	}
	command := "NULL"
	if _, known := find(upper(s.lastCommand[0]), s.lastCommand); known {
		command = fullName(s.lastCommand)
	}
	return fmt.Sprintf("id=%d addr=127.0.0.1:%[1]d laddr=127.0.0.1:6379 fd=%[1]d name=%s age=%d idle=%d flags=%s db=%d "+
		"sub=%d psub=%d ssub=%d multi=%d watch=%d %s events=r cmd=%s user=default redir=%d resp=%d "+
		"lib-name=%s lib-ver=%s %s\n",
		s.id, s.peer.ClientName, n.wall().Sub(s.firstSeen)/time.Second, n.wall().Sub(s.lastSeen)/time.Second, cmp.Or(flags, "N"), s.db,
		len(n.subscriptionsOf(s, channels)), len(n.subscriptionsOf(s, patterns)), len(n.subscriptionsOf(s, shards)),
		queued, len(s.tx.watched), idleBuffers, command, redirect, protocol, s.libName, s.libVersion, idleTraffic)
}

// clientKill is CLIENT KILL with the filters ID and TYPE. It skips the caller, as Redis does by default.
func (n *node) clientKill(peer *replyWriter, args []string) {
	victims := slices.DeleteFunc(n.connections(), func(s *nodeSession) bool { return s == n.session })
	for filter := range slices.Chunk(args[2:], 2) {
		word := strings.ToUpper(filter[0])
		switch {
		case len(filter) < 2 || word != "ID" && word != "TYPE":
			n.unsimulated(peer, "CLIENT KILL other than by ID or TYPE")
			return
		case word == "ID":
			id, ok := integer(filter[1])
			if !ok || id < 1 {
				fail(peer, "ERR client-id should be greater than 0")
				return
			}
			victims = slices.DeleteFunc(victims, func(s *nodeSession) bool { return int64(s.id) != id })
		case !slices.Contains(clientTypes, strings.ToLower(filter[1])):
			fail(peer, "ERR Unknown client type '"+filter[1]+"'")
			return
		default:
			victims = slices.DeleteFunc(victims, func(s *nodeSession) bool { return !strings.EqualFold(n.clientType(s), filter[1]) })
		}
	}
	for _, s := range victims {
		s.cleanUp()
		n.post(outputChunk{to: s, end: true})
	}
	peer.WriteInt(len(victims))
}
