package programs

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"os/exec"
	"strings"
	"syscall"
	"time"
)

// Etcd is one member of an etcd cluster.
type Etcd struct {
	// Name of the member, as in Cluster.
	Name string
	// Dir is the data directory. A member resumes from existing data, and starts afresh if it is empty.
	Dir string
	// Log is the file to which it logs; empty means its standard error.
	Log string
	// ListenClient and ListenPeer are the addresses, host:port, it listens on.
	ListenClient, ListenPeer string
	// AdvertiseClient is the address given to clients that list the members; empty means ListenClient.
	// holdfast's locks never list them.
	AdvertiseClient string
	// Cluster lists all members, including this one, with the addresses at which they are dialed. It
	// must be the same for every member, because etcd derives the cluster ID from it.
	Cluster []Member
	// Token distinguishes clusters that are started at the same addresses.
	Token string
	// Heartbeat and Election are etcd's heartbeat interval and election timeout. They default to 50 and
	// 500 ms, half of etcd's defaults. The minimum lease is 1.5 times Election, rounded up to a second:
	// 1 s with 500 ms. Source: minTTL in etcdserver.NewServer.
	Heartbeat, Election time.Duration
}

// FindEtcd returns the path of the etcd program.
func FindEtcd() (string, error) {
	path, err := exec.LookPath("etcd")
	if err != nil {
		return "", fmt.Errorf("etcd: %w (%w)", ErrMissing, err)
	}
	return path, nil
}

// Command returns the command that starts the member. It fails with [ErrMissing] if etcd is not
// installed, and with another error if Cluster does not list the member.
func (e Etcd) Command() (Command, error) {
	path, err := FindEtcd()
	if err != nil {
		return Command{}, err
	}
	var all []string
	own := ""
	for _, m := range e.Cluster {
		all = append(all, m.Name+"=http://"+m.Peer)
		if m.Name == e.Name {
			own = "http://" + m.Peer
		}
	}
	if own == "" {
		return Command{}, fmt.Errorf("etcd %s is not a member of its cluster", e.Name)
	}
	advertise := e.AdvertiseClient
	if advertise == "" {
		advertise = e.ListenClient
	}
	return Command{
		Path: path,
		Args: []string{
			"--name", e.Name,
			"--data-dir", e.Dir,
			"--listen-client-urls", "http://" + e.ListenClient,
			"--advertise-client-urls", "http://" + advertise,
			"--listen-peer-urls", "http://" + e.ListenPeer,
			"--initial-advertise-peer-urls", own,
			"--initial-cluster", strings.Join(all, ","),
			"--initial-cluster-token", "holdfast-" + e.Token,
			"--initial-cluster-state", "new", // ignored by members that already have data
			"--heartbeat-interval", milliseconds(e.Heartbeat, 50*time.Millisecond),
			"--election-timeout", milliseconds(e.Election, 500*time.Millisecond),
			"--logger", "zap",
			"--log-outputs", cmp.Or(e.Log, "stderr"),
		},
		Dirs:  []string{e.Dir},
		Stop:  syscall.SIGTERM,
		Ready: etcdReady,
	}, nil
}

// milliseconds formats d, or the default if d is zero, in milliseconds.
func milliseconds(d, otherwise time.Duration) string {
	if d == 0 {
		d = otherwise
	}
	return fmt.Sprint(d.Milliseconds())
}

// etcdReady queries /health, which succeeds once the member knows a leader and a quorum read works.
func etcdReady(ctx context.Context, dial Dial) error {
	return withConn(ctx, dial, func(conn net.Conn) error {
		if _, err := io.WriteString(conn, "GET /health HTTP/1.1\r\nHost: etcd\r\nConnection: close\r\n\r\n"); err != nil {
			return err
		}
		resp, err := http.ReadResponse(bufio.NewReader(conn), nil)
		if err != nil {
			return err
		}
		defer resp.Body.Close()
		body, err := io.ReadAll(io.LimitReader(resp.Body, 1<<12))
		if err != nil {
			return err
		}
		if resp.StatusCode != http.StatusOK || !strings.Contains(string(body), `"health":"true"`) {
			return fmt.Errorf("etcd returned %s %s", resp.Status, body)
		}
		return nil
	})
}
