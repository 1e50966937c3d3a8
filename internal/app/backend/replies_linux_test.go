//go:build integration || long

package backend

import (
	"context"
	"database/sql"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-sql-driver/mysql"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/app/wire"
	"github.com/holdfast-io/holdfast/internal/system/child"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/internal/testkit/storetest"
	"github.com/holdfast-io/holdfast/internal/world/database"
)

// These tests send the same statements to an ordinary server and to holdfast's, and compare the bytes of the replies.

func TestMain(m *testing.M) { os.Exit(storetest.Run(m)) }

// startOrdinaryMySQL starts a server without holdfast's library, and returns its socket.
func startOrdinaryMySQL(t *testing.T) string {
	installation, err := database.Find(database.MySQL)
	needs.Met(t, err)
	dir, err := child.TempDir("/tmp")
	needs.Met(t, err)
	t.Cleanup(func() { os.RemoveAll(dir) })
	args, socket := []string{"--no-defaults", "--datadir=" + dir + "/data"}, filepath.Join(dir, "socket")
	if os.Geteuid() == 0 {
		args = append(args, "--user=root")
	}
	install := exec.Command(installation.Program, append(args, "--initialize-insecure")...)
	if installation.IsMariaDB {
		install = exec.Command("mariadb-install-db", append(args, "--auth-root-authentication-method=normal")...)
	}
	if output, err := install.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, output)
	}
	server := exec.Command(installation.Program, append(args, "--skip-networking", "--loose-mysqlx=0", "-P0",
		"--innodb-flush-log-at-trx-commit=0", "--character-set-server=utf8mb4", "--socket="+socket)...)
	exited, err := child.Start(server, syscall.SIGKILL)
	needs.Met(t, err)
	t.Cleanup(func() {
		server.Process.Kill()
		<-exited
	})
	for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); time.Sleep(100 * time.Millisecond) {
		if _, err := os.Stat(socket); err == nil {
			break
		}
	}
	return socket
}

// readStatements returns a schema and the statements after it, one from each line. A line that begins with "? " is
// sent as a prepared statement.
func readStatements(t *testing.T, name string) (schema string, statements []string) {
	text, err := os.ReadFile(filepath.Join("testdata", name))
	if err != nil {
		t.Fatal(err)
	}
	schema, rest, _ := strings.Cut(string(text), "-- The statements.\n")
	for line := range strings.Lines(rest) {
		if line = strings.TrimSpace(line); line != "" && !strings.HasPrefix(line, "--") {
			statements = append(statements, line)
		}
	}
	if len(statements) == 0 {
		t.Fatalf("%s has no statements", name)
	}
	return schema, statements
}

// recorder keeps what a client reads.
type recorder struct {
	net.Conn
	read []byte
}

func (r *recorder) Read(b []byte) (int, error) {
	n, err := r.Conn.Read(b)
	r.read = append(r.read, b[:n]...)
	return n, err
}

type dialFunc = func(ctx context.Context, network, address string) (net.Conn, error)

func (r *recorder) through(dial dialFunc) dialFunc {
	return func(ctx context.Context, network, address string) (_ net.Conn, err error) {
		r.Conn, err = dial(ctx, network, address)
		return r, err
	}
}

func dialWithoutReports(n *Network, protocol string) dialFunc {
	return func(_ context.Context, _, address string) (net.Conn, error) {
		conn, _, err := n.Dial(address)
		return &withoutReports{tcpConn: tcpConn{conn}, decoder: wire.NewRowDecoder(protocol)}, err
	}
}

func mysqlReplies(t *testing.T, config *mysql.Config, dial dialFunc, statements []string) (replies []string) {
	var r recorder
	config.DialFunc = r.through(dial)
	connector, err := mysql.NewConnector(config)
	if err != nil {
		t.Fatal(err)
	}
	db := sql.OpenDB(connector)
	defer db.Close()
	ctx := context.Background()
	conn, err := db.Conn(ctx)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	for _, statement := range statements {
		run := func() (sql.Result, error) { return conn.ExecContext(ctx, statement) }
		if text, isPrepared := strings.CutPrefix(statement, "? "); isPrepared {
			prepared, err := conn.PrepareContext(ctx, text)
			if err != nil {
				t.Fatalf("%s: %v", text, err)
			}
			defer prepared.Close()
			run = func() (sql.Result, error) { return prepared.Exec() }
		}
		r.read = nil
		_, _ = run() // the reply has the error
		if !strings.HasSuffix(statement, "-- only the reply") {
			_, _ = conn.ExecContext(ctx, "SELECT ROW_COUNT(), LAST_INSERT_ID(), @@warning_count; SHOW WARNINGS")
		}
		replies = append(replies, string(r.read))
	}
	return replies
}

