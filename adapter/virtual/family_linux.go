package virtual

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"
	"syscall"
	"time"

	proc "github.com/holdfast-io/holdfast/internal/system/child"
)

// member is one process of an application.
type member struct {
	pid     int
	channel int  // socket to its library; -1 until it connects, and again during an exec
	waiting bool // it waits for an answer
	until   int64
	exiting bool // it has announced its exit
	signals []syscall.Signal
	// Until untie is called, the kernel kills the process if this one dies: a daemon has left
	// the group of the first process.
	untie func()
}

// family is the state of an application's processes. One of them runs at a time.
type family struct {
	members []*member
	signals []syscall.Signal // for the first process; guarded by the mutex of the Process
	// images counts the forks and execs so far; each gets its own seed.
	images int64
	// touches counts the points at which a copy could start.
	touches        int
	names, sockets []string
	fileLocation   string
	files          []func()
	partialErr     []byte
	bypassed       bool
}

// The questions that only applications ask, as in library/turns.h.
const (
	touch = unsupported + 1 + iota
	spawned
	signal
	location
	fileAccess
	localSocket
	hostName
)

// Further questions, as in library/application.h.
const (
	exiting = 64 + iota
	examined
)

const bySharing = 1

// startFamily prepares the first process. A copy has its connection; a new process makes one.
func (p *Process) startFamily() {
	_ = syscall.Shutdown(p.in, syscall.SHUT_WR)
	first := &member{pid: p.pid, channel: p.control, untie: func() {}}
	p.members, p.control = []*member{first}, -1
	if p.From == nil {
		p.disconnect(first)
		return
	}
	p.images, p.names = p.From.images, slices.Clone(p.From.names)
	p.partialOut, p.partialErr = slices.Clone(p.From.partialOut), slices.Clone(p.From.partialErr)
}

// supervise runs an application until all of its processes have exited, or it is closed or kept.
func (p *Process) supervise() error {
	w := watchdog{pid: p.pid, stderr: p.stderr, busy: p.Host.Busy, stopped: p.Stopped, application: true, unblock: p.unblock}
	for {
		// One process may unblock any other, so repeat until all are idle.
		for i, idle := 0, 0; idle < len(p.members); i++ {
			m := p.members[i%len(p.members)]
			ran, err := p.turn(m, &w)
			if err != nil || p.kept || p.ctx.Err() != nil {
				return err
			}
			idle++
			if ran {
				idle = 0
			}
			if ran && m.waiting && len(m.signals) == 0 {
				idle = 1
			}
		}
		if len(p.members) == 0 {
			return p.exited()
		}
		first := slices.MinFunc(p.members, func(a, b *member) int { return cmp.Compare(a.until, b.until) })
		if err := p.await(first.until); err != nil || p.ctx.Err() != nil {
			return err
		}
	}
}

func (p *Process) exited() error {
	if _, err := p.flush(); err != nil {
		return err
	}
	if len(p.partialOut) > 0 {
		p.Line(string(p.partialOut))
	}
	if len(p.partialErr) > 0 {
		p.Application.ErrorLine(string(p.partialErr))
	}
	status, signal := exitStatus(p.pid)
	if signal != 0 {
		status = 128 + int(signal)
	}
	return &ExitError{Status: status, Bypassed: p.bypassed}
}

// turn lets a process run until it waits or exits, and reports whether it did anything.
func (p *Process) turn(m *member, w *watchdog) (ran bool, err error) {
	w.pid = m.pid
	if m.waiting {
		a := answer{now: p.now(), ahead: p.ahead()}
		p.mu.Lock()
		if m.pid == p.pid {
			m.signals, p.signals = append(m.signals, p.signals...), nil
		}
		p.mu.Unlock()
		if len(m.signals) > 0 {
			a.signal, m.signals = int64(m.signals[0]), m.signals[1:]
		}
		m.waiting, ran = false, a.signal != 0
		if err := (child{control: m.channel}).answer(a); err != nil {
			return false, err
		}
	}
	for !m.waiting && !p.kept && p.ctx.Err() == nil {
		if m.channel < 0 {
			if connected, err := p.awaitConnection(m, w); !connected {
				return true, err
			}
		}
		q, fd, err := receiveQuestion(m.channel, w)
		if errors.Is(err, errClosed) {
			p.disconnect(m)
			ran = true
			continue
		}
		if err == nil {
			err = p.serve(m, q, fd)
		}
		if err != nil {
			return false, err
		}
		ran = ran || q.what != wait || q.b != 0
	}
	return ran, nil
}

