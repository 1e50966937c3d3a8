package virtual

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
)

// Process is a running program.
type Process struct {
	Program
	child
	family

	ctx        context.Context // of its connections
	cancel     context.CancelFunc
	wake       chan struct{}
	done       chan struct{} // closed when it has been cleaned up
	partialOut []byte        // the unfinished last line of its standard output
	errTail    LastWords
	written    int // bytes that it has written to its outputs
	// outBuf and errBuf hold what has been read from its standard output and error since the last wait.
	outBuf, errBuf []byte
	failure        error

	keepAt atomic.Int64 // on the program's clock; see Keep
	kept   bool

	// recording is nil unless the startup of an application is being recorded.
	recording    *recording
	startupEnded atomic.Bool
	options      Checkpoints

	mu       sync.Mutex
	input    []byte
	conns    []*conn
	ports    []port
	incoming []incoming
	// standIn is the latest step while an application has no processes, and otherwise nil. The mutex also guards
	// changes of its child.
	standIn *step
}

// Start starts the program. It must be closed.
func (p Program) Start() (*Process, error) {
	files, err := library()
	if err != nil {
		return nil, err
	}
	r := &Process{Program: p, wake: make(chan struct{}, 1), done: make(chan struct{})}
	switch {
	case p.Application != nil:
		err = r.startFamily()
	case p.From != nil:
		r.Behind -= p.From.skew
		r.child, err = p.From.copy()
	default:
		r.child, err = startChild(func(far [socketCount]int) (int, error) { return p.spawn(files, far) })
	}
	if err != nil {
		return nil, fmt.Errorf("start %s: %w", p.Args[0], err)
	}
	r.errTail.Redact = p.Redact
	r.ctx, r.cancel = context.WithCancel(context.Background())
	go r.run()
	return r, nil
}

// Send writes a line to the program's standard input.
func (p *Process) Send(line string) {
	p.mu.Lock()
	p.input = append(append(p.input, line...), '\n')
	p.mu.Unlock()
	p.notify()
}

// Close kills the program and waits for it to exit.
func (p *Process) Close() {
	p.cancel()
	p.kill()
	<-p.done
}

// kill kills the program's process group.
func (p *Process) kill() {
	select {
	case <-p.done:
	default:
		p.mu.Lock()
		defer p.mu.Unlock()
		if p.pid != 0 {
			_ = syscall.Kill(-p.pid, syscall.SIGKILL)
		}
	}
}

func (p *Process) notify() {
	select {
	case p.wake <- struct{}{}:
	default:
	}
}

// run is the goroutine that represents the program in the bubble.
func (p *Process) run() {
	serve := p.serveAdapter
	if p.Application != nil {
		serve = p.supervise
	}
	err := serve()
	closed := p.ctx.Err() != nil
	p.failure = err
	p.end()
	if !closed && !p.kept {
		p.Ended(err)
	}
	if p.kept && p.Application != nil && p.Application.Stopped != nil {
		p.Application.Stopped()
	}
}

// serveAdapter answers the library until the program exits, is closed or is kept.
func (p *Process) serveAdapter() error {
	w := watchdog{pid: p.pid, stderr: p.stderr, busy: p.Host.Busy, stopped: p.Stopped, stepLimit: p.StepLimit}
	for seed := p.Seed; ; {
		q, fd, err := p.receive(&w)
		if err != nil {
			return err
		}
		switch q.what {
		case questionHello:
			seed = p.Seed
		case questionConnect:
			p.connect(q, fd)
			continue
		case questionOption:
			p.setOption(q)
			continue
		case questionFull:
			if err := p.makeRoom(); err != nil {
				return err
			}
			continue
		case questionUnsupported:
			return fmt.Errorf("%w: %w", cluster.ErrNotSimulated, unable("%s", features[q.a]))
		case questionWait:
			if err := p.await(q.a); err != nil || p.ctx.Err() != nil || p.kept {
				return err
			}
		}
		if err := p.answer(answer{now: p.now(), ahead: p.ahead(), seed: seed}); err != nil {
			return err
		}
		seed = 0
	}
}

// now returns the program's monotonic clock.
func (p *Process) now() int64 { return time.Now().UnixNano() - int64(p.Behind) }

// ahead returns the offset of the program's wall clock from its monotonic clock.
func (p *Process) ahead() int64 {
	if p.WallClock == nil {
		return 0
	}
	return int64(time.Until(p.WallClock()))
}

// await handles one wait of the program: it flushes the output, sleeps, and delivers the input. Input
// is delivered only here, so that it cannot race with events at the same instant.
func (p *Process) await(until int64) error {
	if ok, err := p.awaitInput(until); !ok {
		return err
	}
	return p.deliver()
}

// awaitInput is await without the delivery. It reports whether the program is to get its input.
func (p *Process) awaitInput(until int64) (ok bool, err error) {
	more, err := p.flush()
	if err != nil {
		return false, err
	}
	if !more {
		p.waitUntil(until)
	}
	if p.ctx.Err() != nil {
		return false, nil
	}
	if at := p.keepAt.Load(); at != 0 {
		p.kept = p.now() >= at // otherwise it first gets the new time, and runs its due timers
		p.Behind -= time.Duration(at - p.now())
		return false, nil
	}
	p.Host.Step()
	return true, nil
}

// never is the deadline of a wait without a timeout.
const never = 1 << 62

// waitUntil sleeps in virtual time until an instant, or until there is something to deliver.
func (p *Process) waitUntil(until int64) {
	for {
		at := min(until, p.expireConns())
		if !p.sleep(at) || at == until {
			return
		}
	}
}

// sleep sleeps until an instant, and reports whether it did so without interruption.
func (p *Process) sleep(until int64) bool {
	var timeout <-chan time.Time
	if until < never {
		until += 1000 - until%1000 + p.Slot
		t := time.NewTimer(time.Duration(until - p.now()))
		defer t.Stop()
		timeout = t.C
	}
	for !p.pending() {
		select {
		case <-p.ctx.Done():
			return false
		case <-timeout:
			return true
		case <-p.wake:
		}
	}
	return false
}

func (p *Process) pending() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	stops := p.keepAt.Load() != 0 || p.startupEnded.Load() && p.stopsWhenReady()
	return len(p.input)+len(p.signals)+len(p.incoming) > 0 || stops || slices.ContainsFunc(p.conns, (*conn).pending)
}

// deliver writes pending input to the program's sockets.
func (p *Process) deliver() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.input) > 0 {
		n, err := syscall.SendmsgN(p.in, p.input, nil, nil, syscall.MSG_DONTWAIT|syscall.MSG_NOSIGNAL)
		if n < len(p.input) && !errors.Is(err, syscall.EPIPE) {
			return errors.New("it does not read its standard input")
		}
		p.input = nil
	}
	for _, c := range slices.Clone(p.conns) {
		if !c.deliver(p.now()) {
			p.drop(c)
		}
	}
	return p.offerIncoming()
}

// end closes all connections and, unless the program is kept, kills and reaps it.
func (p *Process) end() {
	p.cancel()
	p.mu.Lock()
	for _, c := range slices.Clone(p.conns) {
		p.drop(c)
	}
	p.closePorts()
	p.mu.Unlock()
	switch {
	case p.kept || p.pid == 0:
	case p.Application != nil:
		endFamily(p.child, p.members)
		p.temporaryFiles.remove()
	default:
		p.reap()
	}
	close(p.done)
}
