package virtual

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"os"
	"slices"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// A program's output is flushed when it next waits. If a socket fills up before that, the library
// asks for it to be drained into memory, so that neither time nor the order of threads depends on
// the size of the kernel's buffers.

// Limits on a program's standard output and error in one run, and on one line of an adapter.
const (
	maxOutput = 16 << 20
	maxLine   = 64 << 10
	// nearlyFull is the amount of output at which the program may be blocked on a full socket.
	nearlyFull = 32 << 10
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

// unblock drains the outputs of a silent program, and reports whether they had data. The C
// library's stdio bypasses the preload library, and blocks in the kernel when they are full.
func (p *Process) unblock() (progress bool, err error) {
	for {
		before := len(p.outBuf) + len(p.errBuf)
		if _, err := p.collectOutput(); err != nil || len(p.outBuf)+len(p.errBuf) == before {
			return progress, err
		}
		progress = true
		poll([]unix.PollFd{readable(p.out), readable(p.errs)}, 5*time.Millisecond)
	}
}

// maxPipeSize is what Linux allows any user by default.
const maxPipeSize = 1 << 20

// growPipe enlarges the standard output of a blocked process, if that is a pipe, as in $(curl ...).
// Its reader has no turn while stdio waits in the kernel. If this fails, the process stays blocked.
func growPipe(pid int) {
	path := fmt.Sprintf("/proc/%d/fd/1", pid)
	if target, _ := os.Readlink(path); !strings.HasPrefix(target, "pipe:") {
		return
	}
	if fd, err := unix.Open(path, unix.O_WRONLY|unix.O_NONBLOCK|unix.O_CLOEXEC, 0); err == nil {
		_, _ = unix.FcntlInt(uintptr(fd), unix.F_SETPIPE_SZ, maxPipeSize)
		_ = unix.Close(fd)
	}
}

// flush forwards what the program has written, and reports whether it may have more to write.
func (p *Process) flush() (more bool, err error) {
	conns := p.openConns()
	fds := append(make([]unix.PollFd, 0, 16), readable(p.out), readable(p.errs))
	for _, c := range conns {
		fds = append(fds, readable(c.fd))
	}
	poll(fds, 0)
	hasOutput := fds[0].Revents|fds[1].Revents != 0 || len(p.outBuf)+len(p.errBuf) > 0
	// An application usually prints what it has done before it makes its next request, and a
	// fault at that request must not lose the line.
	if hasOutput && p.Application != nil {
		more, err = p.flushOutput()
		hasOutput = false
	}
	for i, c := range conns {
		if c.dialed && fds[2+i].Revents == 0 && len(c.out) == 0 {
			continue
		}
		closed, err := c.flush(p, dialDelay(i))
		if err != nil {
			return false, err
		}
		if closed {
			p.hangUp(c)
		}
	}
	p.reportFiles()
	if !hasOutput {
		return more, err
	}
	return p.flushOutput()
}

// collectOutput empties the standard output and error, and reports whether the former is closed.
func (p *Process) collectOutput() (closed bool, err error) {
	p.errBuf, _ = drainInto(p.errBuf, p.errs, maxOutput)
	p.outBuf, closed = drainInto(p.outBuf, p.out, maxOutput)
	if p.written+len(p.errBuf)+len(p.outBuf) > maxOutput {
		if p.Application == nil { // an adapter's error shows what it wrote
			splitLines(p.partialOut, p.outBuf, p.Line)
		}
		return false, fmt.Errorf("it wrote too much output: the limit is %d MiB in a run", maxOutput>>20)
	}
	return closed, nil
}

// flushOutput is flush for the standard output and error.
func (p *Process) flushOutput() (more bool, err error) {
	closed, err := p.collectOutput()
	if err != nil {
		return false, err
	}
	out, errBuf := p.outBuf, p.errBuf
	p.outBuf, p.errBuf = nil, nil
	p.written += len(errBuf) + len(out)
	_, _ = p.errTail.Write(errBuf)
	p.partialOut = splitLines(p.partialOut, out, p.Line)
	switch {
	case p.Application != nil:
		p.partialErr = splitLines(p.partialErr, errBuf, p.Application.ErrorLine)
		if p.Application.Unfinished != nil {
			p.Application.Unfinished(p.partialOut, p.partialErr)
		}
	case len(p.partialOut) > maxLine:
		return false, fmt.Errorf("it wrote too much output: the limit is %d KiB in a line", maxLine>>10)
	case closed:
		return false, errors.New(Mute + p.errTail.String())
	}
	return len(out)+len(errBuf) >= nearlyFull, nil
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
	errBuf, _ := drainInto(p.errBuf, p.errs, maxOutput)
	p.errBuf = nil
	_, _ = p.errTail.Write(errBuf)
	return p.errTail.String()
}

// drain reads the available data, and reports whether the other end is closed.
func drain(fd int) (all []byte, closed bool) { return drainInto(nil, fd, math.MaxInt) }

// drainInto appends to all, and stops once that exceeds a limit: the program may still be writing.
func drainInto(all []byte, fd, limit int) (_ []byte, closed bool) {
	var buf [16 << 10]byte
	for len(all) <= limit {
		n, err := receiveNow(fd, buf[:])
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
		all = append(all, buf[:n]...)
	}
	return all, false
}
