package draw

import (
	"slices"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/family"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/nemesis"
	"github.com/holdfast-io/holdfast/scenarios"
)

// setUsualWorkload sets the workload of a long run, which a short run varies.
func (g *generator) setUsualWorkload() {
	g.run.Clients = 4
	g.run.Workload = scenarios.DefaultWorkload()
	w := &g.run.Workload
	if longest := slices.Max(drawnTTLs); g.TTL < longest && !g.IsUsualTTL {
		w.UsualTTL = scenarios.LockTTL{Given: true, TTL: longest}
	}
	w.Hold, w.Retry, w.Think = nemesis.TTLs(0.4), nemesis.TTLs(0.1), nemesis.TTLs(0.15)
	w.Resource, w.SkipIdleRetries = scenarios.Guarded, true
}

// drawDeployment draws the topology and the number of nodes. An even number shows a wrong majority.
func (g *generator) drawDeployment() {
	g.source = newSource(g.Seed, "nodes")
	hasFailovers := slices.Contains(g.Families, family.Failover)
	drawsReplica := hasFailovers && g.oneIn(min(len(g.Families), 6))
	needsReplica := g.Topology == cluster.Replicated || slices.Contains(g.Lock.Needs, impl.NeedReplicas)
	switch {
	case g.Lock.Quorum:
		g.deploy(cluster.Independent, pick(g, 3, 3, 4, 4, 5))
	case drawsReplica || needsReplica:
		g.deploy(cluster.Replicated, 2)
	default:
		g.deploy(cluster.Single, 0)
	}
}

// drawWorkload draws who takes the lock, for how long, and with which of its features.
func (g *generator) drawWorkload() {
	g.source = newSource(g.Seed, "workload")
	g.setUsualWorkload()
	w := &g.run.Workload
	g.run.Clients = min(max(g.Lock.Permits, 1)+pick(g, 1, 1, 2), scenarios.MaxClients)
	if canShare := !g.Lock.OneCall && !g.Lock.Quorum; canShare && g.oneIn(6) {
		g.run.Clients, w.Threads = max(g.run.Clients-1, 2), 2
	}
	w.Hold, w.Think = g.spanAmong(20, 100, 300, 600), g.spanAmong(20, 100, 450, 1100)
	w.Retry, w.Stagger = g.spanAmong(30, 100, 100, 300), g.spanAmong(0, 10, 100, 450)
	if g.oneIn(2) || g.renews() && g.oneIn(3) {
		g.drawLongWork()
	}
	if canExtend := g.has(impl.AbilityExtend) || g.has(impl.AbilityExtendFor); canExtend && g.oneIn(2) {
		duringHold := g.inMilliTTLs(w.Hold.Of(g.TTL)) * 4 / 5
		w.Extend = max(min(pick[milliTTLs](g, 50, 150, 400), duringHold), 50).span()
	}
	g.drawTimeouts()
	if g.oneIn(6) {
		w.ReleaseRetries = 1
	}
	if g.Lock.Promises.Reentrant == "yes" && g.oneIn(4) {
		w.Depth = pick(g, 2, 2, 3)
	}
	if g.canHoldTwo() && w.Depth == 0 && g.oneIn(10) { // a re-entry of the outer lock would reverse their order
		w.Locks = []string{scenarios.LockName, "stock"}
	}
	if g.Lock.Kind == impl.KindRW {
		w.ReadShare = pick(g, 0.3, 0.5, 0.8)
	}
	g.run.Suit(g.Lock)
}

func (g *generator) renews() bool { return g.has(impl.AbilityRenews) || g.has(impl.AbilityLost) }

// canHoldTwo reports whether a client can nest two locks. An adapter would need a process for each, only the keys of
// Redis show which lock a request is for, and a Redis Cluster needs other names.
func (g *generator) canHoldTwo() bool {
	isPlainRedis := g.Topology.Simulated() || g.Topology == cluster.Sentinel
	return isPlainRedis && g.Lock.File == "" && g.Lock.Kind == impl.KindMutex && !g.Lock.HasFixedKey()
}

// drawLongWork lets the holds that begin in a window last about as long as a lease, or longer.
func (g *generator) drawLongWork() {
	g.longWork = pick(g, 0, g.between(0, max(g.length()-1000, 0)))
	g.run.Workload.Windows = []scenarios.Window{{
		From: g.longWork.span(), To: (g.longWork + g.between(300, 2000)).span(),
		Client: pick(g, "", "", g.anyClient()), Hold: g.spanAmong(900, 1200, 1600, 2200),
	}}
}

// drawTimeouts lets some callers give up early.
func (g *generator) drawTimeouts() {
	w := &g.run.Workload
	w.CallTimeout = g.spanAmong(1000, 4000, 4000)
	if g.oneIn(4) {
		w.AcquireTimeout, w.CallTimeout = g.spanAmong(100, 300, 1000), g.spanAmong(100, 1000)
	}
	if g.oneIn(4) {
		w.Impatient, w.Patience = []string{g.anyClient()}, g.spanAmong(50, 200)
	}
}
