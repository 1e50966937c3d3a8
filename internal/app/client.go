package app

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"slices"
	"sync/atomic"
	"time"

	"github.com/holdfast-io/holdfast/cluster"
	"github.com/holdfast-io/holdfast/internal/app/wire"
)

// Actor is a worker, the setup or the check.
type Actor interface {
	// Prepare is called outside the simulation, before a run in which the actor takes part as
	// the given worker, or as 0, and may be a copy.
	Prepare(worker int, origin Origin, run *Setting)
	// Start starts the actor, which calls [Client.Exit] when it ends by itself.
	Start(c *Client) Instance
}

// Instance is an actor that has started.
type Instance interface {
	// Kill ends it and waits for that.
	Kill()
	// Terminate asks it to shut down.
	Terminate()
	// HandlesTermination reports whether Terminate may differ from Kill.
	HandlesTermination() bool
	// IDs returns its process IDs, which differ between runs and are therefore not recorded.
	IDs() []int
}

// RedisAddress is where programs find the simulated Redis. Nothing real listens at port 1.
const RedisAddress = "127.0.77.1:1"

// Client is an actor's connection to a run.
type Client struct {
	// Worker is counted from 1. It is 0 for the setup and the check, which suffer no faults.
	Worker int
	// Name is the actor's name in the simulated world.
	Name string
	*Setting

	run      *run
	instance Instance
	exit     chan Exit
	killed   chan struct{}
	// resume is when a pause ends, and stopping is set when the run's time is over.
	resume    atomic.Int64
	stopping  atomic.Bool
	requests  atomic.Int64
	processes int // how many of its process IDs have a name
	// output is that of the setup or the check, and verbatim the same with its secrets.
	output, verbatim []string
	// quoting is true while the standard error quotes the source, and sourceFollows if its next
	// line does so whatever its indentation.
	quoting, sourceFollows       bool
	unfinishedOut, unfinishedErr []byte
	// These record what the check has looked at.
	examined, readOutput, usedRedis bool
	// replica is where a request command sends its requests. It is nil for other actors.
	replica *Client
	// errorPages has its responses with a server error. The run's mutex guards it.
	errorPages []byte
	// ports are those on which the actor has listened, the latest at listenedAt. The run's mutex guards both.
	ports      []int
	listenedAt time.Time
}

// isWorker reports whether the actor's requests are recorded, and suffer faults.
func (c *Client) isWorker() bool { return c.Worker > 0 && c.replica == nil }

// Locates reports whether the source lines of the actor's requests are wanted at any cost.
func (c *Client) Locates() bool { return c.Locate && c.isWorker() }

func (c *Client) start(actor Actor) Instance {
	instance := actor.Start(c)
	c.run.mu.Lock()
	defer c.run.mu.Unlock()
	c.instance = instance
	return instance
}

func (c *Client) kill(instance Instance) {
	time.Sleep(time.Until(c.instant(0))) // it may be in the middle of a write
	instance.Kill()
}

func (c *Client) noteExit(exit Exit) {
	if exit.Killed || exit.Stopped {
		c.printUnfinished()
	}
	if exit.Status == 0 {
		return
	}
	text := fmt.Sprintf("exits with status %d", exit.Status)
	if c.replica != nil {
		text = "its request " + text
	}
	c.run.record(Event{Worker: c.Worker, Kind: Note, Text: text})
}

// Done is closed when the actor has ended.
func (c *Client) Done() <-chan struct{} { return c.killed }

// Exit reports that the actor has ended by itself.
func (c *Client) Exit(status int) { c.end(Exit{Status: status}) }

func (c *Client) end(e Exit) {
	c.run.mu.Lock()
	defer c.run.mu.Unlock()
	if !c.Ended() {
		e.At = c.run.now()
		close(c.killed)
		c.exit <- e
		c.run.scheduler.Load().notify()
	}
}

