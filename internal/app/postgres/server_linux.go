package postgres

import (
	"bytes"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/holdfast-io/holdfast/internal/system/child"
)

const (
	// driver is the database/sql driver, which package cli/servers registers.
	driver = "pgx"
	// timeout is the real time that a start, a stop or a statement of holdfast's own may take.
	timeout = time.Minute
)

// settings make a server start quickly, write little, and do nothing by itself.
var settings = []string{
	"listen_addresses=", "unix_socket_directories=.", "max_connections=200", "shared_buffers=16MB",
	"dynamic_shared_memory_type=mmap", // in the data directory, and removed with it
	"fsync=off", "full_page_writes=off", "wal_init_zero=off", "checkpoint_timeout=1d", "bgwriter_lru_maxpages=0",
	"autovacuum=off", "max_parallel_workers_per_gather=0", "max_parallel_maintenance_workers=0", "jit=off",
	"max_logical_replication_workers=0", "restart_after_crash=off",
	"log_min_messages=fatal", "log_min_error_statement=panic", // statements may have secrets
}

// Server is a server on a copy of a template. It is not safe for concurrent use, and only [Server.SetTime] and
// [Server.Session] may be called in a simulation.
type Server struct {
	mirror
	dir             string
	library, memory *os.File
	shared          *shared
	seed            uint64

	// postmaster is nil while the server is stopped, and exited is closed when that process has ended.
	postmaster *exec.Cmd
	exited     <-chan struct{}
	// roles are the roles that are known to exist.
	roles map[string]bool
}

// NewServer returns a server that has not started. The seed determines its random numbers. It must be closed.
func (t *Template) NewServer(seed uint64) (_ *Server, err error) {
	s := &Server{mirror: mirror{t, map[string][]fs.DirEntry{}}, seed: seed}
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

// Socket returns the path of the server's only socket. Its directory is private.
func (s *Server) Socket() string { return filepath.Join(s.dir, ".s.PGSQL.5432") }

// IsStarted reports whether [Server.Reset] has succeeded.
func (s *Server) IsStarted() bool { return s.postmaster != nil }

// Reset starts the server with the data of its template, at a time of day. It discards all earlier work.
func (s *Server) Reset(ctx context.Context, now time.Time) error {
	s.kill()
	if err := s.restore(s.template.Data, s.dir); err != nil {
		return fmt.Errorf("reset PostgreSQL's data: %w", err)
	}
	*s.shared = shared{seed: s.seed}
	s.SetTime(now)
	s.roles = map[string]bool{superuser: true}
	if err := s.start(ctx); err != nil {
		s.kill()
		return fmt.Errorf("start PostgreSQL: %w", err)
	}
	return nil
}

func (s *Server) start(ctx context.Context) error {
	args := []string{"-D", s.dir}
	for _, setting := range settings {
		args = append(args, "-c", setting)
	}
	if s.template.Release >= 18 {
		args = append(args, "-c", "io_method=sync")
	}
	log, err := os.Create(s.logFile())
	if err != nil {
		return err
	}
	defer log.Close()
	cmd := s.template.command(s.library, "postgres", args...)
	cmd.Env, cmd.ExtraFiles = append(cmd.Env, "HOLDFAST_POSTGRES=1"), append(cmd.ExtraFiles, s.memory)
	// Under a user ID without an account, dblink would otherwise fail before its connection is refused and recorded.
	cmd.Env = append(cmd.Env, "PGUSER="+superuser)
	cmd.Stderr = log
	// On SIGQUIT the postmaster ends its children and frees its shared memory, which SIGKILL would leave behind.
	if s.exited, err = child.Start(cmd, syscall.SIGQUIT); err != nil {
		return s.template.explainStart(err)
	}
	s.postmaster = cmd
	return s.awaitReady(ctx)
}

func (s *Server) logFile() string { return s.dir + ".log" }

// awaitReady reads the status in the postmaster's file, as pg_ctl does. A connection would use up a session's ID.
func (s *Server) awaitReady(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	for {
		status, _ := os.ReadFile(filepath.Join(s.dir, "postmaster.pid")) // it may not exist yet
		isReady := bytes.Contains(status, []byte("\nready"))
		switch {
		case isReady && s.shared.loaded.Load() == 0:
			return fmt.Errorf("%s does not load the library that gives it the virtual clock; "+
				"install a dynamically linked build", s.postmaster.Path)
		case isReady:
			return nil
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
	if s.postmaster == nil {
		return nil
	}
	select {
	case <-s.exited:
	default:
		return nil
	}
	log, _ := os.ReadFile(s.logFile()) // the state is enough
	lines := strings.Split(strings.TrimSpace(string(log)), "\n")
	last := strings.Join(lines[max(len(lines)-3, 0):], "; ")
	return fmt.Errorf("the PostgreSQL server has ended (%v): %s", s.postmaster.ProcessState, last)
}

// kill ends the server without writing its buffers.
func (s *Server) kill() {
	if s.postmaster != nil {
		_ = s.postmaster.Process.Signal(syscall.SIGQUIT) // it may have exited
		<-s.exited                                       // it kills its children after five seconds at the latest
		s.postmaster = nil
	}
}

// Exec runs statements as the superuser.
func (s *Server) Exec(ctx context.Context, statements string) error {
	return s.asSuperuser(ctx, func(ctx context.Context, db *sql.DB) error {
		_, err := db.ExecContext(ctx, statements)
		return err
	})
}

func (s *Server) asSuperuser(ctx context.Context, use func(context.Context, *sql.DB) error) error {
	// The options override what the user's environment and a migration may have set.
	options := url.Values{
		"host": {s.dir}, "port": {"5432"}, "sslmode": {"disable"}, "target_session_attrs": {"any"},
		"options": {"-c default_transaction_read_only=off"},
	}
	query := strings.ReplaceAll(options.Encode(), "+", "%20")
	db, err := sql.Open(driver, "postgres://"+superuser+"@/"+superuser+"?"+query)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	return errors.Join(use(ctx, db), db.Close())
}

// AddRole lets a user log in. A role that does not exist becomes a superuser, and any other keeps its privileges.
func (s *Server) AddRole(ctx context.Context, name string) error {
	if s.roles[name] {
		return nil
	}
	s.roles[name] = true
	err := s.Exec(ctx, `CREATE ROLE "`+strings.ReplaceAll(name, `"`, `""`)+`" LOGIN SUPERUSER`)
	const duplicateObject = "42710"
	var refusal interface{ SQLState() string }
	if errors.As(err, &refusal) && refusal.SQLState() == duplicateObject {
		return nil
	}
	return err
}

// Save shuts the server down, and returns a template with its data. The server can then only be closed.
func (s *Server) Save(ctx context.Context) (*Template, error) {
	_ = s.postmaster.Process.Signal(syscall.SIGINT) // its state shows a failure
	for timer := time.After(timeout); s.Err() == nil; {
		s.releaseSessions() // a parked session would not notice the shutdown
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-timer:
			return nil, errors.New("the PostgreSQL server does not shut down")
		case <-time.After(2 * time.Millisecond):
		}
	}
	if !s.postmaster.ProcessState.Success() {
		return nil, s.Err()
	}
	saved := *s.template
	saved.Data = s.dir + ".saved"
	return &saved, os.Rename(s.dir, saved.Data)
}

// Close ends the server, and removes its data.
func (s *Server) Close() error {
	s.kill()
	return errors.Join(os.RemoveAll(s.dir), s.shared.unmap(), s.memory.Close(), s.library.Close())
}
