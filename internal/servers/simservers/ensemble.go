package simservers

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/holdfast-io/holdfast/cluster"
	"github.com/holdfast-io/holdfast/internal/servers/member"
	"github.com/holdfast-io/holdfast/internal/servers/simbackend"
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
	for _, s := range n.servers {
		if err := c.startMember(s, int64(1+s.index)<<32); err != nil {
			return "", err
		}
		n.runUntil(n.now + int64(startInterval))
	}
	n.runUntil(c.epoch)
	for _, s := range n.servers {
		if n.err != nil {
			break
		}
		status, err := s.status(c.topology)
		if err == nil && !status.HasLeader {
			err = errors.New("it has no leader")
		}
		if err != nil && n.err == nil {
			return "", errors.Join(fmt.Errorf("%w: %s: %w", errSlowBoot, s.name, err), s.logTail())
		}
		version = status.Version
	}
	return version, n.err
}

// status asks a member, past the network and in no time.
func (s *server) status(t cluster.Topology) (member.Status, error) {
	if !s.responds() || !s.listens(s.port) {
		return member.Status{}, errUnresponsive
	}
	c := &directConn{server: s}
	c.socket = s.connect(&c.control, ownPort)
	defer c.close()
	return member.Ask(t, c)
}

// directConn is a connection that bypasses the network. A read returns what the server has answered at once.
type directConn struct {
	control
	server *server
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
