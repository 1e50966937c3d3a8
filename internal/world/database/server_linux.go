package database

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/holdfast-io/holdfast/internal/system/child"
	"github.com/holdfast-io/holdfast/internal/world/framing"
)

// timeout is the real time that a start, a stop or a statement of holdfast's own may take.
const timeout = time.Minute

// product is what all servers of one kind have in common.
type product struct {
	// driver is the database/sql driver, which package cli/servers registers.
	driver string
	// socket is the name of a server's socket in its directory.
	socket string
	// quit ends a server at once, and interrupt ends a session's wait for its client.
	quit, interrupt syscall.Signal
	refusesRoot     bool
	// initialize creates the data of a new template, and returns remarks about what a test then lacks.
	initialize func(*Template, context.Context) (remarks []string, err error)
	newEngine  func(*Server) engine
}

func (t *Template) product() product {
	if t.Kind == MySQL {
		return mysqlProduct()
	}
	return postgresProduct()
}

// engine does for one [Server] what depends on its product.
type engine interface {
	// reset makes the server run with the data of its template. It may call [Server.restart].
	reset(ctx context.Context) error
	// prepare readies the server for a request of a connection.
	prepare(ctx context.Context, connection framing.Status, request []byte) error
	// finish makes the data ready for runs, and asks the server to shut down. It returns remarks about what a test
	// then lacks.
	finish(ctx context.Context) (remarks []string, err error)
	// disconnect closes holdfast's own connections.
	disconnect()
}

// Server is a server on a copy of a template. It is not safe for concurrent use. A method that gets a context must not
// be called in a simulation.
type Server struct {
	mirror
	engine          engine
	dir             string
	library, memory *os.File
	shared          *shared
	seed            uint64

	// process is nil while the server is stopped, and exited is closed when that process has ended.
	process *exec.Cmd
	exited  <-chan struct{}
}

// NewServer returns a server that has not started. The seed determines its random numbers. It must be closed.
func (t *Template) NewServer(seed uint64) (_ *Server, err error) {
	s := &Server{mirror: mirror{t, map[string][]fs.DirEntry{}}, seed: seed}
	s.engine = t.product().newEngine(s)
	if s.dir, err = os.MkdirTemp(t.Root, ""); err != nil {
		return nil, err
	}
	if s.library, err = t.openLibrary(); err != nil {
		return nil, err
	}
	if s.memory, s.shared, err = mapShared(); err != nil {
		return nil, errors.Join(err, s.library.Close())
	}
	return s, t.chown(s.dir)
}

// openLibrary returns a copy of the library in memory, which any user can load whatever the mount options are.
func (t *Template) openLibrary() (*os.File, error) {
	content, err := os.ReadFile(t.Library)
	if err != nil {
		return nil, err
	}
	return memoryFile(content)
}

func memoryFile(content []byte) (*os.File, error) {
	fd, err := unix.MemfdCreate("holdfast", unix.MFD_CLOEXEC)
	if err != nil {
		return nil, err
	}
	f := os.NewFile(uintptr(fd), "memory")
	if _, err := f.Write(content); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return f, nil
}

// SetSeed changes the seed of the server's random numbers, from the next reset on.
func (s *Server) SetSeed(seed uint64) { s.seed = seed }

// Title returns the name of the server in messages.
func (s *Server) Title() string { return s.template.Title() }

// Socket returns the path of the server's only socket. Its directory is private.
func (s *Server) Socket() string { return filepath.Join(s.dir, s.template.product().socket) }

// IsStarted reports whether [Server.Reset] has succeeded.
func (s *Server) IsStarted() bool { return s.process != nil }

// Reset makes the server run with the data of its template, at a time of day. It discards all earlier work.
func (s *Server) Reset(ctx context.Context, now time.Time) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	s.SetTime(now)
	if err := s.engine.reset(ctx); err != nil {
		s.Stop()
		return fmt.Errorf("start %s: %w", s.Title(), err)
	}
	return nil
}

// restart starts a new process on restored files, and calls isReady until that reports true or fails.
func (s *Server) restart(ctx context.Context, args, env []string, isReady func() (bool, error)) error {
	s.Stop()
	if err := s.restore(s.template.Data, s.dir); err != nil {
		return fmt.Errorf("restore its data: %w", err)
	}
	now := s.shared.now.Load()
	*s.shared = shared{seed: s.seed}
	s.shared.now.Store(now)
	return s.start(ctx, args, env, isReady)
}

