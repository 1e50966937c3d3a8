package draw

import (
	"slices"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/nemesis"
)

func (g *generator) partitionShapes() []shape {
	cut := needs(nemesis.Cut{})
	servers := len(g.serverNames())
	return []shape{
		{weightIf(servers >= 2, 2), cut, 2500, (*generator).halves},
		{weightIf(servers >= 3, 1), cut, 2500, (*generator).bridge},
		{weightIf(servers >= 3, 2), cut, 2500, (*generator).majoritiesRing},
		{2, cut, 2500, (*generator).clientAlone},
		{1, cut, 1500, (*generator).nodeAlone},
		{weightIf(g.hasReplicas(), 2), cut, 2500, (*generator).primaryWithClients},
		{2, cut, 2500, (*generator).oneDirection},
		{weightIf(g.isShort(), 4), cut, 2500, (*generator).someLinks},
		{weightIf(g.isShort() && g.isQuorum() && g.Nodes >= 3, 6), cut, untilEnd, (*generator).minorityAlone},
	}
}

func (g *generator) cutMode() cluster.CutMode { return pick(g, cluster.Drop, cluster.Reset) }

// partition returns the fault for groups, whose members it sorts for the reader.
func (g *generator) partition(groups ...[]string) (nemesis.Fault, nemesis.Trigger) {
	for i, group := range groups {
		groups[i] = slices.Compact(slices.Sorted(slices.Values(group)))
	}
	return nemesis.Partition{Groups: groups, Mode: g.cutMode()}, nemesis.Trigger{}
}

// halves splits the servers into a minority and a majority, with clients on both sides.
func (g *generator) halves() (nemesis.Fault, nemesis.Trigger) { return g.split(0) }

// bridge is like halves, but one server belongs to both sides.
func (g *generator) bridge() (nemesis.Fault, nemesis.Trigger) { return g.split(1) }

func (g *generator) split(shared int) (nemesis.Fault, nemesis.Trigger) {
	servers, clients := g.shuffled(g.serverNames()), g.shuffled(g.clientNames())
	half, halfOfClients := len(servers)/2, len(clients)/2
	return g.partition(
		slices.Concat(servers[:half+shared], clients[:halfOfClients]),
		slices.Concat(servers[half:], clients[halfOfClients:]),
	)
}

// majoritiesRing lets every party reach a majority of the servers, and neighbors different ones. Each group is
// an arc of the ring, and a client belongs to as many consecutive arcs as make a majority:
//
//	n1 n2 | n2 n3 | n3 n4 | n4 n5 | n5 n1
//	  c1      c1                              c1 reaches n1, n2 and n3
//	          c2      c2                      c2 reaches n2, n3 and n4
func (g *generator) majoritiesRing() (nemesis.Fault, nemesis.Trigger) {
	servers := g.shuffled(g.serverNames())
	n := len(servers)
	majority := n/2 + 1
	arc := majority/2 + 1
	groups := make([][]string, n)
	for i := range groups {
		for k := range arc {
			groups[i] = append(groups[i], servers[(i+k)%n])
		}
	}
	for first, client := range g.shuffled(g.clientNames()) {
		for k := range majority - arc + 1 {
			groups[(first+k)%n] = append(groups[(first+k)%n], client)
		}
	}
	return g.partition(groups...)
}

// allServers returns the keywords for the nodes and the sentinels.
func (g *generator) allServers() []string {
	if g.Topology.Witnesses() > 0 {
		return []string{nodes, sentinels}
	}
	return []string{nodes}
}

// clientAlone cuts a client off from all servers. It still reaches the resource.
func (g *generator) clientAlone() (nemesis.Fault, nemesis.Trigger) {
	client, when := g.someClient()
	return nemesis.Cut{From: []string{client}, To: g.allServers(), Mode: g.cutMode()}, when
}

// nodeAlone cuts a node off from everyone.
func (g *generator) nodeAlone() (nemesis.Fault, nemesis.Trigger) {
	node := g.someNodes()[:1]
	return nemesis.Cut{From: node, To: append(g.allServers(), clients), Mode: g.cutMode()}, nemesis.Trigger{}
}

// primaryWithClients cuts the primary off from the other servers, so that it grants locks that no replica learns of.
func (g *generator) primaryWithClients() (nemesis.Fault, nemesis.Trigger) {
	return nemesis.Cut{From: []string{cluster.Primary}, To: g.allServers(), Mode: g.cutMode()}, nemesis.Trigger{}
}

// oneDirection drops only a client's requests to some nodes, or only their replies.
func (g *generator) oneDirection() (nemesis.Fault, nemesis.Trigger) {
	client, when := g.someClient()
	direction := pick(g, nemesis.Requests, nemesis.Replies)
	return nemesis.Cut{From: []string{client}, To: g.someNodes(), Direction: direction}, when
}

// someLinks cuts a client off from some nodes.
func (g *generator) someLinks() (nemesis.Fault, nemesis.Trigger) {
	client, when := g.someClient()
	direction := pick(g, nemesis.Both, nemesis.Both, nemesis.Requests, nemesis.Replies)
	return nemesis.Cut{From: []string{client}, To: g.someNodes(), Direction: direction, Mode: g.cutMode()}, when
}

// minorityAlone cuts all clients off from a minority of the nodes, without which a lock must still be granted.
func (g *generator) minorityAlone() (nemesis.Fault, nemesis.Trigger) {
	minority := slices.Sorted(slices.Values(g.shuffled(g.nodeNames())[:1+g.intN((g.Nodes-1)/2)]))
	return nemesis.Cut{From: []string{clients}, To: minority, Mode: g.cutMode()}, nemesis.Trigger{}
}
