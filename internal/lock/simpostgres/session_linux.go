package simpostgres

import (
	"io"

	"github.com/holdfast-io/holdfast/internal/world/sim"
)

// session is the server's end of a client's connection. It implements [sim.Handler].
type session struct {
	world   *world
	process *process // the one that has accepted it
	client  *sim.Peer
	// server is nil until the first request. Clients may dial at one instant in any order, but their requests arrive in
	// one order, which so determines the IDs of the sessions.
	server   io.WriteCloser
	isClosed bool
	rows     rowReader
}

// whenResponsive calls f now, or after a stall, unless the server has died or failed.
func (s *session) whenResponsive(f func() error) {
	_ = s.world.do(func() error { // a failure goes to OnLost
		switch p := s.process; {
		case s.world.isLost, p != s.world.process.Load():
		case p.isStalled:
			p.backlog = append(p.backlog, f)
		default:
			return f()
		}
		return nil
	})
}

func (s *session) Serve(r sim.Request) {
	s.world.noteTimers(r.Raw)
	s.whenResponsive(func() (err error) {
		if s.isClosed {
			return nil
		}
		if s.server == nil {
			if s.server, err = s.world.node.Connect(s.receive); err != nil {
				return err
			}
		}
		_, _ = io.WriteString(s.server, r.Raw) // it fails if the server has ended the session, and told the client
		return nil
	})
}

func (s *session) receive(reply []byte, isEnd bool) {
	reply, changes := s.rows.read(reply)
	if report := s.world.cfg.OnEntry; report != nil {
		for i := range changes {
			report(&changes[i])
		}
	}
	s.client.Send(reply, nil)
	if isEnd {
		s.client.Close()
	}
}

func (s *session) Closed() {
	s.whenResponsive(func() error {
		s.isClosed = true
		if s.server == nil {
			return nil
		}
		return s.server.Close()
	})
}