// wantEqualReplies makes one run on holdfast's server.
func wantEqualReplies(t *testing.T, n *Network, statements, want []string, run func(*testing.T) []string) {
	var got []string
	synctest.Test(t, func(t *testing.T) {
		sleepToEpoch()
		got = run(t)
	})
	if _, _, err := n.Finish(); err != nil || len(got) != len(statements) {
		t.Fatalf("got %d replies to %d statements: %v", len(got), len(statements), err)
	}
	for i, statement := range statements {
		if got[i] != want[i] || got[i] == "" {
			t.Errorf("%s:\n got %q\nwant %q", statement, got[i], want[i])
		}
	}
}

func TestRepliesOfMySQL(t *testing.T) {
	for _, server := range storetest.MySQLServers {
		t.Run(server, func(t *testing.T) {
			t.Setenv("PATH", storetest.MySQLPath(t, server))
			schema, statements := readStatements(t, "mysql_replies.sql")
			statements = slices.DeleteFunc(statements, func(s string) bool {
				return strings.Contains(s, "-- not on "+server)
			})
			config := mysqlConfig("unix", startOrdinaryMySQL(t), "")
			config.User, config.Passwd = "root", ""
			query, closeAll := mysqlSession(t, config)
			if failure := query(schema); failure != "" {
				t.Fatalf("the schema gets the error %s", failure)
			}
			closeAll()
			config.DBName = "shop"
			want := mysqlReplies(t, config, new(net.Dialer).DialContext, statements)

			n := managedNetwork(t, trace.MySQL, schema)
			wantEqualReplies(t, n, statements, want, func(t *testing.T) []string {
				config := mysqlConfig("tcp", "db.internal:3306", "shop")
				return mysqlReplies(t, config, dialWithoutReports(n, wire.MySQL), statements)
			})
		})
	}
}

func postgresConfig(t *testing.T, url string, dial dialFunc) *pgconn.Config {
	config, err := pgconn.ParseConfig(url + "?sslmode=disable")
	if err != nil {
		t.Fatal(err)
	}
	config.LookupFunc = func(_ context.Context, host string) ([]string, error) { return []string{host}, nil }
	config.DialFunc = dial
	return config
}

func postgresReplies(t *testing.T, url string, dial dialFunc, statements []string) (replies []string) {
	var r recorder
	ctx := context.Background()
	conn, err := pgconn.ConnectConfig(ctx, postgresConfig(t, url, r.through(dial)))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(ctx)
	for _, statement := range statements {
		r.read = nil
		if text, isPrepared := strings.CutPrefix(statement, "? "); isPrepared {
			conn.ExecParams(ctx, text, nil, nil, nil, nil).Read()
		} else {
			_, _ = conn.Exec(ctx, statement).ReadAll() // the reply has the error
		}
		replies = append(replies, string(wire.Lookup(wire.Postgres).StableReply(r.read)))
	}
	return replies
}

func TestRepliesOfPostgres(t *testing.T) {
	schema, statements := readStatements(t, "postgres_replies.sql")
	statements = append([]string{"SET search_path = replies"}, statements...)
	ordinary, dial := storetest.Postgres(t), new(net.Dialer).DialContext
	want := postgresReplies(t, ordinary, dial, append([]string{schema}, statements...))
	defer postgresReplies(t, ordinary, dial, []string{"DROP SCHEMA replies CASCADE"})

	n := managedNetwork(t, trace.Postgres, schema)
	wantEqualReplies(t, n, statements, want[1:], func(t *testing.T) []string {
		return postgresReplies(t, anyLogin, dialWithoutReports(n, wire.Postgres), statements)
	})
}
