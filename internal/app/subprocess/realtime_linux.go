package subprocess

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/holdfast-io/holdfast/internal/app/runner"
	"github.com/holdfast-io/holdfast/internal/system/child"
)

const (
	// pollMillis is how long to wait for a command in real time, and maxPolls how often.
	pollMillis, maxPolls = 5, 24_000
	// exchange is the virtual time that a server gets for each request.
	exchange = 5 * time.Millisecond
)

// runInRealTime runs the command as an ordinary process, whose REDIS_URL is a port that leads
// to the simulated Redis, and whose DATABASE_URL is a socket that leads to holdfast's own database. Virtual time
// advances only while those answer. bypassed is true if a program that would lack the preload library has tried to
// connect to anything.
func (m *Command) runInRealTime(c *runner.Client) (status int, bypassed bool, err error) {
	listener, address, err := listenOnLoopback()
	if err != nil {
		return 0, false, err
	}
	defer unix.Close(listener)
	relays, socketDir := []relay{{listener, runner.RedisAddress}}, ""
	if c.Database != "" {
		socketDir = m.hooks.dir // unlike a port, a socket in the scratch directory lets no other user in
		database, err := listenAt(c.DatabaseSocket(socketDir))
		if err != nil {
			return 0, false, err
		}
		defer unix.Close(database)
		relays = append(relays, relay{database, c.DatabaseAddress()})
	}
	output, err := os.Create(filepath.Join(m.hooks.dir, "output"))
	if err != nil {
		return 0, false, err
	}
	defer output.Close()
	thread := m.guard.thread
	thread.Lock()
	defer thread.Unlock()
	pid, err := thread.forkExec(m.args, &syscall.ProcAttr{
		Env: m.realTimeEnvironment(c, address, socketDir),
		// A descriptor that is not open stands for an empty input.
		Files: []uintptr{^uintptr(0), output.Fd(), output.Fd()},
		Sys:   &syscall.SysProcAttr{Setpgid: true},
	})
	if err != nil {
		return 0, false, err
	}
	defer child.Tie(pid)()
	status, err = forward(c, pid, relays, int(thread.listener), func() error {
		bypasses, err := m.answerConnect(c, address, socketDir)
		bypassed = bypassed || bypasses
		return err
	})
	text, failed := os.ReadFile(output.Name())
	for line := range strings.Lines(string(text)) {
		c.Print(strings.TrimSuffix(line, "\n"))
	}
	return status, bypassed, errors.Join(err, failed)
}

func (m *Command) realTimeEnvironment(c *runner.Client, redis netip.AddrPort, socketDir string) []string {
	env := []string{fmt.Sprint(redisVariable, "=redis://", redis), "HOLDFAST_DIR=" + c.Dir, "HOLDFAST_WORKER=0"}
	env = append(env, c.Environment()...) // these lead nowhere in real time, but the user's own might
	env = append(env, m.env...)
	env = append(env, c.DatabaseEnvironment(socketDir)...)
	for _, entry := range os.Environ() {
		name, _, _ := strings.Cut(entry, "=")
		isReplaced := slices.ContainsFunc(env, func(ours string) bool { return strings.HasPrefix(ours, name+"=") })
		if !isReplaced && !slices.Contains(m.hidden, name) {
			env = append(env, entry)
		}
	}
	return env
}

func listenOnLoopback() (fd int, address netip.AddrPort, err error) {
	loopback := [4]byte{127, 0, 0, 1}
	if fd, err = unix.Socket(unix.AF_INET, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0); err != nil {
		return -1, address, err
	}
	err = errors.Join(unix.Bind(fd, &unix.SockaddrInet4{Addr: loopback}), unix.Listen(fd, unix.SOMAXCONN))
	bound, failed := unix.Getsockname(fd)
	if err = errors.Join(err, failed); err != nil {
		return -1, address, errors.Join(err, unix.Close(fd))
	}
	return fd, netip.AddrPortFrom(netip.AddrFrom4(loopback), uint16(bound.(*unix.SockaddrInet4).Port)), nil
}

