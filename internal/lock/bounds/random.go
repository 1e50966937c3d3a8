package bounds

import (
	"errors"

	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/archive"
	"github.com/holdfast-io/holdfast/scenarios/draw"
)

// Confine returns a job with a random nemesis whose runs stay within the bounds, as they apply to its lock. The
// bounds were read from file.
func (b Bounds) Confine(j archive.Job, lock impl.Spec, file string) (archive.Job, error) {
	untried := Lock{Spec: lock}.whyUntried(b)
	d, b := Lock{Spec: lock}.deploy(b)
	switch {
	case untried != "":
		return j, errors.New(untried)
	case d.topology == cluster.RedisCluster:
		return j, errors.New("bounds do not apply to a lock on Redis Cluster")
	case b.TTL == 0:
		return j, errNoTTL
	}
	j.TTL, j.Topology = b.TTL, ""
	j.Within.Within = judge.Within{File: file, Nodes: d.nodes}
	for _, harm := range b.Harms {
		j.Within.Checks = j.Within.Checks.With(checkOf[harm])
	}
	j.Within.Bounds = draw.Bounds{
		Topology: d.topology, Nodes: d.nodes, Resource: b.Resource, Work: b.Work, ClockRate: b.ClockRate,
		AtOnce: b.AtOnce, Pause: b.Pause, LateMessage: b.LateMessage, CutOff: b.CutOff, ClientTimeout: b.ClientTimeout,
		Step: b.ClockStep.By, StepNodes: b.ClockStep.Nodes,
		CrashNodes: b.Crash.Nodes, CrashData: dataAfterCrash[b.Crash.AOF], CrashDowntime: b.Crash.DownAtLeast,
		FailoverLag: b.Failover.Lag, FailoverDowntime: b.Failover.DownAtLeast,
	}
	return j, nil
}
