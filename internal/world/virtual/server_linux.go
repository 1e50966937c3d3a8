package virtual

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync"
	"syscall"
	"time"
)

// Server is a server process in virtual time. Unlike a [Process] it has no goroutine: it runs only
// during a call of [Server.Turn], and its connections are records in that call, as described in
// library/server/server.h. It belongs to no bubble, and is not safe for concurrent use.
type Server struct {
	// Waiting, if not nil, is called regularly while the server computes. An error ends the wait.
	Waiting func() error

	child child
	buf   []byte
}

var serverLibrary = sync.OnceValues(func() (preloadFiles, error) { return findBuild(serverBuild) })

// PrepareServers builds the library that servers need, or explains why it cannot.
func PrepareServers() error {
	_, err := serverLibrary()
	return err
}

// DatabaseLibrary builds the preload library of a database server that holdfast test starts, and returns its path.
// The server is "postgres", or "mysql" for MySQL and MariaDB.
func DatabaseLibrary(server string) (string, error) {
	b := postgresBuild
	if server == "mysql" {
		b = mysqlBuild
	}
	files, err := findBuild(b)
	return files.library, err
}

// PostgresLibrary is [DatabaseLibrary] for PostgreSQL.
func PostgresLibrary() (string, error) { return DatabaseLibrary("postgres") }

// serverTimeout is how long a server may take for one turn.
const serverTimeout = 20 * time.Second

// StartServer starts a server in a directory. It waits for its first turn.
func StartServer(args []string, dir string) (*Server, error) {
	files, err := serverLibrary()
	if err != nil {
		return nil, err
	}
	// jemalloc counts the cores before the library is loaded, and INFO shows the result.
	env := []string{"HOLDFAST_SIMULATOR=3", "LD_PRELOAD=" + files.library, "TZ=UTC0", "MALLOC_CONF=narenas:1", "JE_MALLOC_CONF=narenas:1"}
	if path := os.Getenv("LD_LIBRARY_PATH"); path != "" {
		env = append(env, "LD_LIBRARY_PATH="+path)
	}
	env = append(env, "GOMAXPROCS=1") // otherwise Go reads the machine's cgroups
	path, args := withHost(args[0], args)
	c, err := startChild(func(far [socketCount]int) (int, error) {
		return forkExec(path, args, dir, env, inheritedFiles(far))
	})
	if err != nil {
		return nil, err
	}
	return newServer(c)
}

// newServer waits for the first question of a new process.
func newServer(c child) (*Server, error) {
	s := &Server{child: c, buf: make([]byte, 16<<10)}
	if _, _, err := s.receive(); err != nil {
		s.Close()
		return nil, err
	}
	return s, nil
}

// Turn delivers records and runs the server until it waits. now is its monotonic clock, ahead the
// offset of its wall clock, and seed, unless 0, reseeds its randomness. Turn returns when the
// server next has to run, and its records, which are valid until the next call.
func (s *Server) Turn(now, ahead, seed int64, records []byte) (deadline int64, output []byte, err error) {
	if err := s.send(answer{now: now, ahead: ahead, seed: seed}, records); err != nil {
		return 0, nil, err
	}
	return s.receive()
}

// maxRecords is a little less than the buffers in library/server hold.
const maxRecords = 60 << 20

func (s *Server) send(a answer, records []byte) error {
	if len(records) > maxRecords {
		return fmt.Errorf("it was sent more than %d MiB at once, which is the limit of a server in virtual time", maxRecords>>20)
	}
	b := append(binary.NativeEndian.AppendUint64(append(s.buf[:0], a.bytes()...), uint64(len(records))), records...)
	for len(b) > 0 {
		n, err := sendNow(s.child.control, b)
		if errors.Is(err, syscall.EAGAIN) { // the server is still reading a long message
			n, err = syscall.SendmsgN(s.child.control, b, nil, nil, syscall.MSG_NOSIGNAL)
		}
		if err != nil && !errors.Is(err, syscall.EINTR) {
			return s.exitError()
		}
		b = b[n:]
	}
	return nil
}

// receive reads a question and the records that follow it.
func (s *Server) receive() (a int64, records []byte, err error) {
	var q question
	for have, want, waited := 0, questionSize, time.Duration(0); have < want; {
		n, _, err := receiveSoon(s.child.control, s.buf[have:], nil)
		switch {
		case errors.Is(err, syscall.EINTR):
		case errors.Is(err, syscall.EAGAIN):
			if waited += checkInterval; waited >= serverTimeout {
				return 0, nil, fmt.Errorf("it did not respond for %v", serverTimeout)
			}
			if s.Waiting != nil {
				if err := s.Waiting(); err != nil {
					return 0, nil, err
				}
			}
		case err != nil || n == 0:
			return 0, nil, s.exitError()
		default:
			if have += n; have >= questionSize {
				copy(q.bytes(), s.buf)
				want = questionSize + int(q.b)
				s.buf = append(s.buf, make([]byte, max(want-len(s.buf), 0))...)
			}
		}
	}
	if q.what == questionUnsupported {
		return 0, nil, errors.New(features[q.a])
	}
	return q.a, s.buf[questionSize : questionSize+int(q.b)], nil
}

// exitError describes how the server exited, with the end of its output.
func (s *Server) exitError() error {
	_ = syscall.Kill(s.child.pid, syscall.SIGKILL) // it may only have closed its connection
	how := describeExit(s.child.pid)
	stdout, _ := drain(s.child.out)
	stderr, _ := drain(s.child.errs)
	if text := strings.Join(strings.Fields(string(stdout)+" "+string(stderr)), " "); text != "" {
		how += ": " + text[max(len(text)-400, 0):]
	}
	return errors.New(how)
}

// Freeze makes the server a template for [Server.Copy]. It takes no more turns.
func (s *Server) Freeze() error {
	if err := s.send(answer{order: orderKeep}, nil); err != nil {
		return err
	}
	obstacle, _, err := s.receive()
	if err == nil && obstacle != 0 {
		err = fmt.Errorf("it cannot be copied: %s", obstacles[obstacle])
	}
	return err
}

// Copy returns a copy of a frozen server that works in dir, which has a copy of its files.
func (s *Server) Copy(dir string) (*Server, error) {
	directory, err := syscall.Open(dir, syscall.O_RDONLY|syscall.O_CLOEXEC, 0)
	if err != nil {
		return nil, err
	}
	defer syscall.Close(directory)
	c, err := startChild(func(far [socketCount]int) (int, error) {
		far[1] = directory
		return (&Original{child: s.child}).fork(far)
	})
	if err != nil {
		return nil, err
	}
	return newServer(c)
}

// Kill starts to end the server and its children, without waiting.
func (s *Server) Kill() { _ = syscall.Kill(s.child.pid, syscall.SIGKILL) }

// Close ends the server and its children, and waits for that.
func (s *Server) Close() { s.child.reap() }
