package adapter

import (
	"context"
	"fmt"
	"net"
	"path/filepath"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/world/relay"
	"github.com/holdfast-io/holdfast/internal/world/virtual"
)

// start starts the adapter and returns the addresses of the nodes as it sees them. The result greeted
// is true for a copy, whose original has already answered hello.
func (l *lock) start() (addresses []string, greeted bool, err error) {
	nodes := l.env.Nodes
	if !l.file.Quorum && l.file.Store == "" { // a single-node lock uses the first node
		nodes = nodes[:1]
	}
	if !l.host.Virtual() {
		addresses, err = l.startReal(nodes)
		return addresses, false, err
	}
	program := l.inVirtualTime(nodes, runNetwork)
	program.Seed = virtual.NewSeed()
	if f := l.file; len(f.prepared) > 0 {
		program.From, f.prepared = f.prepared[0], f.prepared[1:]
	}
	l.program, err = program.Start()
	if d := l.file.discovery(nodes); d != nil {
		return d.Addrs, program.From != nil, err
	}
	return addressesIn(runNetwork, len(nodes)), program.From != nil, err
}

func (l *lock) startReal(nodes []impl.Node) (addresses []string, err error) {
	var relays []*relay.Relay
	defer func() {
		for i := 0; err != nil && i < len(relays); i++ {
			relays[i].Close()
		}
	}()
	name := l.env.Client
	if l.file.Store != "" {
		name = ""
	}
	if d := l.file.discovery(nodes); d != nil { // the world routes and names connections to announced addresses
		addresses, nodes = d.Addrs, nil
	}
	for _, node := range nodes {
		r, err := relay.Listen(name, node.Dial)
		if err != nil {
			return nil, fmt.Errorf("listen for the adapter's connections to %s: %w", node.Name, err)
		}
		relays, addresses = append(relays, r), append(addresses, r.Addr())
	}
	p, err := startProcess(l.file, l.file.environmentFor(addresses[0]), l.handleLine, l.abort)
	if err != nil {
		return nil, err
	}
	l.program, p.relays = p, relays
	return addresses, nil
}

// urlVariable names the first node for code that creates its client at startup.
const urlVariable = "REDIS_URL"

// environmentFor returns the variables of an adapter whose first node has the given address. An
// inherited REDIS_URL is replaced, because it may name a server that is not holdfast's.
func (f *File) environmentFor(address string) []string {
	if _, own := f.Env[urlVariable]; own {
		return f.environment()
	}
	if f.Store != "" {
		return append(f.environment(), urlVariable+"=")
	}
	return append(f.environment(), urlVariable+"=redis://"+address)
}

// arguments returns the command that is executed. The launcher of tsx runs the adapter in a child
// process, outside virtual time, so node is started with the same loader instead.
func (f *File) arguments() []string {
	if filepath.Base(f.Command[0]) == "tsx" && len(f.Command) > 1 && !strings.HasPrefix(f.Command[1], "-") {
		return append([]string{"node", "--import", "tsx"}, f.Command[1:]...)
	}
	return f.Command
}

// The ports of simulated nodes follow these; see [cluster.SimHost]. A warm-up has its own, so
// that what it leaves running reaches no node of a run. Its last lock gets others again, to show
// whether the adapter uses the addresses of each open call.
const (
	runNetwork        = 0
	warmUpNetwork     = 100
	lastWarmUpNetwork = 110
)

// addressesIn returns the addresses of the nodes of a network.
func addressesIn(network, nodes int) []string {
	var addresses []string
	for i := range nodes {
		addresses = append(addresses, cluster.SimAddress(network+i+1))
	}
	return addresses
}

// inVirtualTime returns the adapter's program, which reaches the nodes in the given networks.
func (l *lock) inVirtualTime(nodes []impl.Node, networks ...int) virtual.Program {
	discovery, nodes := l.file.discovery(nodes), l.file.entryPoints(nodes)
	dial := func(ctx context.Context, addr string) (net.Conn, error) {
		for _, network := range networks {
			if i := slices.Index(addressesIn(network, len(nodes)), addr); i >= 0 {
				l.dialed.Store(network, true)
				return nodes[i].Dial(ctx)
			}
		}
		if discovery != nil {
			return discovery.Dial(ctx, addr)
		}
		return nil, fmt.Errorf("no node has the address %s", addr)
	}
	return virtual.Program{
		Args: l.file.arguments(), Dir: l.file.dir, Env: l.file.environmentFor(cluster.SimAddress(runNetwork + 1)),
		Host: l.host, WallClock: l.env.WallClock, Slot: l.host.Slot(), Dial: dial, Line: l.handleLine, Ended: l.abort,
		Redact: l.file.secrets.Redact, IsLauncher: l.file.isLauncher,
	}
}
