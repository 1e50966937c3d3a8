package process

import (
	"context"
	"crypto/sha1"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/cluster"
	"github.com/holdfast-io/holdfast/internal/servers/redisadmin"
	"github.com/holdfast-io/holdfast/internal/system/wait"
)

// MasterName is what the sentinels call the set of one primary and its
// replicas.
const MasterName = cluster.MasterName

// bootDownAfter holds until everybody is there and the trace runs: nobody
// is to be elected by then, however slow the machine is.
const bootDownAfter = startBound

// settled bounds the time in which the sentinels and the nodes become whole
// again once everything has been healed. A node that comes back as a second
// primary is turned within about two seconds, and then copies the data. Patient
// sentinels ask it every ten seconds what it is, and turn it when they have
// heard so twice, eight seconds apart.
const (
	settled        = 20 * time.Second
	patientSettled = 50 * time.Second
)

// watchedServer is a Redis node that sentinels watch over. It keeps who it
// replicates in a file of its own, which it rewrites when the sentinels turn
// it, and comes back as what that file says.
type watchedServer struct{ redisServer }

var _ software = watchedServer{}

// nodeConfig and sentinelConfig are files in the folder of their server.
const (
	nodeConfig     = "redis.conf"
	sentinelConfig = "sentinel.conf"
)

// keeps are the files that stay when a node loses its data: who it replicates is
// no data.
func (watchedServer) keeps() []string { return []string{nodeConfig} }

func (watchedServer) program(_ context.Context, n *node) (Program, error) {
	file := filepath.Join(n.dir, nodeConfig)
	p := Program{
		Server: n.name, Path: redisPath, Dir: n.dir,
		Args: append([]string{file}, redisArgs(n)...),
	}
	host, port, err := n.w.announced(n.name, 0)
	if err != nil {
		return Program{}, err
	}
	lines := []string{"replica-announce-ip " + host, "replica-announce-port " + port}
	if first := cluster.NodeName(1); n.name != first {
		host, port, err := n.w.announced(first, 0)
		if err != nil {
			return Program{}, err
		}
		lines = append(lines, "replicaof "+host+" "+port)
	}
	return p, writeOnce(file, lines)
}

// sentinelServer is a sentinel.
type sentinelServer struct{}

var _ software = sentinelServer{}

func (sentinelServer) ports() []string { return []string{"sentinel"} }

func (sentinelServer) keeps() []string { return []string{sentinelConfig} }

// program tells a sentinel at its first start of everybody there is: it would
// find out by itself, but only after a second or two.
func (sentinelServer) program(_ context.Context, n *node) (Program, error) {
	w := n.w
	host, port, err := w.announced(n.name, 0)
	if err != nil {
		return Program{}, err
	}
	lines := []string{
		"port " + n.port("sentinel"), "bind " + w.place.Host(n.name), "protected-mode no", "daemonize no",
		"dir " + n.dir, "logfile " + filepath.Join(n.dir, logFile), "pidfile " + filepath.Join(n.dir, pidFile),
		"sentinel announce-ip " + host, "sentinel announce-port " + port, "sentinel myid " + sentinelID(n),
	}
	watch := func(what, server string, more ...string) error {
		host, port, err := w.announced(server, 0)
		lines = append(lines, strings.Join(append([]string{"sentinel", what, MasterName, host, port}, more...), " "))
		return err
	}
	errs := []error{watch("monitor", cluster.NodeName(1), fmt.Sprint(redisadmin.Quorum))}
	lines = append(lines,
		fmt.Sprintf("sentinel down-after-milliseconds %s %d", MasterName, bootDownAfter.Milliseconds()),
		fmt.Sprintf("sentinel failover-timeout %s %d", MasterName, redisadmin.FailoverTimeout.Milliseconds()),
		fmt.Sprintf("sentinel parallel-syncs %s %d", MasterName, len(w.nodeNames)))
	for _, replica := range w.nodeNames[1:] {
		errs = append(errs, watch("known-replica", replica))
	}
	for _, other := range w.witnessNames {
		if other != n.name {
			errs = append(errs, watch("known-sentinel", other, sentinelID(w.nodes[other])))
		}
	}
	if err := errors.Join(errs...); err != nil {
		return Program{}, err
	}
	file := filepath.Join(n.dir, sentinelConfig)
	p := Program{Server: n.name, Path: redisPath, Args: []string{file, "--sentinel"}, Dir: n.dir}
	return p, writeOnce(file, lines)
}

