package backend

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/postgres"
)

// The managed server is holdfast's own PostgreSQL. One of its sessions runs at a time: a session that waits for a lock
// or sleeps is parked, and the network resumes the parked sessions in a fixed order after each exchange. The sessions'
// timers are timers of the simulation.

// timerSlot is the nanosecond of a microsecond at which the server's timers fire.
const timerSlot = slot + 1

// managed is the state of the managed server.
type managed struct {
	server *postgres.Server
	// isReset is true once the server has been reset for the current run.
	isReset bool
	// timer fires when the server's clock should show deadline. It is nil if no session has a timer.
	timer    *time.Timer
	deadline time.Time
	// shown is the time on the server's clock, and shownAt is the virtual time at which it was set.
	shown, shownAt time.Time
}

// Manage makes a server of holdfast's own answer for the addresses that are [wire.Server.Managed]. The first
// connection of each run resets that server.
func (n *Network) Manage(server *postgres.Server) { n.managed.server = server }

// dialManaged is called outside the simulation. It gets the virtual time.
func (n *Network) dialManaged(now time.Time) (fd int, err error) {
	m := &n.managed
	if !m.isReset {
		if err := m.server.Reset(n.ctx, now); err != nil {
			return -1, err
		}
		m.isReset = true
	}
	if fd, err = dial("unix", m.server.Socket()); err != nil {
		return -1, cmp.Or(m.server.Err(), fmt.Errorf("connect to PostgreSQL: %w", err))
	}
	return fd, nil
}

// finishManaged ends a run's use of the managed server. The timer has ended with the simulation.
func (n *Network) finishManaged() {
	if n.managed.isReset && n.ctx.Err() == nil {
		n.failure = cmp.Or(n.managed.server.Err(), n.failure)
		if address := n.managed.server.Refused(); address != "" && n.failure == nil {
			n.failure = foreignServerError{address}
		}
	}
	n.managed = managed{server: n.managed.server}
}

// foreignServerError leaves a run without a verdict, because the server that was not reached may have its data.
type foreignServerError struct{ address string }

func (e foreignServerError) Error() string {
	return fmt.Sprintf("a statement makes holdfast's PostgreSQL connect to %s, which was refused. "+
		"For the test, replace the foreign table, dblink call or subscription with a local table", e.address)
}

func (foreignServerError) Unwrap() error { return errors.ErrUnsupported }

// setManagedClock advances the server's clock to the present.
func (n *Network) setManagedClock() {
	m := &n.managed
	m.shown, m.shownAt = n.clock.Tick(time.Now()), time.Now()
	m.server.SetTime(m.shown)
}

// session returns the connection's session. It is gone for another server, and until the login is over.
func (c *conn) session() postgres.Session {
	if !c.server.Managed {
		return postgres.Session{}
	}
	return c.network.managed.server.Session(c.framer.Status().Session)
}

// prepareManaged readies the managed server for a request that the framer has taken.
func (c *conn) prepareManaged() {
	n, state := c.network, c.framer.Status()
	n.setManagedClock()
	if isLogin := state.User != "" && state.Session == 0; !isLogin {
		return
	}
	var err error
	n.inRealTime(func() { err = n.managed.server.AddRole(n.ctx, state.User) })
	if err != nil {
		n.failure = cmp.Or(n.failure, fmt.Errorf("create the role %s in PostgreSQL: %w", state.User, err))
	}
}

// awaitRest waits until the connection's session has done all that it can, and returns its state.
func (c *conn) awaitRest() postgres.State {
	const interval = 5 * time.Millisecond
	n, session := c.network, c.session()
	for waited := time.Duration(0); !session.Await(interval); waited += interval {
		if waited > replyTimeout || n.ctx.Err() != nil || n.managed.server.Err() != nil {
			c.failSilent(waited)
			break
		}
	}
	return session.State()
}

// resume lets a parked session continue, and reports whether that has changed anything.
func (c *conn) resume() (hasProgressed bool) {
	c.awaitRest() // a barrier may have woken the session
	session := c.session()
	waits := session.Waits()
	session.Resume()
	c.awaitRest()
	return c.await() || session.Waits() != waits
}

// isParked reports whether the connection's session is parked, and has sent nothing that is unread.
func (c *conn) isParked() bool {
	state := c.session().State()
	if !state.IsParked() || c.poll(0) {
		return false
	}
	c.network.blocked = c.network.blocked || state == postgres.Locked
	return true
}

// endIfGone passes on the last words of an idle session that the server has ended, and reports whether it did.
func (c *conn) endIfGone() bool {
	if c.ended || c.busy() || c.awaitRest() != postgres.Gone {
		return false
	}
	for !c.hungUp && c.poll(0) {
	}
	c.out.ToClient, c.early, c.ended = append(c.out.ToClient, c.early...), nil, true
	return c.await()
}

// scheduleTimer sets the timer for the earliest deadline of any session.
func (n *Network) scheduleTimer() {
	m := &n.managed
	_, deadline := n.nextDeadline()
	if m.timer != nil && deadline.Equal(m.deadline) {
		return
	}
	if m.timer != nil {
		m.timer.Stop()
		m.timer = nil
	}
	if deadline.IsZero() || n.failure != nil {
		return
	}
	delay := deadline.Sub(m.shown) - time.Since(m.shownAt)
	if isStopped := deadline.Equal(m.deadline); isStopped { // the timer has fired before the clock reached the deadline
		const recheck = 100 * time.Millisecond
		delay = max(delay, recheck)
	}
	at := time.Now().Add(max(delay, 0)).Truncate(time.Microsecond).Add(time.Microsecond + timerSlot)
	m.timer, m.deadline = time.AfterFunc(time.Until(at), n.fireTimers), deadline
}

// nextDeadline returns the connection whose session has the earliest timer, or nil.
func (n *Network) nextDeadline() (first *conn, earliest time.Time) {
	for _, c := range n.conns {
		if deadline, ok := c.session().Deadline(); ok && (first == nil || deadline.Before(earliest)) {
			first, earliest = c, deadline
		}
	}
	return first, earliest
}

// fireTimers lets the session with the earliest timer handle it, if it is due.
func (n *Network) fireTimers() {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.managed.timer = nil
	n.setManagedClock()
	if c, deadline := n.nextDeadline(); c != nil && !deadline.After(n.managed.shown) {
		n.managed.deadline = time.Time{}
		c.session().Expire()
		c.awaitRest()
		if c.busy() {
			c.await()
		} else {
			c.endIfGone()
		}
	}
	n.settle()
}

// endTerminated ends the idle connections that pg_terminate_backend has named, and reports whether there were any.
// A session that has already exited is among them.
func (n *Network) endTerminated() (found bool) {
	for _, c := range slices.Clone(n.conns) {
		if !c.server.Managed || c.framer.Status().Session == 0 {
			continue
		}
		if session := c.session(); session.IsTerminated() || session.State() == postgres.Gone {
			found = c.endIfGone() || found
		}
	}
	return found
}