// start starts a new process on the files as they are.
func (s *Server) start(ctx context.Context, args, env []string, isReady func() (bool, error)) error {
	log, err := os.Create(s.logFile())
	if err != nil {
		return err
	}
	defer log.Close()
	cmd := s.template.command(s.library, s.template.Program, args...)
	cmd.Env = append(append(cmd.Env, "HOLDFAST_DATABASE=1"), env...)
	cmd.ExtraFiles, cmd.Stderr = append(cmd.ExtraFiles, s.memory), log
	if s.exited, err = child.Start(cmd, s.template.product().quit); err != nil {
		return s.template.explainStart(err)
	}
	s.process = cmd
	if err := s.await(ctx, isReady); err != nil {
		return err
	}
	if s.shared.loaded.Load() == 0 {
		return fmt.Errorf("%s does not work with the library that gives it the virtual clock; "+
			"install a dynamically linked build", cmd.Path)
	}
	return nil
}

func (s *Server) logFile() string { return s.dir + ".log" }

// await calls isDone until that reports true or fails, or until the server has ended.
func (s *Server) await(ctx context.Context, isDone func() (bool, error)) error {
	for {
		if done, err := isDone(); done || err != nil {
			return err
		}
		select {
		case <-s.exited:
			return s.Err()
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(2 * time.Millisecond):
		}
	}
}

// Err returns why the server has ended by itself, or nil.
func (s *Server) Err() error {
	if s.process == nil {
		return nil
	}
	select {
	case <-s.exited:
	default:
		return nil
	}
	log, _ := os.ReadFile(s.logFile()) // the state is enough
	return fmt.Errorf("the %s server has ended (%v): %s", s.Title(), s.process.ProcessState, lastErrors(string(log)))
}

// lastErrors returns the end of a server's output. MySQL marks its errors, and prints further lines after them.
func lastErrors(output string) string {
	lines := strings.Split(strings.TrimSpace(output), "\n")
	var marked []string
	for _, line := range lines {
		if _, message, isError := strings.Cut(line, "[ERROR] "); isError {
			marked = append(marked, message)
		}
	}
	if len(marked) > 0 {
		lines = marked
	}
	return strings.Join(lines[max(len(lines)-3, 0):], "; ")
}

// Stop ends the server without writing its buffers.
func (s *Server) Stop() {
	s.engine.disconnect()
	if s.process != nil {
		_ = s.process.Process.Signal(s.template.product().quit) // it may have exited
		<-s.exited                                              // PostgreSQL kills its children within five seconds
		s.process = nil
	}
}

// Prepare readies the server for a request of a connection.
func (s *Server) Prepare(ctx context.Context, connection framing.Status, request []byte) error {
	return s.engine.prepare(ctx, connection, request)
}

// Host is what the connections of some servers need besides [Server.Prepare].
type Host interface {
	framing.Host
	// Answer lets a session continue that is [Asking].
	Answer(ctx context.Context, session Session)
	// Obstacle returns why the run since the reset cannot be judged, or nil.
	Obstacle() error
}

// Host returns nil if the server's connections need none.
func (s *Server) Host() Host {
	host, _ := s.engine.(Host)
	return host
}

// Obstacle returns why the run since the reset cannot be judged, or nil. The error is [errors.ErrUnsupported].
func (s *Server) Obstacle() error {
	if address := unix.ByteSliceToString(s.shared.refused[:]); address != "" { // that server may have the run's data
		return obstacle(fmt.Sprintf("a statement makes holdfast's %s connect to %s, which was refused. For the test, "+
			"replace the foreign table, dblink call or subscription with a local table", s.Title(), address))
	}
	if host := s.Host(); host != nil {
		return host.Obstacle()
	}
	return nil
}

// obstacle leaves a run without a verdict.
type obstacle string

func (o obstacle) Error() string { return string(o) }
func (obstacle) Unwrap() error   { return errors.ErrUnsupported }

// Save makes the data report its changed rows, shuts the server down, and returns a template with that data. The
// remarks are about what a test then lacks. The server can afterwards only be closed.
func (s *Server) Save(ctx context.Context) (_ *Template, remarks []string, err error) {
	if remarks, err = s.engine.finish(ctx); err != nil {
		return nil, nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	err = s.await(ctx, func() (bool, error) {
		s.releaseSessions() // a parked session would not notice the shutdown
		return false, nil
	})
	if s.Err() == nil || !s.process.ProcessState.Success() {
		return nil, nil, fmt.Errorf("shut %s down: %w", s.Title(), err)
	}
	saved := *s.template
	saved.Data, saved.isNew = s.dir+".saved", false
	return &saved, remarks, os.Rename(s.dir, saved.Data)
}

// Close ends the server, and removes its data.
func (s *Server) Close() error {
	s.Stop()
	return errors.Join(os.RemoveAll(s.dir), s.shared.unmap(), s.memory.Close(), s.library.Close())
}
