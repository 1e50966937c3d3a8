package programs

import (
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"
)

// ZooKeeper is one server of a ZooKeeper ensemble.
type ZooKeeper struct {
	// ID is the server's number: its position in Ensemble, counted from 1.
	ID int
	// Dir is the directory for its data, its configuration and myid.
	Dir string
	// ListenClient is the address, host:port, for clients.
	ListenClient string
	// Ensemble lists all servers in ID order, with the addresses at which this one dials them. Its own
	// entry is the address that it listens on and announces in elections. When a server is dialed by one
	// with a lower ID, it closes the connection and dials back at the announced address, which bypasses
	// a proxy that only the other servers' entries name. Source: QuorumCnxManager.handleConnection.
	Ensemble []Member
	// Tick is ZooKeeper's basic time unit; 200 ms if zero. A session's timeout is between 2 ticks (400
	// ms) and 40 s, the maximum with ZooKeeper's default tick of 2 s.
	Tick time.Duration
}

// zookeeperJar is where Debian's libzookeeper-java puts it. Its manifest names
// the other jars it needs.
const zookeeperJar = "/usr/share/java/zookeeper.jar"

// logJar writes the log to stderr.
const logJar = "/usr/share/java/slf4j-simple.jar"

// FindZooKeeper returns the path of java and ZooKeeper's class path.
func FindZooKeeper() (java, classPath string, err error) {
	java, err = exec.LookPath("java")
	if err != nil {
		return "", "", fmt.Errorf("java for ZooKeeper: %w (%w)", ErrMissing, err)
	}
	if _, err := os.Stat(zookeeperJar); err != nil {
		return "", "", fmt.Errorf("ZooKeeper: %w (%w)", ErrMissing, err)
	}
	return java, zookeeperJar + ":" + logJar, nil
}

// Command returns the command that starts the server. It fails with [ErrMissing] if Java or ZooKeeper is
// not installed, and with another error if ID is outside the ensemble.
func (z ZooKeeper) Command() (Command, error) {
	java, classPath, err := FindZooKeeper()
	if err != nil {
		return Command{}, err
	}
	if z.ID < 1 || z.ID > len(z.Ensemble) {
		return Command{}, fmt.Errorf("ZooKeeper %d is not a member of an ensemble of %d", z.ID, len(z.Ensemble))
	}
	config, err := z.config()
	if err != nil {
		return Command{}, err
	}
	path := filepath.Join(z.Dir, "zoo.cfg")
	return Command{
		Path: java,
		Args: []string{
			// A small JVM that starts quickly: only the C1 compiler, the serial collector, and no
			// performance data file in /tmp.
			"-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData", "-Xshare:auto", "-Xmx128m",
			"-Dzookeeper.admin.enableServer=false",
			"-Dzookeeper.jmx.log4j.disable=true",
			// In milliseconds. A server that has lost its peers backs off up to a minute by default,
			// which suits a tick of 2 s.
			"-Dzookeeper.fastleader.maxNotificationInterval=1000",
			"-Dorg.slf4j.simpleLogger.defaultLogLevel=error",
			"-cp", classPath,
			"org.apache.zookeeper.server.quorum.QuorumPeerMain", path,
		},
		WorkDir: z.Dir,
		Dirs:    []string{z.Dir},
		Files: []File{
			{Path: path, Text: config, Mode: 0o600},
			{Path: filepath.Join(z.Dir, "myid"), Text: fmt.Sprintln(z.ID), Mode: 0o600},
		},
		Stop:  syscall.SIGTERM,
		Ready: zookeeperReady,
	}, nil
}

// config returns the text of zoo.cfg. Syncing to disk stays on, as in production.
func (z ZooKeeper) config() (string, error) {
	host, port, err := net.SplitHostPort(z.ListenClient)
	if err != nil {
		return "", fmt.Errorf("ZooKeeper %d: address for clients: %w", z.ID, err)
	}
	var b strings.Builder
	fmt.Fprintf(&b, "tickTime=%s\n", milliseconds(z.Tick, 200*time.Millisecond))
	// In ticks. A server that is not in sync after that long leaves the ensemble.
	fmt.Fprintf(&b, "initLimit=25\nsyncLimit=5\n")
	fmt.Fprintf(&b, "maxSessionTimeout=40000\n")
	fmt.Fprintf(&b, "dataDir=%s\n", z.Dir)
	fmt.Fprintf(&b, "clientPort=%s\nclientPortAddress=%s\n", port, host)
	fmt.Fprintf(&b, "4lw.commands.whitelist=srvr\n")
	fmt.Fprintf(&b, "maxClientCnxns=0\n") // unlimited: all clients come from one address
	// In KiB. The default preallocates 64 MiB for each log.
	fmt.Fprintf(&b, "preAllocSize=1024\n")
	if len(z.Ensemble) == 1 {
		return b.String(), nil
	}
	for i, m := range z.Ensemble {
		_, election, err := net.SplitHostPort(m.Election)
		if err != nil {
			return "", fmt.Errorf("ZooKeeper %d: election address of %d: %w", z.ID, i+1, err)
		}
		fmt.Fprintf(&b, "server.%d=%s:%s\n", i+1, m.Peer, election)
	}
	return b.String(), nil
}

// zookeeperReady sends srvr, whose reply includes a mode only while the server is serving.
func zookeeperReady(ctx context.Context, dial Dial) error {
	return withConn(ctx, dial, func(conn net.Conn) error {
		if _, err := io.WriteString(conn, "srvr"); err != nil {
			return err
		}
		answer, err := io.ReadAll(io.LimitReader(conn, 1<<12))
		if err != nil {
			return err
		}
		if !strings.Contains(string(answer), "\nMode: ") {
			return fmt.Errorf("ZooKeeper returned %q", answer)
		}
		return nil
	})
}