// sentinelID is the identity of a sentinel: no two worlds share one.
func sentinelID(n *node) string {
	sum := sha1.Sum([]byte(n.addr + " " + n.name))
	return hex.EncodeToString(sum[:])
}

// writeOnce writes a configuration where there is none: later on it is the
// server's own.
func writeOnce(file string, lines []string) error {
	if _, err := os.Stat(file); err == nil {
		return nil
	}
	if err := os.WriteFile(file, []byte(strings.Join(lines, "\n")+"\n"), 0o644); err != nil {
		return fmt.Errorf("configuration: %w", err)
	}
	return nil
}

func (sentinelServer) probe(n *node) error { return n.ping() }

// started makes the sentinel look more often than once a second, where this
// version lets itself be told. It must ping more often than downAfter: of a
// server that it has just come to know anew, as all are after an election, it
// counts the silence from that moment, and pings for the first time one period
// later. With a period of downAfter or more every election is followed by the
// next one, for nothing. A version that keeps its period gets more patience
// instead. It must not ping much more often either: in an election a replica
// counts only if its last INFO is younger than five ping periods. How often they
// ask each other stays at once a second: asked more often, all find at the same
// moment that they agree, each votes for itself, and the next try is four
// seconds away.
func (sentinelServer) started(ctx context.Context, n *node) error {
	if n.direct == nil {
		n.connect()
	}
	err := n.direct.Do(ctx, "SENTINEL", "DEBUG",
		"ping-period", "300", "info-period", "500", "publish-period", "200").Err()
	var refused redis.Error
	if !errors.As(err, &refused) {
		return err
	}
	n.w.cfg.Log.Debug("the sentinel did not apply the configured periods", "node", n.name, "err", err)
	n.patient = true
	return nil
}

// arm makes the sentinels as impatient as they are in a run.
func (w *World) arm(ctx context.Context) error {
	if !w.layout.elects {
		return nil
	}
	w.wg.Go(w.watchSentinels)
	return each(w.witnessNames, func(name string) error {
		n := w.nodes[name]
		after := redisadmin.DownAfter(slices.Index(w.witnessNames, name), n.patient)
		err := n.direct.Do(ctx, "SENTINEL", "SET", MasterName, "down-after-milliseconds", after.Milliseconds()).Err()
		if err != nil {
			return fmt.Errorf("sentinel %s: %w", name, err)
		}
		return nil
	})
}

// can names what a sentinel is asked for beside being killed and stalled.
func (sentinelServer) can(a cluster.Ability) bool { return a == cluster.CanRestartKept }

// bootSentinel starts the primary and its replicas, and then the sentinels.
func bootSentinel(ctx context.Context, w *World) error {
	if err := bootReplicated(ctx, w); err != nil {
		return err
	}
	if err := w.startAll(ctx, w.witnessNames); err != nil {
		return err
	}
	return w.AwaitWhole(ctx)
}

// Elects says whether the nodes make another one the primary by themselves when
// the primary is gone. It implements [cluster.Elector].
func (w *World) Elects() bool { return w.layout.elects }

// AwaitWhole returns when every server serves its part again: one node that all
// sentinels call the primary, and all others in sync with it. Where nothing is
// elected there is nothing to wait for. It is for the time after all links and
// servers have been healed; an error says who is not there yet.
func (w *World) AwaitWhole(ctx context.Context) error {
	if !w.layout.elects {
		return nil
	}
	bound, tilt := settled, time.Duration(0)
	for _, name := range w.witnessNames {
		if w.nodes[name].patient {
			bound = patientSettled
		}
		if w.inTilt(ctx, name) {
			tilt = redisadmin.TiltPeriod // until then it turns nobody
		}
	}
	ctx, cancel := context.WithTimeout(ctx, bound+tilt)
	defer cancel()
	for {
		err := w.admin().Converged(ctx, w.PrimaryNode())
		if err == nil {
			return nil
		}
		if ctxErr := wait.For(ctx, 20*time.Millisecond); ctxErr != nil {
			return fmt.Errorf("the nodes and their sentinels did not recover: %w (last: %w)", ctxErr, err)
		}
	}
}
