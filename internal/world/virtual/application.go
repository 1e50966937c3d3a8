package virtual

import (
	"fmt"
	"net"
	"os/exec"
	"time"
)

// Application makes a [Program] an ordinary application rather than an adapter: the processes
// that it starts run in virtual time too, its standard input is empty, and it may exit.
type Application struct {
	// StopAt, if not 0, stops the program where it can become an original: at [FirstSharing], or
	// at an earlier point, such as the one that a [TooLateError] names. See [Process.Original].
	StopAt int
	// Service is true for a server, whose startup lasts until [Process.EndStartup]. For it, [FirstSharing] is
	// there, or where it first uses a data file or shared memory.
	Service bool
	// Checkpoints, if not nil, lets the run add checkpoints to [Program.From], and use those of earlier runs.
	Checkpoints *Checkpoints
	// Stopped, if not nil, is called when the program has stopped at StopAt.
	Stopped func()
	// Listening, if not nil, is called when the program begins to listen on a TCP port.
	Listening func(port int)
	// ErrorLine receives each line of its standard error.
	ErrorLine func(string)
	// File is called before the program accesses a data file.
	File func(access Access, path, location string)
	// IsLog, if not nil, is called before each use of a data file outside HOLDFAST_DIR whose name is in HOLDFAST_FILES.
	// If it returns true, the program may be copied after that use, even with the file open for appending. File is
	// called all the same, also in a replay, but a replay does not append again. So the result may be true only for
	// [ToAppend] and [ToStat], and copies are valid only while it stays true.
	IsLog func(way Way, path string) bool
	// Examined, if not nil, is called when a process first looks at a data file without a call of File.
	Examined func()
	// Seeks, if not nil, is called when a process asks whether the process with an ID exists. A copy has the ID of its
	// original, which outlives it. If the answer may therefore be wrong, Seeks returns true, and no checkpoint follows.
	Seeks func(id int) bool
	// Waited, if not nil, is called after a thread has first polled the clock for a millisecond or more. The ID stands
	// for the thread and the time. KnowsWait, if not nil, is called when a copy may be beginning such a wait. If it
	// returns true, the thread skips most of its free looks, and no checkpoint follows.
	Waited    func(id int64, length time.Duration)
	KnowsWait func(id int64) bool
	// Unfinished, if not nil, receives what follows the last newline of its standard output and error.
	Unfinished func(out, errs []byte)
	// Created, if not nil, is called with each file or directory that the program has created in /dev/shm.
	Created func(path string)
	// Refused is called when the program tries to connect to the Unix socket of another program.
	Refused func(path string)
	// AcceptTLS, if not nil, is called when the program begins a TLS handshake on a connection that it has dialed.
	// It returns nil if the connection has no TLS at that point.
	AcceptTLS func(conn net.Conn, isFirstWrite bool) TLSSession
	// PlainPrefix, if not nil, returns how many bytes at the start of a write may precede such a handshake.
	PlainPrefix func(written []byte) int
	// GoRun builds the package of a command "go run" that a process is about to execute. It returns
	// the Args and the Dir of the program to execute instead. No virtual time passes meanwhile.
	GoRun func(*exec.Cmd) (*exec.Cmd, error)
	// CPULimit, if not 0, is the CPU time that each process may use. It replaces the limits that detect a busy loop.
	CPULimit time.Duration
}

// Checkpoints connects a run to the checkpoints that follow an [Original]. Each function may be nil. If the run gets
// other input than the checkpoint that it heads for, it ends with a [TooLateError], and must be repeated.
type Checkpoints struct {
	// Run is a comparable value that only a run and its repetitions have. It must not be nil.
	Run any
	// Disturbed reports whether the run has left the course that other runs share, as after a fault.
	Disturbed func() bool
	// DelaysRequests is true if the run delays the program's requests. It then uses only the checkpoints that are
	// reached without a reply, and adds none.
	DelaysRequests bool
	// Save returns the state of the program's own files, and Restore puts it back. Restore gets nil for a new start.
	Save    func() (any, error)
	Restore func(saved any) error
	// SkipsFile reports whether a checkpoint of a service may follow the use of a data file that stays unchanged.
	SkipsFile func(path string) bool
	// Copied is called if the run uses a checkpoint.
	Copied func()
	// Repeats receives the reason why runs repeat a part of the startup.
	Repeats func(reason string)
}

