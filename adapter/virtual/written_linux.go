package virtual

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"slices"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// What a program writes goes out when it next waits. If a socket fills up before that, the
// library has it emptied into memory, so that neither time nor the order of threads depends on
// the size of the kernel's buffers.

// full is the question with which it does that, as in library/writes.c.
const full = 32

// Bounds of what a program may write: to its standard output and error output in a run, and
// in a line of an adapter.
const (
	mostOutput = 16 << 20
	mostLine   = 64 << 10
	// crowded is how much at a time says that the program may be waiting for room.
	crowded = 32 << 10
)

func (p *Process) openConns() []*conn {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.conns)
}

// makeRoom empties the sockets that the program writes to.
func (p *Process) makeRoom() error {
	for _, c := range p.openConns() {
		if _, err := c.collect(); err != nil {
			return err
		}
	}
	_, err := p.collectOutput()
	return err
}

// unblock empties the outputs of a silent program, and reports whether they had anything. The
// C library's stdio writes past the preload library, and waits in the kernel when they are full.
func (p *Process) unblock() (progress bool, err error) {
	for {
		before := len(p.printed) + len(p.said)
		if _, err := p.collectOutput(); err != nil || len(p.printed)+len(p.said) == before {
			return progress, err
		}
		progress = true
		poll([]unix.PollFd{readable(p.out), readable(p.errs)}, 5*time.Millisecond)
	}
}

// take hands on what the program has written. More says that it may have more to write.
func (p *Process) take() (more bool, err error) {
	conns := p.openConns()
	fds := append(make([]unix.PollFd, 0, 16), readable(p.out), readable(p.errs))
	for _, c := range conns {
		fds = append(fds, readable(c.fd))
	}
	poll(fds, 0)
	printed := fds[0].Revents|fds[1].Revents != 0 || len(p.printed)+len(p.said) > 0
	// An application usually prints what it has done before it makes its next request, and a
	// fault at that request must not lose the line.
	if printed && p.Application != nil {
		more, err = p.takeOutput()
		printed = false
	}
	for i, c := range conns {
		if c.dialed && fds[2+i].Revents == 0 && len(c.out) == 0 {
			continue
		}
		over, err := c.take(p, time.Duration(i)*time.Microsecond)
		if err != nil {
			return false, err
		}
		if over {
			p.hangUp(c)
		}
	}
	p.reportFiles()
	if !printed {
		return more, err
	}
	return p.takeOutput()
}

// collectOutput empties the standard output and error, and reports whether the former is closed.
func (p *Process) collectOutput() (closed bool, err error) {
	p.said, _ = drainInto(p.said, p.errs, mostOutput)
	p.printed, closed = drainInto(p.printed, p.out, mostOutput)
	if p.written+len(p.said)+len(p.printed) > mostOutput {
		if p.Application == nil { // an adapter's error shows what it wrote
			splitLines(p.unread, p.printed, p.Line)
		}
		return false, fmt.Errorf("it wrote too much output: the limit is %d MiB in a run", mostOutput>>20)
	}
	return closed, nil
}

// takeOutput is take for the standard output and error.
func (p *Process) takeOutput() (more bool, err error) {
	closed, err := p.collectOutput()
	if err != nil {
		return false, err
	}
	out, said := p.printed, p.said
	p.printed, p.said = nil, nil
	p.written += len(said) + len(out)
	_, _ = p.words.Write(said)
	p.unread = splitLines(p.unread, out, p.Line)
	switch {
	case p.Application != nil:
		p.unreadErrors = splitLines(p.unreadErrors, said, p.Application.ErrorLine)
		if p.Application.Unfinished != nil {
			p.Application.Unfinished(p.unread, p.unreadErrors)
		}
	case len(p.unread) > mostLine:
		return false, fmt.Errorf("it wrote too much output: the limit is %d KiB in a line", mostLine>>10)
	case closed:
		return false, errors.New(Mute + p.words.String())
	}
	return len(out)+len(said) >= crowded, nil
}

// splitLines passes on each line that text completes, and returns the start of the next.
func splitLines(start, text []byte, each func(string)) []byte {
	for {
		line, rest, whole := bytes.Cut(text, []byte("\n"))
		if !whole {
			return append(start, text...)
		}
		each(string(start) + string(line))
		start, text = nil, rest
	}
}

// stderr returns what the program has written to its standard error, as the end of a sentence.
func (p *Process) stderr() string {
	said, _ := drainInto(p.said, p.errs, mostOutput)
	p.said = nil
	_, _ = p.words.Write(said)
	return p.words.String()
}

// drain reads what is there; over says that the other end is closed.
func drain(fd int) (all []byte, over bool) { return drainInto(nil, fd, math.MaxInt) }

// drainInto appends to all, and stops once that exceeds a limit: the program may still be writing.
func drainInto(all []byte, fd, limit int) (_ []byte, over bool) {
	var room [16 << 10]byte
	for len(all) <= limit {
		n, _, err := syscall.Recvfrom(fd, room[:], syscall.MSG_DONTWAIT)
		switch {
		case errors.Is(err, syscall.EINTR):
		case errors.Is(err, syscall.EAGAIN):
			return all, false
		case err != nil || n == 0:
			return all, true
		}
		if n > cap(all)-len(all) {
			all = slices.Grow(all, len(all)) // append alone would copy a large slice far more often
		}
		all = append(all, room[:max(n, 0)]...)
	}
	return all, false
}