// Ended reports whether the actor has exited or was killed.
func (c *Client) Ended() bool {
	select {
	case <-c.killed:
		return true
	default:
		return false
	}
}

// Unable reports that the actor cannot be run, and ends it.
func (c *Client) Unable(reason string) {
	c.Unknown(reason)
	c.end(Exit{Killed: true})
}

// Unknown reports that the run proves nothing.
func (c *Client) Unknown(reason string) {
	c.run.mu.Lock()
	defer c.run.mu.Unlock()
	if c.run.Unknown == "" {
		c.run.Unknown = c.run.app.redact(reason)
	}
}

// Inconclusive reports whether the run is known to prove nothing, or was canceled.
func (c *Client) Inconclusive() bool {
	c.run.mu.Lock()
	defer c.run.mu.Unlock()
	return c.run.Unknown != "" || c.Context.Err() != nil
}

// Restart ends an actor that wants to run in another way. The run is discarded
// and begins again, so that nothing of the first attempt is left.
func (c *Client) Restart() {
	c.run.restart.Store(true)
	c.Unable("the run is restarted")
}

// Requests returns how many requests the actor has made.
func (c *Client) Requests() int { return int(c.requests.Load()) }

// Step is called whenever the actor is about to run, and blocks while it is paused. A pause
// before a request begins here: once the request is sent, its timeout is running.
func (c *Client) Step() {
	r := c.run
	c.pauseIfDue(func(f Injection) bool {
		return f.Request == 0 && f.Worker == c.Worker && c.isWorker() && r.now() >= f.At
	})
	c.sleep(c.pausedFor())
	if c.Context.Err() != nil {
		c.end(Exit{Killed: true})
	}
	if c.stopping.Load() && r.isQuiet(c.Worker) {
		c.end(Exit{Stopped: true})
	}
}

// instant returns a time after d at which no other actor can wake: two that did would race.
func (c *Client) instant(d time.Duration) time.Time { return instant(c.slot(), d) }

func instant(worker int, d time.Duration) time.Time {
	return time.Now().Add(d).Truncate(time.Microsecond).Add(time.Microsecond + StartOffset(worker))
}

// StartOffset returns how far into a microsecond a worker is started or resumed.
func StartOffset(worker int) time.Duration { return time.Duration(Slot(worker) + 2*MaxWorkers) }

// Slot returns the nanosecond of each microsecond at which a worker wakes from its own sleeps.
func Slot(worker int) int64 { return 800 + int64(worker) }

// The numbers from which request commands, loopback connections and the sequencer take their slots.
const requestSlot, arrivalSlot, sequencerSlot = 4 * MaxWorkers, 6 * MaxWorkers, 8 * MaxWorkers

const schedulerSlot = sequencerSlot + 1

func (c *Client) slot() int {
	if c.replica != nil {
		return requestSlot + c.Worker
	}
	return c.Worker
}

// Slot is [Slot] for any actor.
func (c *Client) Slot() int64 { return Slot(c.slot()) }

// sleep returns early if the actor is killed.
func (c *Client) sleep(d time.Duration) {
	if d <= 0 {
		return
	}
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
	case <-c.killed:
	}
}