// serve handles one question of a process.
func (p *Process) serve(m *member, q question, fd int) error {
	reply := child{control: m.channel}.answer
	switch q.what {
	case hello:
		p.images++
		return reply(answer{now: p.now(), ahead: p.ahead(), seed: p.Seed<<20 + p.images})
	case wait:
		m.waiting, m.until = true, q.a
	case connect:
		p.connect(q, fd)
		p.nameConnection(q)
	case option:
		p.setOption(q)
	case bufferFull:
		return p.makeRoom()
	case unsupported:
		return unableApplication(features[q.a])
	case spawned:
		p.mu.Lock()
		p.members = append(p.members, &member{pid: int(q.a), channel: -1, untie: proc.TieProcess(int(q.a))})
		p.mu.Unlock()
	case exiting:
		m.exiting = true
	case examined:
		if p.Application.Examined != nil {
			p.Application.Examined()
		}
	case touch:
		return p.touch(m, q.a == bySharing)
	default:
		return p.serveText(m, q)
	}
	return nil
}

// serveText handles the questions that are followed by a text.
func (p *Process) serveText(m *member, q question) error {
	buffer := make([]byte, min(max(q.b, 0), maxLine))
	for len(buffer) > 0 {
		if _, _, err := syscall.Recvfrom(m.channel, buffer, syscall.MSG_WAITALL); !errors.Is(err, syscall.EINTR) && !errors.Is(err, syscall.EAGAIN) {
			break // if the process has ended, the next read shows it
		}
	}
	text, value := string(buffer), int64(0)
	switch q.what {
	case location:
		p.setLocation(q.a, text)
		return nil
	case fileAccess:
		at := p.fileLocation
		p.fileLocation, p.files = "", append(p.files, func() { p.Application.File(Access(q.a), text, at) })
		return nil
	case signal:
		value = p.signalMembers(m, int(q.a>>8), syscall.Signal(q.a&0xff))
	case localSocket:
		if q.a != 0 {
			p.sockets = append(p.sockets, text)
		}
		if slices.Contains(p.sockets, text) {
			value = 1
		} else {
			p.Application.Refused(text)
		}
	case hostName:
		if !slices.Contains(p.names, text) {
			p.names = append(p.names, text)
		}
		value = namedHosts + int64(slices.Index(p.names, text))
	}
	_ = syscall.Sendmsg(m.channel, binary.NativeEndian.AppendUint64(nil, uint64(value)), nil, nil, syscall.MSG_NOSIGNAL) // as above
	return nil
}

// namedHosts is 127.0.78.1, the address of the first host name that a program looks up.
const namedHosts = 0x7f004e01

// nameConnection replaces the address of the newest connection with the name that it stands for.
func (p *Process) nameConnection(q question) {
	if i := q.a>>16 - namedHosts; i >= 0 && i < int64(len(p.names)) {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.conns[len(p.conns)-1].addr = fmt.Sprintf("%s:%d", p.names[i], q.a&0xffff)
	}
}

