package virtual

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"syscall"
)

// A service is copied after it has started, by when it has usually opened connections. Its
// startup is therefore recorded, and replayed in each run while the copy waits. The copy is used
// only if every reply is the same and arrives at the same time, so that a new process would have
// reached the same state.

// startupStep is what a service has done before one wait, and what has ended that wait.
type startupStep struct {
	conns     []connState
	ports     []port
	out, errs []byte
	files     []fileRequest
	ids       []int
	until     int64
	input     [sha256.Size]byte
}

// connState is what the program has done to a connection.
type connState struct {
	number         int64
	addr, location string
	options        [optionCount]int64
	out            []byte
	// shutDown is true if it writes no more, and closed if it reads no more either.
	shutDown, closed bool
	record           *connRecord
}

// startup is the state of a recording or a replay.
type startup struct {
	steps []startupStep
	// usesData is set when the program is about to use something that a replay cannot restore.
	usesData bool
	// delivered identifies the latest input.
	delivered [sha256.Size]byte
	// replayedIDs are the process IDs during a replay, and otherwise nil. The mutex of the Process guards them.
	replayedIDs []int
}

// maxStartupSteps bounds the memory of a recording.
const maxStartupSteps = 50_000

func (p *Process) isRecording() bool {
	return p.Application != nil && p.Application.Service && p.Application.StopAt != 0
}

// EndStartup stops a service with [Application.StopAt], if that has not stopped yet.
func (p *Process) EndStartup() {
	p.startupEnded.Store(true)
	p.notify()
}

// recordWait is await for a service whose startup is recorded.
func (p *Process) recordWait(until int64) error {
	if _, err := p.collectOutput(); err != nil {
		return err
	}
	step := startupStep{out: slices.Clone(p.outBuf), errs: slices.Clone(p.errBuf), files: p.files, ids: p.ProcessIDs(), until: until}
	for _, c := range p.openConns() {
		shutDown, err := c.collect()
		if err != nil {
			return err
		}
		step.conns = append(step.conns, connState{c.number, c.addr, c.location, c.keepalive.options, slices.Clone(c.out), shutDown, isHungUp(c.fd), &c.record})
	}
	p.mu.Lock()
	step.ports = slices.Clone(p.ports)
	p.mu.Unlock()
	n := len(p.steps) + 1
	p.kept = p.usesData || n == p.Application.StopAt || n == maxStartupSteps
	if !p.kept {
		if err := p.await(until); err != nil {
			return err
		}
	}
	step.input = p.delivered
	p.steps = append(p.steps, step)
	return nil
}

// noteInput is called before input is delivered. It ends a recording that must not include it.
func (p *Process) noteInput() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.isRecording() && p.replayedIDs == nil {
		return
	}
	p.kept = p.isRecording() && (p.startupEnded.Load() || len(p.incoming) > 0)
	h := sha256.New()
	fmt.Fprintln(h, p.now(), p.ahead(), len(p.incoming), len(p.signals))
	for _, c := range p.conns {
		fmt.Fprintln(h, c.far != nil, c.eof, len(c.in))
		if r, ok := c.far.(Resumable); ok {
			h.Write(r.Comparable(c.in))
		} else {
			h.Write(c.in)
		}
	}
	h.Sum(p.delivered[:0])
}

// replayedSocket is a pair that replaces a socket of the original. An end is -1 once it is closed,
// or belongs to a conn or a port.
type replayedSocket struct {
	near, far int
	conn      *conn
}

// replayedSockets are by the numbers of the original's.
type replayedSockets map[int64]*replayedSocket

func (s replayedSockets) create(steps []startupStep) (err error) {
	add := func(number int64) {
		if s[number] == nil && err == nil {
			s[number] = &replayedSocket{}
			s[number].near, s[number].far, err = socketPair()
		}
	}
	for _, step := range steps {
		for _, c := range step.conns {
			add(c.number)
		}
		for _, l := range step.ports {
			add(l.number)
		}
	}
	return err
}

func (s replayedSockets) close() {
	for _, socket := range s {
		closeAll([]int{socket.near, socket.far})
	}
}

// replayStartup brings the connections of a copy into the state in which the original left its
// own. It returns the deadline of the wait in which that was stopped.
func (p *Process) replayStartup() (until int64, err error) {
	defer p.replayed.close()
	defer p.setReplayedIDs(nil)
	steps := p.From.service.steps
	for i, step := range steps {
		p.replayOutput(step)
		if i == len(steps)-1 {
			break
		}
		if err := p.await(step.until); err != nil || p.ctx.Err() != nil {
			return 0, err
		}
		if p.delivered != step.input {
			return 0, &TooLateError{Point: i + 1}
		}
		for _, c := range step.conns {
			drain(p.replayed[c.number].far) // the original has read it
		}
	}
	return steps[len(steps)-1].until, nil
}

func (p *Process) setReplayedIDs(ids []int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.replayedIDs = ids
}

func (p *Process) replayOutput(step startupStep) {
	p.setReplayedIDs(step.ids)
	p.outBuf, p.errBuf, p.files = slices.Clone(step.out), slices.Clone(step.errs), step.files
	for _, l := range step.ports {
		if s := p.replayed[l.number]; s.near >= 0 {
			l.fd, s.near = s.near, -1
			p.listen(l)
		}
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, state := range step.conns {
		s := p.replayed[state.number]
		if s.conn == nil {
			s.conn = &conn{fd: s.near, addr: state.addr, filler: fill(s.far), number: socketNumber(s.far), earlier: state.record}
			s.near = -1
			p.conns = append(p.conns, s.conn)
		}
		s.conn.out, s.conn.location, s.conn.keepalive.options = slices.Clone(state.out), state.location, state.options
		if state.closed {
			_ = syscall.Close(s.far)
			s.far = -1
		} else if state.shutDown {
			_ = syscall.Shutdown(s.far, syscall.SHUT_WR)
		}
	}
}

// fill makes a socket unwritable, as connect in library/sockets.c does, and returns how much that took.
func fill(fd int) (size int) {
	var filler [32 << 10]byte
	for {
		n, err := syscall.SendmsgN(fd, filler[:], nil, nil, syscall.MSG_DONTWAIT)
		if err != nil {
			return size
		}
		size += n
	}
}
