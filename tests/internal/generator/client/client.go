// Package client runs a generated program on real connections.
package client

// The directive makes holdfast take this file for a library, so that each request gets the line of its caller.
//line /vendor/client/client.go:6

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/holdfast-io/holdfast/tests/internal/generator/program"
)

// Servers describes how to reach the servers.
type Servers struct {
	DialRedis func() (net.Conn, error)
	// Dial connects to any other service.
	Dial        func(ctx context.Context, network, address string) (net.Conn, error)
	DatabaseURL string
	// UsesMySQL is true if that server takes the place of PostgreSQL.
	UsesMySQL bool
}

// With calls a function with a new host, and then closes the host's connections.
func (s Servers) With(f func(program.Host) error) error {
	h := &host{Servers: s}
	defer h.close()
	return f(h)
}

// host connects when it needs a server, and disconnects after an error. It has no timeouts.
type host struct {
	Servers
	redis    net.Conn
	replies  *bufio.Reader
	database *pgconn.PgConn
	mysql    *mysqlSession
}

func (*host) Sleep(d time.Duration) { time.Sleep(d) }
func (*host) Now() time.Time        { return time.Now() }

func (h *host) Go(f func(program.Host)) {
	child := &host{Servers: h.Servers}
	go func() { // this is code under test, for which nobody waits
		defer child.close()
		f(child)
	}()
}

func (h *host) close() {
	h.closeRedis()
	h.closeDatabase()
}

func (h *host) closeRedis() {
	if h.redis != nil {
		_ = h.redis.Close() // a fault may have closed it
		h.redis = nil
	}
}

func (h *host) closeDatabase() {
	if h.database != nil {
		_ = h.database.Close(context.Background()) // a fault may have closed it
		h.database = nil
	}
	if h.mysql != nil {
		h.mysql.close()
		h.mysql = nil
	}
}

func (h *host) Send(r program.Request) (reply string, err error) {
	switch {
	case r.IsCall:
		return "", h.call(r.Vars.Value("$entry"))
	case r.Statement != "" && h.UsesMySQL:
		return h.executeInMySQL(r.Statement, r.Vars)
	case r.Statement != "":
		return h.execute(r.Statement, r.Vars)
	case r.Commands != "":
		return h.pipeline(program.Expand(r.Commands, r.Vars.Value)...)
	}
	return h.pipeline(evalCommand(r))
}

// call makes one request on a connection of its own. An http.Client would send it from another goroutine.
func (h *host) call(body string) error {
	conn, err := h.Dial(context.Background(), "tcp", "journal.test:80")
	if err != nil {
		return err
	}
	defer conn.Close()
	const format = "POST /entries HTTP/1.1\r\nHost: journal.test\r\nContent-Length: %d\r\n\r\n%s"
	if _, err := fmt.Fprintf(conn, format, len(body), body); err != nil {
		return err
	}
	status, err := bufio.NewReader(conn).ReadString('\n')
	if err == nil && !strings.HasPrefix(status, "HTTP/1.1 200") {
		return errors.New(strings.TrimSpace(status))
	}
	return err
}

var variable = regexp.MustCompile(`\$[a-z]+`)

// execute sends a statement with its variables as parameters.
func (h *host) execute(statement string, vars program.Vars) (reply string, err error) {
	ctx := context.Background()
	if h.database == nil {
		if h.database, err = pgconn.Connect(ctx, h.DatabaseURL); err != nil {
			return "", err
		}
	}
	var parameters [][]byte
	statement = variable.ReplaceAllStringFunc(statement, func(name string) string {
		parameters = append(parameters, []byte(vars.Value(name)))
		return fmt.Sprint("$", len(parameters))
	})
	switch result := h.database.ExecParams(ctx, statement, parameters, nil, nil, nil).Read(); {
	case result.Err != nil:
		h.closeDatabase()
		return "", result.Err
	case !result.CommandTag.Select():
		return fmt.Sprint(result.CommandTag.RowsAffected()), nil
	case len(result.Rows) > 0:
		return string(result.Rows[0][0]), nil
	}
	return "", nil
}

func (h *host) executeInMySQL(statement string, vars program.Vars) (reply string, err error) {
	ctx := context.Background()
	if h.mysql == nil {
		if h.mysql, err = connectMySQL(ctx); err != nil {
			return "", err
		}
	}
	if reply, err = h.mysql.execute(ctx, statement, vars); err != nil {
		h.closeDatabase()
	}
	return reply, err
}

// pipeline sends commands in one write, and returns the last reply.
func (h *host) pipeline(commands ...[]string) (reply string, err error) {
	if h.redis == nil {
		conn, err := h.DialRedis()
		if err != nil {
			return "", err
		}
		h.redis, h.replies = conn, bufio.NewReaderSize(conn, 256)
	}
	var request []byte
	for _, words := range commands {
		request = fmt.Appendf(request, "*%d\r\n", len(words))
		for _, word := range words {
			request = fmt.Appendf(request, "$%d\r\n%s\r\n", len(word), word)
		}
	}
	if _, err = h.redis.Write(request); err == nil {
		reply, err = h.readLast(len(commands))
	}
	if err != nil && !errors.Is(err, program.ErrNoScript) {
		h.closeRedis()
	}
	return reply, err
}

// readLast reads n values, and returns the last.
func (h *host) readLast(n int) (value string, err error) {
	for range n {
		if value, err = h.readValue(); err != nil {
			return "", err
		}
	}
	return value, nil
}

func (h *host) readValue() (string, error) {
	line, err := h.replies.ReadString('\n')
	if err != nil {
		return "", err
	}
	kind, text := line[0], strings.TrimSpace(line[1:])
	switch {
	case strings.HasPrefix(line, "-NOSCRIPT"):
		return "", program.ErrNoScript
	case kind == '-':
		return "", errors.New(text)
	case kind == '+', kind == ':':
		return text, nil
	}
	length, err := strconv.Atoi(text)
	if err != nil || length < 0 {
		return "", err
	}
	if kind == '*' {
		return h.readLast(length)
	}
	body := make([]byte, length+len("\r\n"))
	_, err = io.ReadFull(h.replies, body)
	return string(body[:length]), err
}