func (p *Process) setLocation(number int64, text string) {
	if number < 0 {
		p.fileLocation = text
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, c := range slices.Backward(p.conns) {
		if c.number == number {
			c.location = text
			return
		}
	}
}

// touch counts the points at which a copy could start, and stops the program at the one wanted.
func (p *Process) touch(m *member, sharing bool) error {
	alone, wanted := len(p.members) == 1 && m.pid == p.pid, p.Application.StopAt
	if alone {
		p.touches++
	}
	switch {
	case alone && (p.touches == wanted || sharing && wanted == FirstSharing):
		p.kept = true
		_, err := p.flush()
		return err
	case sharing && wanted != 0:
		return &TooLateError{p.touches}
	}
	return child{control: m.channel}.answer(answer{now: p.now(), ahead: p.ahead()})
}

// Original returns a program with [Application.StopAt] as an original, once it has stopped.
func (p *Process) Original() (*Original, error) {
	<-p.done
	if !p.kept {
		return nil, cmp.Or(p.failure, errGone)
	}
	o := &Original{child: p.child, images: p.images, names: p.names, partialOut: p.partialOut, partialErr: p.partialErr}
	o.child.control = p.members[0].channel
	if err := o.freeze(); err != nil {
		o.Close()
		return nil, err
	}
	return o, nil
}

// Signal sends a signal to an application's first process when it next has the turn.
func (p *Process) Signal(s syscall.Signal) {
	p.mu.Lock()
	p.signals = append(p.signals, s)
	p.mu.Unlock()
	p.notify()
}

// Catches reports whether an application's first process has a handler for a signal.
func (p *Process) Catches(s syscall.Signal) bool {
	status, _ := proc.TaskOf(p.pid).Read("status") // empty if it has exited
	_, rest, _ := strings.Cut(string(status), "SigCgt:")
	var caught uint64
	_, _ = fmt.Sscanf(rest, "%x", &caught)
	return caught>>(s-1)&1 != 0
}

// ProcessIDs returns the IDs by which an application's running processes know themselves.
func (p *Process) ProcessIDs() (ids []int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, m := range p.members {
		if m.pid == p.pid && p.From != nil {
			ids = append(ids, p.From.child.pid)
		} else {
			ids = append(ids, m.pid)
		}
	}
	return ids
}

// signalMembers implements kill(2) within the application, and returns the number of receivers.
func (p *Process) signalMembers(sender *member, to int, s syscall.Signal) (n int64) {
	if p.From != nil && max(to, -to) == p.From.child.pid {
		to = to / p.From.child.pid * p.pid
	}
	if to == 0 {
		group, _ := syscall.Getpgid(sender.pid)
		to = -group
	}
	for _, m := range p.members {
		if group, _ := syscall.Getpgid(m.pid); m.pid != to && group != -to {
			continue
		}
		n++
		if s == syscall.SIGKILL || m.channel < 0 && m.until == never {
			_ = syscall.Kill(m.pid, s) // it may have exited
		} else {
			m.signals = append(m.signals, s)
		}
	}
	if n == 0 && to > 0 && state(to) == 'Z' {
		return 1
	}
	return n
}

func (p *Process) disconnect(m *member) {
	if m.channel >= 0 {
		_ = syscall.Close(m.channel)
	}
	m.channel, m.waiting = -1, false
}

// awaitConnection waits until a process connects or exits. If it sleeps instead, it has not loaded the
// library and may be waiting for another process, so the next process gets its turn.
func (p *Process) awaitConnection(m *member, w *watchdog) (connected bool, err error) {
	for tries := 0; ; tries++ {
		if m.channel, err = accept(m.pid, 100*time.Microsecond<<min(tries/10, 6)); m.channel >= 0 || err != nil {
			m.until = 0
			return err == nil, err
		}
		switch s := state(m.pid); {
		case s == 'Z' || s == 0:
			p.bypassed = p.bypassed || !m.exiting && exitedNormally(m.pid)
			p.mu.Lock()
			p.members = slices.DeleteFunc(p.members, func(o *member) bool { return o == m })
			p.mu.Unlock()
			m.untie()
			return false, nil
		case p.ctx.Err() != nil:
			return false, nil
		case s == 'S' && tries > 30 && !(&watchdog{pid: m.pid}).loaded():
			return false, p.uncontrolled(m, w)
		case tries%100 == 99:
			if err := w.check(); err != nil {
				return false, err
			}
		}
	}
}

// maxUncontrolledTurns is how often a process without the library may be found asleep, at 10 ms each.
const maxUncontrolledTurns = 500

func (p *Process) uncontrolled(m *member, w *watchdog) error {
	m.until = never
	w.idleUncontrolled++
	if w.idleUncontrolled <= maxUncontrolledTurns {
		_, err := p.flush()
		return err
	}
	name, _ := proc.TaskOf(m.pid).Read("comm")
	return unableApplication(fmt.Sprintf("%q did not load the preload library, because it is linked statically or was started without LD_PRELOAD", bytes.TrimSpace(name)))
}

// reportFiles passes on the accesses to data files since the last wait.
func (p *Process) reportFiles() {
	files := p.files
	p.files = nil
	for _, report := range files {
		report()
	}
}

// endFamily kills and reaps the processes that the first one has started.
func (p *Process) endFamily() {
	for _, m := range p.members {
		if m.pid != p.pid {
			_ = syscall.Kill(m.pid, syscall.SIGKILL) // it may have exited
		}
		m.untie()
	}
	p.reap()
	for _, m := range p.members {
		p.disconnect(m)
		if m.pid != p.pid {
			reapOrphan(m.pid)
		}
	}
	reapOrphan(-p.pid)
}

func unableApplication(reason string) error { return fmt.Errorf("%w: %s", ErrUnable, reason) }
