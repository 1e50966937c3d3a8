package realnet

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/world/database"
	"github.com/holdfast-io/holdfast/internal/world/framing"
)

// The managed server is holdfast's own database. One of its sessions runs at a time: a session that waits for a lock
// or sleeps is parked, and the network resumes the parked sessions in a fixed order after each exchange. The sessions'
// timers are timers of the simulation.

// timerSlot is the nanosecond of a microsecond at which the server's timers fire.
const timerSlot = slot + 1

// managed is the state of the managed server.
type managed struct {
	server *database.Server
	// isReset is true once the server has been reset for the current run.
	isReset bool
	// timer fires when the server's clock should show deadline. It is nil if no session has a timer.
	timer    *time.Timer
	deadline time.Time
	// shown is the time on the server's clock, and shownAt is the virtual time at which it was set.
	shown, shownAt time.Time

	// isStalled is true while the server's timers wait.
	isStalled bool
	skew      skew
}

// Manage makes a server of holdfast's own answer for the addresses that are [framing.Server.Managed]. The first
// connection of each run resets that server.
func (n *Network) Manage(server *database.Server) { n.managed.server = server }

// dialManaged is called outside the simulation. It gets the virtual time.
func (n *Network) dialManaged(now time.Time) (fd int, err error) {
	m := &n.managed
	if err := n.resetManaged(now); err != nil {
		return -1, err
	}
	if fd, err = dial("unix", m.server.Socket()); err != nil {
		return -1, cmp.Or(m.server.Err(), fmt.Errorf("connect to %s: %w", m.server.Title(), err))
	}
	return fd, nil
}

// resetManaged resets the server once in a run. It is called outside the simulation, and gets the virtual time.
func (n *Network) resetManaged(now time.Time) (err error) {
	if m := &n.managed; !m.isReset {
		err = m.server.Reset(n.ctx, now)
		m.isReset = err == nil
	}
	return err
}

// finishManaged ends a run's use of the managed server. The timer has ended with the simulation.
func (n *Network) finishManaged() {
	if n.managed.isReset && n.ctx.Err() == nil {
		n.failure = cmp.Or(n.managed.server.Err(), n.failure, n.managed.server.Obstacle())
	}
	n.managed = managed{server: n.managed.server}
}

// Host returns what the framers of the managed server need from it, or nil if they need nothing.
func (n *Network) Host() framing.Host {
	if host := n.managed.server.Host(); host != nil {
		return realTimeHost{host, n}
	}
	return nil
}

// realTimeHost leaves the simulation for the calls that send statements.
type realTimeHost struct {
	framing.Host
	network *Network
}

func (h realTimeHost) Database(name string) (chosen string) {
	h.network.inRealTime(func() { chosen = h.Host.Database(name) })
	return chosen
}

// setManagedClock advances the server's clock to the present.
func (n *Network) setManagedClock() {
	m := &n.managed
	m.shown, m.shownAt = n.clock.Tick(time.Now()), time.Now()
	m.server.SetTime(m.shown)
	m.server.SetSkew(m.skew.at(m.shownAt))
}

// session returns the connection's session. It is gone for another server, and until the login is over.
func (c *Conn) session() database.Session {
	if !c.server.Managed {
		return database.Session{}
	}
	return c.network.managed.server.Session(c.framer.Status().Session)
}

// prepareManaged readies the managed server for a request that the framer has taken.
func (c *Conn) prepareManaged() {
	n := c.network
	n.setManagedClock()
	var err error
	n.inRealTime(func() { err = n.managed.server.Prepare(n.ctx, c.framer.Status(), c.request) })
	n.failure = cmp.Or(n.failure, err)
}

// answerSession lets the connection's session continue if it has stopped for a question.
func (c *Conn) answerSession() {
	if n, session := c.network, c.session(); session.State() == database.Asking {
		n.inRealTime(func() { n.managed.server.Host().Answer(n.ctx, session) })
	}
}

// awaitRest waits until the connection's session has done all that it can, and returns its state.
func (c *Conn) awaitRest() database.State {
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
func (c *Conn) resume() (hasProgressed bool) {
	c.awaitRest() // a barrier may have woken the session
	session := c.session()
	waits := session.Waits()
	session.Resume()
	c.awaitRest()
	return c.await() || session.Waits() != waits
}

// isParked reports whether the connection's session is parked, and has sent nothing that is unread.
func (c *Conn) isParked() bool {
	state := c.session().State()
	if !state.IsParked() || c.poll(0) {
		return false
	}
	c.network.blocked = c.network.blocked || state == database.Locked
	return true
}

// endIfGone passes on the last words of an idle session that the server has ended, and reports whether it did.
func (c *Conn) endIfGone() bool {
	if c.ended || c.busy() || c.awaitRest() != database.Gone {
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
func (n *Network) nextDeadline() (first *Conn, earliest time.Time) {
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
	if n.closed || n.managed.isStalled {
		return
	}
	n.expireFirst()
	n.settle()
}

// expireFirst is the part of [Network.fireTimers] that concerns one session. It reports whether a timer was due.
func (n *Network) expireFirst() bool {
	n.setManagedClock()
	c, deadline := n.nextDeadline()
	if c == nil || deadline.After(n.managed.shown) {
		return false
	}
	n.managed.deadline = time.Time{}
	c.session().Expire()
	c.awaitRest()
	if c.busy() {
		c.await()
	} else {
		c.endIfGone()
	}
	return true
}

// endTerminated ends the idle connections that another session has ended, and reports whether there were any.
// A session that has already exited is among them.
func (n *Network) endTerminated() (found bool) {
	for _, c := range slices.Clone(n.conns) {
		if !c.server.Managed || c.framer.Status().Session == 0 {
			continue
		}
		if session := c.session(); session.IsTerminated() || session.State() == database.Gone {
			found = c.endIfGone() || found
		}
	}
	return found
}
