package database

import (
	"errors"
	"os"
	"sync/atomic"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// shared is the memory that the server's library also maps. internal/world/virtual/library/database/shared.h
// describes the fields.
type shared struct {
	now, skew       atomic.Int64
	seed            uint64
	loaded, started atomic.Uint32
	refused         [256]byte
	sessions        [512]slot

	longestWait, question atomic.Int64
	phase                 atomic.Uint32
	touched               [4096]bool
	answer                [256 << 10]byte
}

// The phases of a server after its start.
const serving, stopping = 1, 2

type slot struct {
	deadline               atomic.Int64
	id, pid, state         atomic.Uint32
	waits, due, terminated atomic.Uint32
}

func mapShared() (*os.File, *shared, error) {
	const size = unsafe.Sizeof(shared{})
	f, err := memoryFile(make([]byte, size))
	if err != nil {
		return nil, nil, err
	}
	memory, err := unix.MmapPtr(int(f.Fd()), 0, nil, size, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED)
	if err != nil {
		return nil, nil, errors.Join(err, f.Close())
	}
	return f, (*shared)(memory), nil
}

func (s *shared) unmap() error { return unix.MunmapPtr(unsafe.Pointer(s), unsafe.Sizeof(*s)) }

// SetTime sets the server's clock, which is frozen until the next call.
func (s *Server) SetTime(now time.Time) { s.shared.now.Store(now.UnixMicro()) }

// SetSkew puts the wall clock of a PostgreSQL server ahead of the time that was set. As with the timers of a kernel,
// the deadlines of sessions are not affected.
func (s *Server) SetSkew(ahead time.Duration) { s.shared.skew.Store(ahead.Microseconds()) }

// State is what a session is doing.
type State uint32

// The states. A session that is Locked or Sleeping is parked: it continues only after [Session.Resume].
const (
	Gone     State = iota
	Running        // works, or waits for a process of the server
	Reading        // waits for its client
	Locked         // waits for a lock
	Sleeping       // runs a statement that sleeps
	Asking         // waits for [Host.Answer]
)

// IsParked reports whether the session waits for [Session.Resume].
func (s State) IsParked() bool { return s == Locked || s == Sleeping }

// Session is the server's process or thread for one connection. The zero value is a session that is gone.
type Session struct {
	id     uint32
	slot   *slot
	server *Server
}

// Session returns the session with an ID, as the server reports it.
func (s *Server) Session(id uint32) Session {
	for i := range s.shared.sessions {
		if slot := &s.shared.sessions[i]; id != 0 && slot.id.Load() == id {
			return Session{id, slot, s}
		}
	}
	return Session{}
}

// liveSessions returns the sessions that are not gone.
func (s *Server) liveSessions() (all []Session) {
	for i := range s.shared.sessions {
		slot := &s.shared.sessions[i]
		if id := slot.id.Load(); id != 0 {
			all = append(all, Session{id, slot, s})
		}
	}
	return all
}

func (s *Server) releaseSessions() {
	for _, session := range s.liveSessions() {
		session.Resume()
	}
}

// State returns the session's state.
func (s Session) State() State {
	if s.slot == nil || s.slot.id.Load() != s.id {
		return Gone
	}
	return State(s.slot.state.Load())
}

// Waits counts the session's waits. A resumed session that must go on waiting keeps its count.
func (s Session) Waits() uint32 {
	if s.State() == Gone {
		return 0
	}
	return s.slot.waits.Load()
}

// Deadline returns the time of the session's earliest timer, if it has one.
func (s Session) Deadline() (_ time.Time, ok bool) {
	if s.State() == Gone {
		return time.Time{}, false
	}
	micros := s.slot.deadline.Load()
	return time.UnixMicro(micros), micros != 0
}

// IsTerminated reports whether another session has ended this one.
func (s Session) IsTerminated() bool { return s.State() != Gone && s.slot.terminated.Load() != 0 }

// The operations of the system call futex.
const futexWait, futexWake = 0, 1

// Resume lets a parked session continue, if it can.
func (s Session) Resume() {
	if state := s.State(); state.IsParked() || state == Asking {
		s.slot.state.Store(uint32(Running))
		_, _, _ = unix.Syscall(unix.SYS_FUTEX, uintptr(unsafe.Pointer(&s.slot.state)), futexWake, 1)
	}
}

// Expire makes the session handle the timers that are due.
func (s Session) Expire() {
	if s.State() == Gone {
		return
	}
	s.slot.due.Store(1)
	if s.State().IsParked() {
		s.Resume()
	} else if pid := int(s.slot.pid.Load()); pid != 0 {
		signal := s.server.template.product().interrupt
		_, _, _ = unix.Syscall(unix.SYS_TKILL, uintptr(pid), uintptr(signal), 0) // the thread may have exited
	}
}

// Await waits for a moment of real time unless the session is at rest, and reports whether it is. A session is at
// rest if it is gone, or waits and has nothing left to handle.
func (s Session) Await(limit time.Duration) bool {
	state := s.State()
	if !s.isAtRest() {
		timeout := unix.NsecToTimespec(int64(limit))
		_, _, _ = unix.Syscall6(unix.SYS_FUTEX, uintptr(unsafe.Pointer(&s.slot.state)), futexWait, uintptr(state),
			uintptr(unsafe.Pointer(&timeout)), 0, 0)
	}
	return s.isAtRest()
}

func (s Session) isAtRest() bool {
	if s.State() == Gone {
		return true
	}
	// The session is running when it takes the request, so the state must be read afterwards.
	hasRequest := s.slot.due.Load() != 0
	state := s.State()
	return !hasRequest && state != Running && (state != Reading || !s.IsTerminated())
}
