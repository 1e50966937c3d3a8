package hosted

import (
	"context"
	"fmt"
	"net"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/world/redis/redisclient"
)

// environment is the part of an [impl.Env] that is data. A child reaches the nodes by their addresses.
type environment struct {
	Client, Name, Token string
	TTL                 time.Duration
	Retries             impl.Retries
	Nodes               []node
	// WantsLines is set in a run that looks for source lines.
	WantsLines bool
}

type node struct {
	Name, Addr string
	// MasterName and Seeds are those of [impl.Discovery].
	MasterName string
	Seeds      []string
	// The timeouts are those of the go-redis options.
	DialTimeout, ReadTimeout, WriteTimeout time.Duration
}

func describe(env impl.Env) *environment {
	e := &environment{Client: env.Client, Name: env.Name, Token: env.Token, TTL: env.TTL, Retries: env.Retries}
	for _, n := range env.Nodes {
		described := node{Name: n.Name, Addr: n.Addr}
		if d := n.Discovery; d != nil {
			described.MasterName, described.Seeds = d.MasterName, d.Addrs
		}
		if n.Options != nil {
			o := n.Options()
			described.DialTimeout, described.ReadTimeout = o.DialTimeout, o.ReadTimeout
			described.WriteTimeout = o.WriteTimeout
		}
		e.Nodes = append(e.Nodes, described)
	}
	return e
}

// dialerOf returns what the simulator does when a child connects to an address.
func dialerOf(nodes []impl.Node) func(context.Context, string) (net.Conn, error) {
	return func(ctx context.Context, address string) (net.Conn, error) {
		for _, n := range nodes {
			if n.Discovery != nil {
				return n.Discovery.Dial(ctx, address)
			}
			if n.Addr == address {
				return n.Dial(ctx)
			}
		}
		return nil, fmt.Errorf("no node has the address %s", address)
	}
}

// env returns the environment in a child.
func (e *environment) env(ctx context.Context) impl.Env {
	env := impl.Env{Client: e.Client, Name: e.Name, Token: e.Token, TTL: e.TTL, Retries: e.Retries, Context: ctx}
	for _, n := range e.Nodes {
		env.Nodes = append(env.Nodes, n.node())
	}
	return env
}

func dialTCP(ctx context.Context, address string) (net.Conn, error) {
	return new(net.Dialer).DialContext(ctx, "tcp", address)
}

func (n node) node() impl.Node {
	out := impl.Node{Name: n.Name, Addr: n.Addr}
	out.Dial = func(ctx context.Context) (net.Conn, error) { return dialTCP(ctx, n.Addr) }
	d := &impl.Discovery{MasterName: n.MasterName, Addrs: n.Seeds, Dial: dialTCP}
	switch {
	case n.MasterName != "":
		out.Discovery = d
		out.Dial = func(ctx context.Context) (net.Conn, error) { return redisclient.DialPrimary(ctx, d) }
		out.Connect = func(o *redis.Options) redis.UniversalClient { return redisclient.Failover(d, o) }
	case len(n.Seeds) > 0:
		out.Discovery = d
		out.Connect = func(o *redis.Options) redis.UniversalClient { return redisclient.Cluster(d, o, redis.NewClient) }
	}
	out.Options = func() *redis.Options {
		o := redisclient.Simulated(n.Addr, out.Dial)
		o.DialTimeout, o.ReadTimeout, o.WriteTimeout = n.DialTimeout, n.ReadTimeout, n.WriteTimeout
		return o
	}
	return out
}
