// Package member asks a server of etcd or ZooKeeper for its part in the ensemble, and follows the keys of etcd.
// It needs only a connection and no goroutine, so it works in real time and in virtual time.
package member

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"regexp"
	"strconv"

	"github.com/holdfast-io/holdfast/core/cluster"
)

// Status is what a member reports about itself.
type Status struct {
	Version string
	// HasLeader is set if it knows a leader, and Leads if it believes that it is the leader.
	HasLeader, Leads bool
	// Term increases with every election.
	Term uint64
}

// Leader returns the member that leads in the latest term. A leader that is cut off does not notice its
// successor at once. Members that return an error, because they are down or stalled, do not count.
func Leader(names []string, ask func(name string) (Status, error)) (string, error) {
	leader, term := "", uint64(0)
	for _, name := range names {
		s, err := ask(name)
		if leads := err == nil && s.Leads; leads && s.Term >= term {
			leader, term = name, s.Term
		}
	}
	if leader == "" {
		return "", cluster.Impossible("no responding member is the leader")
	}
	return leader, nil
}

// Ask returns the status of the server of a topology at the other end of a new connection.
func Ask(t cluster.Topology, conn io.ReadWriter) (Status, error) {
	switch t {
	case cluster.Etcd:
		return askEtcd(conn)
	case cluster.ZooKeeper:
		return askZooKeeper(conn)
	}
	return Status{}, fmt.Errorf("the topology %s has no members: %w", t, cluster.ErrUnsupported)
}

// Ready returns nil if the server at the other end of a new connection has a leader.
func Ready(t cluster.Topology, dial func(context.Context) (net.Conn, error)) error {
	conn, err := dial(context.Background())
	if err != nil {
		return err
	}
	status, err := Ask(t, conn)
	if err == nil && !status.HasLeader {
		err = errors.New("the server has no leader")
	}
	return errors.Join(err, conn.Close())
}

// maxAnswer bounds what is read from a server.
const maxAnswer = 1 << 16

var zooKeeperAnswer = regexp.MustCompile(`(?s)version: ([0-9.]+).*\nZxid: 0x([0-9a-f]+)\nMode: (\w+)`)

// askZooKeeper sends the command srvr. The upper half of a zxid is the epoch of its leader.
func askZooKeeper(conn io.ReadWriter) (Status, error) {
	if _, err := io.WriteString(conn, "srvr"); err != nil {
		return Status{}, err
	}
	answer, err := io.ReadAll(io.LimitReader(conn, maxAnswer))
	if err != nil {
		return Status{}, err
	}
	fields := zooKeeperAnswer.FindStringSubmatch(string(answer))
	if fields == nil { // as during an election
		return Status{}, fmt.Errorf("ZooKeeper returned %.200q", answer)
	}
	zxid, err := strconv.ParseUint(fields[2], 16, 64)
	return Status{Version: fields[1], HasLeader: true, Leads: fields[3] != "follower", Term: zxid >> 32}, err
}
