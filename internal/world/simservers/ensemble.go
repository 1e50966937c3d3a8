package simservers

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/internal/world/member"
	"github.com/holdfast-io/holdfast/internal/world/simbackend"
)

// WorkDir is the name by which every server, and every copy of it, knows its own directory.
const WorkDir = "/proc/thread-self/cwd"

func (c setup) startMember(s *server, seed int64) error {
	var all []simbackend.Addresses
	for _, m := range s.net.servers {
		// Servers share one host. A JVM refuses to bind to its usual address, which looks like a broadcast.
		at := func(offset uint32) string { return fmt.Sprint("127.0.0.1:", m.port+offset) }
		all = append(all, simbackend.Addresses{Client: at(0), Peer: at(peerOffset), Election: at(electionOffset)})
	}
	args, files, err := c.ensemble.Member(s.index, all)
	for name, text := range files {
		err = errors.Join(err, os.WriteFile(filepath.Join(s.dir, name), []byte(text), 0o600))
	}
	if err != nil {
		return err
	}
	return s.start(args, seed)
}

// bootEnsemble starts the servers, and runs them up to the epoch.
func (c setup) bootEnsemble(n *network) (version string, err error) {
	n.now += int64(c.rotation) * int64(time.Millisecond) // an old etcd seeds its election timeouts with the time
	for _, s := range n.servers {
		if err := c.startMember(s, int64(1+s.index)<<32+int64(c.rotation)); err != nil {
			return "", err
		}
		n.runUntil(n.now + int64(startInterval))
	}
	n.runUntil(c.epoch)
	if n.err != nil {
		return "", n.err
	}
	if version, err = n.membersReady(c.topology); err != nil && n.err == nil {
		return "", fmt.Errorf("%w: %w", errSlowBoot, err)
	}
	return version, n.err
}

// membersReady returns the version of the members if each of them has a leader.
func (n *network) membersReady(t cluster.Topology) (version string, err error) {
	for _, s := range n.servers {
		status, err := s.status(t)
		if err == nil && !status.HasLeader {
			err = errors.New("it has no leader")
		}
		if err != nil {
			return "", errors.Join(fmt.Errorf("%s: %w", s.name, err), s.logTail())
		}
		version = status.Version
	}
	return version, nil
}

func (n *network) leader(t cluster.Topology) (string, error) {
	var names []string
	for _, s := range n.servers {
		names = append(names, s.name)
	}
	return member.Leader(names, func(name string) (member.Status, error) { return n.server(name).status(t) })
}

// Leader implements [cluster.Led].
func (w *World) Leader(context.Context) (leader string, err error) {
	err = w.try(func() (err error) {
		leader, err = w.net.leader(w.cfg.Topology)
		return err
	})
	return leader, err
}

// etcdBoots is the number of templates of an etcd cluster. A Go program seeds its runtime at startup, so
// all copies of one would draw the same election timeouts. It has no common divisor with three or five members.
const etcdBoots = 4

// rotateNames renames the members of a new network, so that the seed decides which name the leader has.
func (n *network) rotateNames(leader int, seed uint64) {
	count := len(n.servers)
	first := (leader + count - int(seed%uint64(count))) % count
	n.servers = slices.Concat(n.servers[first:], n.servers[:first])
	for i, s := range n.servers {
		s.index, s.name = i, cluster.NodeName(i+1)
	}
}

// status asks a member, past the network and in no time.
func (s *server) status(t cluster.Topology) (member.Status, error) {
	if !s.responds() || !s.listens(s.port) {
		return member.Status{}, errUnresponsive
	}
	c := s.dialDirect()
	defer c.close()
	return member.Ask(t, c)
}

// directConn is a connection that bypasses the network. A read returns what the server has answered at once.
type directConn struct {
	control
	server *server
}

func (s *server) dialDirect() *directConn {
	c := &directConn{server: s}
	c.socket = s.connect(&c.control, ownPort)
	return c
}

func (c *directConn) Write(b []byte) (int, error) {
	c.server.write(c.socket, b)
	return len(b), nil
}

func (c *directConn) Read(b []byte) (int, error) {
	if len(c.received) == 0 {
		return 0, io.EOF
	}
	n := copy(b, c.received)
	c.received = c.received[n:]
	return n, nil
}

func (c *directConn) close() {
	c.server.post(record{kind: recordEnd, id: c.socket.id})
	c.server.run()
}
