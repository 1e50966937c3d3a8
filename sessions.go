package holdfast

import (
	"bytes"
	"context"
	"net"
	"slices"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/impl"
)

// overheard are the same nodes, with connections that tell when the lock asks for their ID.
func overheard(nodes []impl.Node, asked func()) []impl.Node {
	listen := func(c net.Conn, err error) (net.Conn, error) {
		if err != nil {
			return nil, err
		}
		return &overheardConn{c, asked}, nil
	}
	nodes = slices.Clone(nodes)
	for i, n := range nodes {
		nodes[i].Dial = func(ctx context.Context) (net.Conn, error) { return listen(n.Dial(ctx)) }
		nodes[i].Options = func() *redis.Options {
			o := n.Options()
			dial := o.Dialer
			o.Dialer = func(ctx context.Context, network, addr string) (net.Conn, error) {
				return listen(dial(ctx, network, addr))
			}
			return o
		}
	}
	return nodes
}

type overheardConn struct {
	net.Conn
	asked func()
}

func (c *overheardConn) Write(b []byte) (int, error) {
	if bytes.Contains(bytes.ToUpper(b), []byte("\r\nCLIENT\r\n$2\r\nID\r\n")) {
		c.asked()
	}
	return c.Conn.Write(b)
}
