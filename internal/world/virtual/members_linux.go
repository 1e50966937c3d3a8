package virtual

import (
	"bytes"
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
	pid int
	// id is the ID that the application sees, which in a copy is that of the original. parent is such an ID too.
	id, parent int
	channel    int  // socket to its library; -1 until it connects, and again during an exec
	waiting    bool // it waits for an answer
	until      int64
	exiting    bool // it has announced its exit
	signals    []syscall.Signal
	// Until untie is called, the kernel kills the process if this one dies: a daemon has left
	// the group of the first process.
	untie func()
	// idleUncontrolled counts how often it was found asleep without the library.
	idleUncontrolled int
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
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.standIn != nil {
		return p.standIn.caught>>(s-1)&1 != 0
	}
	return catches(p.pid, s)
}

func catches(pid int, s syscall.Signal) bool { return caughtSignals(pid)>>(s-1)&1 != 0 }

func caughtSignals(pid int) (caught uint64) {
	status, _ := proc.TaskOf(pid).Read("status") // empty if it has exited
	_, rest, _ := strings.Cut(string(status), "SigCgt:")
	_, _ = fmt.Sscanf(rest, "%x", &caught)
	return caught
}

// ProcessIDs returns the IDs by which an application's running processes know themselves.
func (p *Process) ProcessIDs() (ids []int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.standIn != nil {
		return p.standIn.ids
	}
	for _, m := range p.members {
		ids = append(ids, m.id)
	}
	return ids
}

// signalMembers implements kill(2) within the application, and returns the number of receivers.
func (p *Process) signalMembers(sender *member, to int, s syscall.Signal) (n int64) {
	if id := max(to, -to); slices.Contains(p.formerPIDs, id) {
		to = to / id * p.pid
	}
	if to == 0 {
		group, _ := syscall.Getpgid(sender.pid)
		to = -group
	}
	for _, m := range p.members {
		if group, _ := syscall.Getpgid(m.pid); m.pid != to && m.id != to && group != -to {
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

// readText returns the text that follows a question. If the process has ended, the next question shows it.
func (m *member) readText(q question) string {
	buffer := make([]byte, min(max(q.b, 0), maxLine))
	for len(buffer) > 0 {
		_, _, err := syscall.Recvfrom(m.channel, buffer, syscall.MSG_WAITALL)
		if !errors.Is(err, syscall.EINTR) && !errors.Is(err, syscall.EAGAIN) {
			break
		}
	}
	return string(buffer)
}

// reply answers such a question with a number, which a text may follow.
func (m *member) reply(value int64, text string) {
	message := append(binary.NativeEndian.AppendUint64(nil, uint64(value)), text...)
	_ = syscall.Sendmsg(m.channel, message, nil, nil, syscall.MSG_NOSIGNAL) // as in readText
}

func (m *member) disconnect() {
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
			p.notifyExit(m)
			return false, nil
		case p.ctx.Err() != nil:
			return false, nil
		case s == 'S' && tries > 30 && !(&watchdog{pid: m.pid}).loaded():
			return false, p.uncontrolled(m)
		case tries%100 == 99:
			if err := w.check(); err != nil {
				return false, err
			}
		}
	}
}

// maxUncontrolledTurns is how often a process without the library may be found asleep, at 10 ms each.
const maxUncontrolledTurns = 500

func (p *Process) uncontrolled(m *member) error {
	m.until = never
	m.idleUncontrolled++
	if m.idleUncontrolled <= maxUncontrolledTurns {
		return p.makeRoom() // a flush would depend on the speed, and bypass the recording of a startup
	}
	name, _ := proc.TaskOf(m.pid).Read("comm")
	reason := "it was started without LD_PRELOAD, or it is linked statically and the kernel is older than Linux 5.11"
	if name = bytes.TrimSpace(name); string(name) == "go" {
		reason = `of the go command's verbs only "run" works in virtual time: build the program first`
	}
	return unableApplication(fmt.Sprintf("%q did not load the preload library, because %s", name, reason))
}

// endFamily kills and reaps all processes of an application.
func endFamily(first child, members []*member) {
	killMembers(members)
	first.reap()
	releaseMembers(members)
	proc.Reap(-first.pid)
}

func killMembers(members []*member) {
	for _, m := range members {
		_ = syscall.Kill(m.pid, syscall.SIGKILL) // it may have exited
		m.untie()
	}
}

// releaseMembers cleans up after processes that have been killed.
func releaseMembers(members []*member) {
	for _, m := range members {
		m.disconnect()
		proc.Reap(m.pid)
		// A copy is the child of its original. Until it has exited, it may hold the lock of a file.
		for m.id != m.pid && !hasExited(m.pid) {
			_ = syscall.Nanosleep(&syscall.Timespec{Nsec: int64(200 * time.Microsecond)}, nil)
		}
	}
}
