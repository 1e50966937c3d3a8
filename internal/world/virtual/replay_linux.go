package virtual

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"syscall"
)

// step is what an application has done between two waits of all its processes.
type step struct {
	// input identifies what began the step.
	input     digest
	conns     []connState
	ports     []portState
	out, errs []byte
	files     []fileRequest
	refused   []string
	examined  bool
	// ids are the IDs of the processes, and caught has a bit for each signal that the first one handles.
	ids    []int
	caught uint64
	until  int64
}

type digest [sha256.Size]byte

// connState is what the program has done to a connection.
type connState struct {
	id             int
	number         int64
	addr, location string
	options        [optionCount]int64
	out            []byte
	// shutDown is true if it writes no more, and closed if it reads no more either.
	shutDown, closed bool
	record           *connRecord
}

type portState struct {
	port
	closed bool
}

// inputDigest identifies what is about to be delivered, and the time.
func (p *Process) inputDigest() (d digest) {
	p.mu.Lock()
	defer p.mu.Unlock()
	h := sha256.New()
	fmt.Fprintln(h, p.now(), p.ahead(), len(p.incoming), len(p.signals))
	for _, c := range p.conns {
		in := c.in
		if r, ok := c.far.(Resumable); ok && len(in) > 0 {
			in = r.Comparable(in)
		}
		fmt.Fprintln(h, c.far != nil, c.eof, len(in), len(c.records))
		h.Write(in)
		h.Write(c.records)
	}
	h.Sum(d[:0])
	return d
}

// farEnds has the program's ends of the connections and ports by their IDs, while it has no processes. An end is
// -1 once it is closed.
type farEnds map[int]int

func (f farEnds) close() {
	for _, fd := range f {
		_ = syscall.Close(fd)
	}
	clear(f)
}

// shutDown does to an end what the program has done.
func (f farEnds) shutDown(id int, forWriting, closed bool) {
	if closed {
		_ = syscall.Close(f[id])
		f[id] = -1
	} else if forWriting {
		_ = syscall.Shutdown(f[id], syscall.SHUT_WR)
	}
}

// byNumber returns the ends by the numbers that the program's sockets had in a step.
func (f farEnds) byNumber(s *step) map[int64]int {
	ends := map[int64]int{}
	for _, c := range s.conns {
		if fd, ok := f[c.id]; ok {
			ends[c.number] = fd
		}
	}
	for _, l := range s.ports {
		ends[l.number] = f[l.id]
	}
	return ends
}

// replay follows the checkpoints as far as the run allows, and gives p the processes of the last one.
func (p *Process) replay() error {
	ends := farEnds{}
	defer ends.close()
	at, replayed := p.From.root, 0
	for {
		input := p.inputDigest()
		next := at.choose(input, &p.options)
		if next == nil || p.Application.Checkpoints == nil && !p.Application.Service {
			break
		}
		p.options.Copied()
		for i := range next.steps {
			if input != next.steps[i].input {
				mayMove := p.Application.Service && p.Application.Checkpoints != nil && !p.options.Disturbed()
				at.miss(next, i, input, p.options.Run, mayMove)
				return &TooLateError{Point: replayed}
			}
			if ok, err := p.replayStep(&next.steps[i], ends); !ok {
				return err
			}
			input = p.inputDigest()
			replayed++
		}
		at.reach(next)
		at = next
	}
	if err := p.continueFrom(at, ends); err != nil {
		return err
	}
	p.beginRecording(at)
	return p.deliver()
}

// replayStep delivers the input of a step, repeats its output, and waits as it did. It reports whether the
// program goes on.
func (p *Process) replayStep(s *step, ends farEnds) (ok bool, err error) {
	if err := p.deliver(); err != nil {
		return false, err
	}
	for _, c := range p.standIn.conns {
		drain(ends[c.id]) // the original has read it
	}
	if err := p.replayPorts(s, ends); err != nil {
		return false, err
	}
	if err := p.replayConns(s, ends); err != nil {
		return false, err
	}
	p.outBuf, p.errBuf, p.files = slices.Clone(s.out), slices.Clone(s.errs), s.files
	for _, path := range s.refused {
		p.Application.Refused(path)
	}
	if s.examined && p.Application.Examined != nil {
		p.Application.Examined()
	}
	return p.awaitInput(s.until)
}

func (p *Process) replayPorts(s *step, ends farEnds) error {
	for _, l := range s.ports {
		if _, exists := ends[l.id]; !exists {
			near, far, err := socketPair()
			if err != nil {
				return err
			}
			ends[l.id] = far
			p.listen(port{id: l.id, fd: near, port: l.port.port, number: socketNumber(far)})
		}
		ends.shutDown(l.id, false, l.closed)
	}
	return nil
}

func (p *Process) replayConns(s *step, ends farEnds) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.standIn = s
	for _, state := range s.conns {
		if _, exists := ends[state.id]; !exists {
			near, far, err := socketPair()
			if err != nil {
				return err
			}
			ends[state.id] = far
			p.conns = append(p.conns, &conn{
				id: state.id, fd: near, addr: state.addr, filler: fill(far), number: socketNumber(far),
				earlier: state.record, record: &connRecord{},
			})
		}
		if c := p.connByID(state.id); c != nil {
			c.out, c.location, c.keepalive.options = slices.Clone(state.out), state.location, state.options
		}
		ends.shutDown(state.id, state.shutDown, state.closed)
	}
	return nil
}

// connByID returns nil for a connection that is closed. The caller must hold p.mu.
func (p *Process) connByID(id int) *conn {
	if i := slices.IndexFunc(p.conns, func(c *conn) bool { return c.id == id }); i >= 0 {
		return p.conns[i]
	}
	return nil
}

// continueFrom gives p a copy of a checkpoint's processes. If that fails, the run must begin again without it.
func (p *Process) continueFrom(c *checkpoint, ends farEnds) error {
	if err := p.options.Restore(c.saved); err != nil {
		return err
	}
	if c.tree == nil {
		return p.spawnFamily()
	}
	p.options.Copied()
	first, members, err := c.tree.copy(ends.byNumber(p.standIn))
	if err != nil {
		p.From.giveUp(err.Error())
		return fmt.Errorf("%w: %w", &TooLateError{}, err)
	}
	p.inherited = c.tree.inherited.clone()
	p.formerPIDs = append(p.formerPIDs, c.tree.child.pid)
	p.attachTree(first, members)
	return nil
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