func listenAt(path string) (int, error) {
	fd, err := unix.Socket(unix.AF_UNIX, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return -1, err
	}
	_ = os.Remove(path) // there may be none
	if err := errors.Join(unix.Bind(fd, &unix.SockaddrUnix{Name: path}), unix.Listen(fd, unix.SOMAXCONN)); err != nil {
		_ = unix.Close(fd) // it has no data
		return -1, fmt.Errorf("listen at %s; set TMPDIR to a shorter path: %w", path, err)
	}
	return fd, nil
}

// relay is a listener whose connections lead to an address in the simulation.
type relay struct {
	listener int
	address  string
}

// forward connects what arrives at the relays until the process exits. It calls answer whenever notifications is
// readable.
func forward(c *runner.Client, pid int, relays []relay, notifications int, answer func() error) (int, error) {
	fds := []unix.PollFd{{Fd: int32(notifications), Events: unix.POLLIN}}
	for _, r := range relays {
		fds = append(fds, unix.PollFd{Fd: int32(r.listener), Events: unix.POLLIN})
	}
	firstConn := len(fds)
	conns, buffer := make([]net.Conn, firstConn), make([]byte, 64<<10)
	var copying sync.WaitGroup
	defer func() {
		_ = unix.Kill(-pid, unix.SIGKILL) // it may have left none
		for _, conn := range conns[firstConn:] {
			_ = conn.Close() // it is simulated
		}
		copying.Wait()
	}()
	for range maxPolls {
		var state unix.WaitStatus
		if ready, _ := unix.Poll(fds, pollMillis); ready <= 0 { // if interrupted, try again
			if done, _ := unix.Wait4(pid, &state, unix.WNOHANG, nil); done == pid {
				return shellStatus(state), nil
			}
			if err := c.Context.Err(); err != nil {
				return 0, err
			}
			continue
		}
		if fds[0].Revents&unix.POLLIN != 0 {
			if err := answer(); err != nil {
				return 0, err
			}
		}
		for i := firstConn; i < len(fds); i++ {
			if fds[i].Revents == 0 {
				continue
			}
			if n, _, err := unix.Recvfrom(int(fds[i].Fd), buffer, unix.MSG_DONTWAIT); n > 0 {
				_, _ = conns[i].Write(buffer[:n]) // its reader sees any error
			} else if !errors.Is(err, unix.EINTR) {
				fds[i].Fd = -1
				_ = conns[i].Close() // a database then ends the session, and releases its locks
			}
		}
		for i, r := range relays {
			if fds[1+i].Revents == 0 {
				continue
			}
			fd, _, err := unix.Accept4(r.listener, unix.SOCK_CLOEXEC)
			if err != nil {
				return 0, err
			}
			// Waiting for a context from outside would stop virtual time.
			conn, err := c.Dial(context.Background(), r.address)
			if err != nil {
				return 0, errors.Join(err, unix.Close(fd))
			}
			fds, conns = append(fds, unix.PollFd{Fd: int32(fd), Events: unix.POLLIN}), append(conns, conn)
			copying.Go(func() { copyReplies(fd, conn) })
		}
		time.Sleep(exchange)
	}
	return 0, fmt.Errorf("it has not ended after 2 minutes or %d requests", maxPolls)
}

// shellStatus returns the exit status as a shell reports it.
func shellStatus(state unix.WaitStatus) int {
	if state.Signaled() {
		return 128 + int(state.Signal())
	}
	return state.ExitStatus()
}

// copyReplies writes what a server sends to a descriptor, which it closes at the end.
func copyReplies(fd int, from net.Conn) {
	defer unix.Close(fd)
	for buffer := make([]byte, 64<<10); ; {
		n, err := from.Read(buffer)
		for rest := buffer[:n]; len(rest) > 0; {
			sent, failed := unix.SendmsgN(fd, rest, nil, nil, unix.MSG_NOSIGNAL)
			if failed != nil && !errors.Is(failed, unix.EINTR) {
				return
			}
			rest = rest[max(sent, 0):]
		}
		if err != nil {
			return
		}
	}
}