// Dial connects to the simulated Redis, to a real server that the user has named, or to a port of
// the application.
func (c *Client) Dial(ctx context.Context, address string) (conn net.Conn, err error) {
	r, protocol := c.run, ""
	if c.Ended() {
		return nil, net.ErrClosed
	}
	server := cmp.Or(c.replica, c)
	port := server.ownPort(address)
	if port != 0 && c.replica != nil {
		return c.dialLocal(server, port)
	}
	caller, _ := r.attribution.woken(sameDial)
	if servers := r.realServers(); servers != nil {
		conn, protocol, err = servers.Dial(address)
	}
	t := &tap{Conn: conn, client: c, kind: Kind(protocol), decoder: wire.NewDecoder(protocol)}
	if protocol == "" {
		t, err = c.dialRedis(ctx, address)
	}
	if t == nil && port != 0 {
		return c.dialLocal(c, port)
	}
	if t == nil {
		c.Refused(address)
		return nil, net.ErrClosed
	}
	if err != nil {
		return nil, err
	}
	t.awaiting = caller // some servers speak first
	r.attribution.wake(caller)
	if c.Fingerprinted {
		t.Conn = markedConn{t.Conn, c, protocol}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	c.usedRedis = c.usedRedis || protocol == ""
	return t, nil
}

// Refused reports that the actor wanted a server that the user has not named. address is a host
// and a port, or the path of a Unix socket.
func (c *Client) Refused(address string) {
	if c.replica != nil {
		c.Unknown(fmt.Sprintf("the request connects to %s, but the server listens on port %d. Send it to localhost:$PORT, "+
			"in single quotes so that your shell leaves $PORT alone; name any other server with --real", address, c.Port()))
		return
	}
	c.Unknown(fmt.Sprintf("%s connects to %s, which was refused. %s", c.role(), address, c.adviceFor(address)))
}

func (c *Client) role() string {
	if c.Worker == 0 {
		return "the setup or the check"
	}
	return "the program"
}

// File records an access to a data file, and applies the fault that is planned for it.
func (c *Client) File(text string, write bool, location string) {
	c.mark(text)
	if !c.isWorker() || c.Ended() {
		c.noteUnordered()
		c.readOutput = c.readOutput || text == "read "+outputFile || text == "read "+responsesFile
		return
	}
	e := c.request(File, text, c.locate(location))
	e.Write = write
	c.pauseIfDue(e.isTarget) // the access is made after the pause
	if i, _ := c.admit(e); i >= 0 {
		c.run.update(i, func(e *Event) { e.Answered = e.At })
		c.inject(c.run.strike(i, e.isTarget), "")
	}
}

// Examined notes that the actor may have looked at data in a way that is no request: it has asked
// about a file, or has run outside the simulation's view. sawOutput is true if that may include
// what the workers printed.
func (c *Client) Examined(sawOutput bool) {
	c.examined, c.readOutput = true, c.readOutput || sawOutput
}

// Copied notes that the actor is a copy from the given [Origin.Point].
func (c *Client) Copied(point int) {
	c.run.mu.Lock()
	defer c.run.mu.Unlock()
	c.run.Copied = true
	if c.isWorker() {
		c.run.CopyPoint = min(point, cmp.Or(c.run.CopyPoint, point))
	}
}

// Stale notes that the actor is a copy that starts later than its original.
func (c *Client) Stale() {
	c.run.mu.Lock()
	defer c.run.mu.Unlock()
	if c.isWorker() {
		c.run.StaleWorkers = append(c.run.StaleWorkers, c.Worker)
	} else {
		c.run.StaleCheck = true
	}
}

// Slow notes why a replica repeats its startup, or a part of it, in every run.
func (c *Client) Slow(reason string) {
	c.run.mu.Lock()
	defer c.run.mu.Unlock()
	c.run.Slow = cmp.Or(c.run.Slow, reason)
}

// Wrote notes that a file outside the run's directory has been written.
func (c *Client) Wrote(path string) {
	c.run.mu.Lock()
	defer c.run.mu.Unlock()
	if !slices.Contains(c.run.Files, path) {
		c.run.Files = append(c.run.Files, path)
	}
}

// running returns the worker's instance, or nil while it is starting.
func (c *Client) running() Instance {
	c.run.mu.Lock()
	defer c.run.mu.Unlock()
	return c.instance
}

func (r *run) newClient(worker, number int) *Client {
	return &Client{
		Worker: worker, Name: cluster.ClientName(number), Setting: r.setting, run: r, exit: make(chan Exit, 1), killed: make(chan struct{}),
	}
}

func seconds(d time.Duration) string {
	if d >= time.Second {
		d = d.Round(100 * time.Millisecond)
	}
	return d.Round(time.Millisecond).String()
}