// withDefaults returns a copy in which no function is nil. The receiver may be nil.
func (c *Checkpoints) withDefaults() (filled Checkpoints) {
	if c != nil {
		filled = *c
	}
	if filled.Disturbed == nil {
		filled.Disturbed = func() bool { return false }
	}
	if filled.Save == nil {
		filled.Save = func() (any, error) { return nil, nil }
	}
	if filled.Restore == nil {
		filled.Restore = func(any) error { return nil }
	}
	if filled.SkipsFile == nil {
		filled.SkipsFile = func(string) bool { return false }
	}
	if filled.Copied == nil {
		filled.Copied = func() {}
	}
	if filled.Repeats == nil {
		filled.Repeats = func(string) {}
	}
	return filled
}

// FirstSharing is where a program first uses a connection, a data file or shared memory.
const FirstSharing = -1

// TooLateError means that a copy has to be made at an earlier Point: a program that is no service had
// processes at [FirstSharing] that cannot be copied, or a run got other replies than its original.
type TooLateError struct{ Point int }

func (*TooLateError) Error() string { return "the program must be copied at an earlier point" }

// Access is a way of using a data file.
type Access int

// The accesses.
const (
	ReadFile  Access = useRead   // opens it for reading
	WriteFile Access = useWrite  // opens it for writing, or replaces it
	OpenFile  Access = useOpen   // opens it for both
	Begin     Access = useBegin  // SQLite begins to read
	Modify    Access = useModify // SQLite begins to write
	Commit    Access = useCommit // SQLite commits

	ListDirectory Access = useList   // lists the directory that has it
	RemoveFile    Access = useRemove // removes it
	RenameFile    Access = useRename // renames it; the new name may then get a [WriteFile]
)

// Way is as much of a use of a file as distinguishes a log from data.
type Way int

// The ways.
const (
	ToAppend Way = wayToAppend // opens it so that it can only be appended to
	ToStat   Way = wayToStat   // asks whether it exists, or for its size and times
	AsData   Way = wayAsData   // does anything else, which includes locking it
)

// TLSSession is the server's side of TLS on a program's connection, which then carries plain text. A handshake takes
// no virtual time.
type TLSSession interface {
	// Decrypt takes the program's bytes. It returns their plain text, and the session's own reply to them.
	Decrypt(b []byte) (plain, reply []byte, err error)
	// Encrypt returns the bytes that carry a plain text to the program.
	Encrypt(plain []byte) []byte
	Close()
}

// Locatable is a connection that receives the source location of each write, where the
// program's runtime reports it. A write that combines several of the program's has a line for each.
type Locatable interface{ SetLocation(string) }

// Resumable is a connection whose replies differ between runs in ways that need not keep a program from being copied.
type Resumable interface {
	// Login returns what Resume needs in a later run.
	Login() any
	// Resume makes a new connection repeat the random parts of an earlier connection's login.
	Resume(login any)
	// Comparable returns a reply without the other differences.
	Comparable(reply []byte) []byte
}

// ExitError is what [Program.Ended] receives when all processes of an application have exited.
type ExitError struct {
	// Status is the exit status of the first process, as a shell reports it.
	Status int
	// Bypassed is true if one of the processes did not load the preload library, as one without
	// LD_PRELOAD does not. It had the real clock and no network.
	Bypassed bool
}

func (e *ExitError) Error() string { return fmt.Sprintf("exit status %d", e.Status) }
