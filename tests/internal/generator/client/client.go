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
	"slices"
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
	// ZoneHours is the offset of the time zone of each database session.
	ZoneHours int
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
	case r.Batch != nil:
		return h.sendBatch(r)
	}
	values, err := h.pipeline(commandsOf(r))
	if err != nil {
		return "", err
	}
	if last := values[len(values)-1]; r.Script.Reads != "" {
		return strings.Join(last, "\n"), nil
	}
	return values.last(), nil
}

func commandsOf(r program.Request) [][]string {
	if r.Commands == "" {
		return [][]string{evalCommand(r)}
	}
	return program.Expand(r.Commands, r.Vars.Value)
}

// sendBatch returns the last reply to each part of a batch.
func (h *host) sendBatch(r program.Request) (string, error) {
	var commands [][]string
	var ends []int
	for _, part := range r.Batch {
		commands = append(commands, commandsOf(part)...)
		ends = append(ends, len(commands))
	}
	if r.IsAtomic {
		commands = slices.Concat([][]string{{"MULTI"}}, commands, [][]string{{"EXEC"}})
	}
	values, err := h.pipeline(commands)
	if err != nil {
		return "", err
	}
	var lines []string
	for _, end := range ends {
		if r.IsAtomic {
			lines = append(lines, values[len(values)-1][end-1])
		} else {
			lines = append(lines, values[:end].last())
		}
	}
	return strings.Join(lines, "\n"), nil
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
		if h.database, err = h.connectPostgres(ctx); err != nil {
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

func (h *host) connectPostgres(ctx context.Context) (*pgconn.PgConn, error) {
	config, err := pgconn.ParseConfig(h.DatabaseURL)
	if err != nil {
		return nil, err
	}
	if h.ZoneHours != 0 { // POSIX counts the hours to the west
		config.RuntimeParams["timezone"] = fmt.Sprintf("<%+03d>%+d", h.ZoneHours, -h.ZoneHours)
	}
	return pgconn.ConnectConfig(ctx, config)
}

func (h *host) executeInMySQL(statement string, vars program.Vars) (reply string, err error) {
	ctx := context.Background()
	if h.mysql == nil {
		if h.mysql, err = connectMySQL(ctx, h.ZoneHours); err != nil {
			return "", err
		}
	}
	if reply, err = h.mysql.execute(ctx, statement, vars); err != nil {
		h.closeDatabase()
	}
	return reply, err
}

// replies has the reply to each command: the elements of an array, or else one value.
type replies [][]string

func (r replies) last() string {
	reply := r[len(r)-1]
	return reply[len(reply)-1]
}

// pipeline sends commands in one write.
func (h *host) pipeline(commands [][]string) (all replies, err error) {
	if h.redis == nil {
		conn, err := h.DialRedis()
		if err != nil {
			return nil, err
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
		all, err = h.readReplies(len(commands))
	}
	if err != nil && !errors.Is(err, program.ErrNoScript) {
		h.closeRedis()
	}
	return all, err
}

func (h *host) readReplies(n int) (all replies, _ error) {
	for range n {
		reply, err := h.readReply()
		if err != nil {
			return nil, err
		}
		all = append(all, reply)
	}
	return all, nil
}

// readReply returns one empty value for nil, and for an empty array.
func (h *host) readReply() ([]string, error) {
	line, err := h.replies.ReadString('\n')
	if err != nil {
		return nil, err
	}
	kind, text := line[0], strings.TrimSpace(line[1:])
	switch {
	case strings.HasPrefix(line, "-NOSCRIPT"):
		return nil, program.ErrNoScript
	case kind == '-':
		return nil, errors.New(text)
	case kind == '+', kind == ':':
		return []string{text}, nil
	}
	length, err := strconv.Atoi(text)
	if err != nil || length < 0 || (kind == '*' && length == 0) {
		return []string{""}, err
	}
	if kind == '*' {
		elements, err := h.readReplies(length)
		return slices.Concat(elements...), err
	}
	body := make([]byte, length+len("\r\n"))
	_, err = io.ReadFull(h.replies, body)
	return []string{string(body[:length])}, err
}
