// Package programs describes how to start the servers of the non-Redis stores: etcd, ZooKeeper and
// PostgreSQL. A description gives the program, its arguments and environment, the files to write first,
// the user to run as, and a readiness check over TCP.
//
// It starts nothing itself, because each world starts, pauses and kills servers in its own way.
package programs

import (
	"context"
	"errors"
	"io/fs"
	"net"
	"os"
)

// ErrMissing means that a program is not installed.
var ErrMissing = errors.New("not installed")

// Command describes how to start one server.
type Command struct {
	// Path of the program, and its arguments without the program's own name.
	Path string
	Args []string
	// Env is what is added to the environment, as "NAME=value".
	Env []string
	// WorkDir is the working directory.
	WorkDir string
	// Dirs are created first, with mode 0700. They and the files belong to User.
	Dirs []string
	// Files to write after that.
	Files []File
	// Before is a program to run to completion first, as the same user, or nil.
	Before *Command
	// User is the user to run as if the caller is root and the program refuses to run as root. Empty
	// means the caller.
	User string
	// Stop is the signal for a clean shutdown. SIGKILL is a crash for all of these servers.
	Stop os.Signal
	// Ready makes one check over a new connection to the client port. It returns nil if the server is
	// serving clients, which in a cluster means that it has a leader.
	Ready func(ctx context.Context, dial Dial) error
}

// Dial opens a connection to the server's port for clients.
type Dial func(ctx context.Context) (net.Conn, error)

// File is one file to write.
type File struct {
	Path string
	Text string
	Mode fs.FileMode
}

// Member is one server of a cluster as the others dial it.
type Member struct {
	// Name is as in [Etcd.Name]. ZooKeeper's members are numbered by their position in the list, from 1.
	Name string
	// Peer is the address, host:port, for traffic between servers. ZooKeeper calls it the quorum port.
	Peer string
	// Election is ZooKeeper's second port; empty for etcd.
	Election string
}

// withConn opens a connection, calls f and closes it. The context's deadline bounds f's reads and writes.
func withConn(ctx context.Context, dial Dial, f func(net.Conn) error) error {
	conn, err := dial(ctx)
	if err != nil {
		return err
	}
	defer conn.Close()
	if at, ok := ctx.Deadline(); ok {
		if err := conn.SetDeadline(at); err != nil {
			return err
		}
	}
	return f(conn)
}
