package process

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/rs/zerolog"

	"github.com/holdfast-io/holdfast/cluster"
	"github.com/holdfast-io/holdfast/internal/system/wait"
)

// Lost is the old name.
//
// Deprecated: use [cluster.Lost].
type Lost = cluster.Lost

// life is a server from one start to its end.
type life struct {
	server Server

	mu     sync.Mutex
	wanted bool // somebody ends it
}

// expectEnd is called before the server is ended. One that has ended by then has
// done so by itself, and that stays true.
func (l *life) expectEnd() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.wanted = !over(l.server)
}

// diedAlone says that the server has ended and nobody wanted it.
func (l *life) diedAlone() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return over(l.server) && !l.wanted
}

// watch tells of the end of the node's server if nobody has wanted it. The
// goroutine lasts as long as the server, or as the world. The caller holds n.mu.
func (n *node) watch() {
	l := &life{server: n.server}
	n.life = l
	n.w.wg.Go(func() {
		select {
		case <-l.server.Done():
		case <-n.w.ctx.Done(): // both may be true by now
		}
		if l.diedAlone() {
			n.w.lost(n.obituary(l.server))
		}
	})
}

// obituary says that a server has ended by itself, and what it said last.
func (n *node) obituary(s Server) *cluster.Lost {
	err := s.Err()
	var lost *cluster.Lost
	if errors.As(err, &lost) {
		return lost // somebody else's server
	}
	if err == nil {
		err = errors.New("exit status 0")
	}
	return &cluster.Lost{What: fmt.Sprintf("server %s exited unexpectedly", n.name), Err: fmt.Errorf("%w; its last output: %s", err, n.logTail())}
}

// lost hands it to whoever wants to know.
func (w *World) lost(l *cluster.Lost) {
	w.cfg.Log.Warn("lost", "what", l.What, "err", l.Err)
	if w.cfg.OnLost != nil {
		w.cfg.OnLost(l)
	}
}

// Attest returns when every server has answered that nobody keeps from it. It is
// for the end of a run, whose last moments nobody has looked at yet: the death
// of a server is known only a moment after it. One that has died is told to
// [Config.OnLost], by the time that [World.Close] returns at the latest; one that
// stays silent is a [cluster.Lost].
func (w *World) Attest(ctx context.Context) error {
	return each(w.servers(), func(name string) error {
		n := w.nodes[name]
		n.mu.Lock()
		defer n.mu.Unlock()
		if n.server == nil || n.stalled || n.outOfReach() {
			return nil
		}
		bounded, cancel := context.WithTimeout(ctx, waitBound)
		defer cancel()
		for {
			err := n.runs.probe(n)
			if err == nil || over(n.server) {
				return nil
			}
			if wait.For(bounded, 20*time.Millisecond) == nil {
				continue
			}
			if ctx.Err() != nil {
				return fmt.Errorf("check the health of server %s: %w", name, ctx.Err())
			}
			return &cluster.Lost{What: fmt.Sprintf("server %s does not answer at the end of the run", name), Err: err}
		}
	})
}

// deafProxy is what toxiproxy logs before one of its proxies stops to accept,
// which it tells nobody else: proxy.go, server.
const deafProxy = "Error while accepting client"

// deafness is a logger that tells of such a proxy and writes nothing.
func (w *World) deafness() zerolog.Logger {
	return zerolog.New(io.Discard).Level(zerolog.WarnLevel).Hook(zerolog.HookFunc(
		func(_ *zerolog.Event, _ zerolog.Level, message string) {
			if message == deafProxy {
				w.lost(&cluster.Lost{What: "a proxy between a client and a server stopped accepting connections"})
			}
		}))
}
