package programs

import (
	"bufio"
	"context"
	"encoding/binary"
	"fmt"
	"net"
	"os/exec"
	"path/filepath"
	"syscall"

	"github.com/holdfast-io/holdfast/internal/system/pginstall"
)

// Postgres is one PostgreSQL server.
type Postgres struct {
	// Dir contains the data directory, which initdb creates if it does not exist.
	Dir string
	// Listen is the address, host:port.
	Listen string
	// Password of [PostgresUser]; without one every connection is trusted.
	Password string
}

// PostgresUser is the superuser of the servers described here, which listen on a
// loopback address only.
const PostgresUser = "postgres"

// FindPostgres returns the directory of postgres and initdb: that of the search path, or else that of the
// newest version that a system package has installed, as under /usr/lib/postgresql.
func FindPostgres() (string, error) {
	dirs := pginstall.Dirs()
	if len(dirs) == 0 {
		return "", fmt.Errorf("postgres: %w (%w)", ErrMissing, exec.ErrNotFound)
	}
	return dirs[0], nil
}

// PostgresRelease returns the major version of the server that [FindPostgres] finds.
func PostgresRelease() (int, error) {
	dir, err := FindPostgres()
	if err != nil {
		return 0, err
	}
	return pginstall.Release(dir)
}

// Command returns the command that starts the server. Its Before is initdb, which the caller skips if
// the data directory ([Postgres.Data]) exists. It fails with [ErrMissing] if PostgreSQL is not
// installed.
func (p Postgres) Command() (Command, error) {
	bin, err := FindPostgres()
	if err != nil {
		return Command{}, err
	}
	host, port, err := net.SplitHostPort(p.Listen)
	if err != nil {
		return Command{}, fmt.Errorf("postgres: address: %w", err)
	}
	auth := "trust"
	var files []File
	if p.Password != "" {
		auth = "scram-sha-256"
		files = append(files, File{Path: filepath.Join(p.Dir, "password"), Text: p.Password + "\n", Mode: 0o600})
	}
	initdb := &Command{
		Path: filepath.Join(bin, "initdb"),
		Args: []string{"-D", p.Data(), "-U", PostgresUser, "-A", auth, "-E", "UTF8", "--locale=C", "--no-sync", "--no-instructions"},
		User: PostgresUser,
	}
	for _, f := range files {
		initdb.Args = append(initdb.Args, "--pwfile="+f.Path)
	}
	return Command{
		Path: filepath.Join(bin, "postgres"),
		Args: []string{
			"-D", p.Data(), "-h", host, "-p", port,
			"-c", "unix_socket_directories=", // none: fixed paths collide
			"-c", "max_connections=200",
			"-c", "shared_buffers=16MB",
			"-c", "dynamic_shared_memory_type=mmap", // in the data directory, and removed with it
			"-c", "log_min_messages=fatal",
			// By default, the server silently resets all sessions after a backend crashes. With this it
			// exits instead, so the crash is noticed.
			"-c", "restart_after_crash=off",
		},
		Dirs:   []string{p.Dir},
		Files:  files,
		Before: initdb,
		User:   PostgresUser,
		Stop:   syscall.SIGINT, // fast: ends the sessions, writes a checkpoint
		Ready:  postgresReady,
	}, nil
}

// Data returns the data directory.
func (p Postgres) Data() string { return filepath.Join(p.Dir, "data") }

// postgresReady starts a session, which a server rejects while it is starting or recovering. Source:
// "Message Flow" and "Message Formats" of PostgreSQL's documentation; 196608 is version 3.0 of the
// protocol.
func postgresReady(ctx context.Context, dial Dial) error {
	return withConn(ctx, dial, func(conn net.Conn) error {
		words := "user\x00" + PostgresUser + "\x00database\x00postgres\x00\x00"
		hello := binary.BigEndian.AppendUint32(nil, uint32(8+len(words)))
		hello = binary.BigEndian.AppendUint32(hello, 196608)
		if _, err := conn.Write(append(hello, words...)); err != nil {
			return err
		}
		kind, err := bufio.NewReader(conn).ReadByte()
		if err != nil {
			return err
		}
		if kind != 'R' { // AuthenticationOk, or an authentication request
			return fmt.Errorf("postgres replied with message type %q", kind)
		}
		// Send Terminate; it does not matter whether it arrives.
		_, _ = conn.Write([]byte{'X', 0, 0, 0, 4})
		return nil
	})
}
