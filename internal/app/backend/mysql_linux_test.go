//go:build integration || long

package backend

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/go-sql-driver/mysql"

	"github.com/holdfast-io/holdfast/internal/app/runner"
	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/app/wire"
	"github.com/holdfast-io/holdfast/internal/testkit/storetest"
)

const mysqlSeats = `CREATE TABLE seats (id int AUTO_INCREMENT PRIMARY KEY, n int DEFAULT 0,
	made datetime(6) DEFAULT CURRENT_TIMESTAMP(6)); INSERT INTO seats (n) VALUES (0), (0)`

// mysqlSchema is in the form of a dump.
const mysqlSchema = `CREATE DATABASE shop; USE shop; ` + mysqlSeats + `;
	CREATE TABLE teams (id int PRIMARY KEY, lead_id int, FOREIGN KEY (lead_id) REFERENCES teams (id) ON DELETE CASCADE);
	CREATE TABLE users (id int PRIMARY KEY, team int, FOREIGN KEY (team) REFERENCES teams (id) ON DELETE CASCADE);
	CREATE TABLE notes (id int PRIMARY KEY, author int, twice int AS (id * 2),
		FOREIGN KEY (author) REFERENCES users (id) ON DELETE SET NULL ON UPDATE CASCADE);
	INSERT INTO teams VALUES (1, NULL), (2, 1); INSERT INTO users VALUES (0, 1), (5, 2);
	INSERT INTO notes (id, author) VALUES (7, 0), (8, 5);
	CREATE TABLE audited (id int PRIMARY KEY); INSERT INTO audited VALUES (1);
	CREATE TRIGGER audit AFTER INSERT ON audited FOR EACH ROW UPDATE seats SET n = n + 1 WHERE id = 2;
	CREATE TABLE volatile (id int) ENGINE = MEMORY; INSERT INTO volatile VALUES (4);
	CREATE DEFINER = production@'10.%' VIEW kept AS SELECT id FROM volatile;
	CREATE TABLE audit_log (id int PRIMARY KEY);
	CREATE PROCEDURE undecided() BEGIN
		DECLARE CONTINUE HANDLER FOR SQLEXCEPTION BEGIN END;
		INSERT INTO audit_log VALUES (1);
		START TRANSACTION; INSERT INTO audit_log VALUES (2); ROLLBACK;
		START TRANSACTION; INSERT INTO audit_log VALUES (3);
		SAVEPOINT a; INSERT INTO audit_log VALUES (4); ROLLBACK TO a;
		INSERT INTO audit_log VALUES (5), (1);
		INSERT INTO audit_log VALUES (6);
		COMMIT; START TRANSACTION; SELECT MAX(id) INTO @id FROM audit_log; ROLLBACK;
		INSERT INTO audit_log VALUES (7);
	END;
	CREATE PROCEDURE heedless() BEGIN
		DECLARE CONTINUE HANDLER FOR SQLEXCEPTION INSERT INTO audit_log VALUES (9);
		UPDATE seats SET n = 1 WHERE id = 2;
	END;
	CREATE PROCEDURE failing() BEGIN INSERT INTO audit_log VALUES (8); INSERT INTO audit_log VALUES (9), (1); END;
	CREATE TABLE odd (id binary(16) PRIMARY KEY, flag bit(1), doc json, at timestamp NULL, body longblob, ` +
	"`a'b` int(5) zerofill) ENGINE = MyISAM"

// mysqlTimerCases hold for MySQL and MariaDB, also in real time.
var mysqlTimerCases = map[string][][]step{
	"now, a default and sysdate": {{
		{0, "INSERT INTO seats () VALUES (); SELECT LAST_INSERT_ID()", "0s 3"},
		{2, "SELECT ROUND(TIMESTAMPDIFF(MICROSECOND, made, SYSDATE(6)) / 1e6) FROM seats WHERE id = 3", "2s 2"},
	}},
	"sleep": {
		{{0, "SELECT ROUND(SLEEP(2) + TIMESTAMPDIFF(MICROSECOND, NOW(6), SYSDATE(6)) / 1e6)", "2s 2"}},
		{{1, "SELECT 1", "1s 1"}},
	},
	"get_lock": {
		{{0, "SELECT GET_LOCK('k', 0)", "0s 1"}, {4, "SELECT RELEASE_LOCK('k')", "4s 1"}},
		{{1, "SELECT GET_LOCK('k', 2)", "3s 0"}},
		{{2, "SELECT GET_LOCK('k', 9) AND IS_USED_LOCK('k') = CONNECTION_ID()", "4s 1"}},
	},
	"innodb_lock_wait_timeout": {
		{{0, "BEGIN; UPDATE seats SET n = 1", "0s"}, {6, "COMMIT", "6s"}},
		{{1, "SET innodb_lock_wait_timeout = 2; UPDATE seats SET n = 2", "3s 1205"}},
		{{5, "UPDATE seats SET n = n + 2; SELECT MAX(n) FROM seats", "6s 3"}},
	},
	"lock_wait_timeout": {
		{{0, "LOCK TABLES seats WRITE", "0s"}, {4, "UNLOCK TABLES", "4s"}},
		{{1, "SET lock_wait_timeout = 2; SELECT n FROM seats", "3s 1205"}},
	},
	"wait_timeout": {
		{{0, "SET wait_timeout = 2; BEGIN; UPDATE seats SET n = 1", "0s"}, {4, "COMMIT", "4s closed"}},
		{{1, "UPDATE seats SET n = n + 2; SELECT MAX(n) FROM seats", "2s 2"}},
	},
	"a deadlock ends the smaller transaction": {
		{
			{0, "BEGIN; UPDATE seats SET n = 1 WHERE id = 1", "0s"},
			{1, "UPDATE seats SET n = 1 WHERE id = 2", "3s 1213"},
		},
		{
			{0, "BEGIN; UPDATE seats SET n = 2 WHERE id = 2; INSERT INTO seats () VALUES (), (), ()", "0s"},
			{3, "UPDATE seats SET n = 2 WHERE id = 1", "3s"},
		},
	},
	"kill": {
		{{0, "SELECT GET_LOCK('k', 0)", "0s 1"}, {3, "SELECT 1", "3s closed"}},
		{{1, "SELECT GET_LOCK('k', 9)", "2s 1"}},
		{{2, "SET @holder = IS_USED_LOCK('k'); KILL @holder", "2s"}},
	},
}

func mysqlConfig(network, address, database string) *mysql.Config {
	config := mysql.NewConfig()
	config.Net, config.Addr, config.DBName = network, address, database
	config.User, config.Passwd, config.MultiStatements, config.Logger = "anyone", "wrong", true, &mysql.NopLogger{}
	return config
}

// mysqlSession returns a function that runs statements on a new connection.
func mysqlSession(t *testing.T, config *mysql.Config) (query func(string) string, closeAll func()) {
	connector, err := mysql.NewConnector(config)
	if err != nil {
		t.Fatal(err)
	}
	db := sql.OpenDB(connector)
	conn, err := db.Conn(context.Background())
	if err != nil {
		t.Fatal(err)
	}
	query = func(statements string) string {
		value, err := lastMySQLValue(conn, statements)
		const interactionTimeout = 4031 // MySQL sends it before it hangs up
		if refusal, ok := errors.AsType[*mysql.MySQLError](err); ok && refusal.Number != interactionTimeout {
			return fmt.Sprint(refusal.Number)
		} else if err != nil {
			return "closed"
		}
		return value
	}
	return query, func() {
		conn.Close()
		db.Close()
	}
}

func lastMySQLValue(conn *sql.Conn, statements string) (value string, err error) {
	rows, err := conn.QueryContext(context.Background(), statements)
	if err != nil {
		return "", err
	}
	defer rows.Close()
	for more := true; more; more = rows.NextResultSet() {
		for rows.Next() {
			if err := rows.Scan(&value); err != nil {
				return "", err
			}
		}
	}
	return value, rows.Err()
}

// withoutReports removes the reports of rows, as a run does.
type withoutReports struct {
	tcpConn
	decoder wire.RowDecoder
	unread  []byte
}

func (c *withoutReports) Write(b []byte) (int, error) {
	c.decoder.Request(b)
	return c.tcpConn.Write(b)
}

func (c *withoutReports) Read(b []byte) (int, error) {
	for len(c.unread) == 0 {
		n, err := c.tcpConn.Read(b)
		if err != nil {
			return 0, err
		}
		c.decoder.Replies(b[:n])
		c.unread = c.decoder.TakeForClient()
	}
	n := copy(b, c.unread)
	c.unread = c.unread[n:]
	return n, nil
}

// tryMySQL makes one run, in which all sessions ask for a database.
func tryMySQL(t *testing.T, n *Network, database string, sessions [][]step) (results [][]string, err error) {
	config := mysqlConfig("tcp", "db.internal:3306", database)
	config.DialFunc = dialWithoutReports(n, wire.MySQL)
	synctest.Test(t, func(t *testing.T) {
		sleepToEpoch()
		results = runSteps(sessions, func() (func(string) string, func()) { return mysqlSession(t, config) })
	})
	_, _, err = n.Finish()
	n.ReviewClock(false)
	return results, err
}

func wantMySQLResults(t *testing.T, n *Network, database string, sessions ...[]step) {
	t.Helper()
	results, err := tryMySQL(t, n, database, sessions)
	if err != nil {
		t.Fatal(err)
	}
	wantResults(t, sessions, results)
}

func TestManagedMySQL(t *testing.T) {
	for _, server := range storetest.MySQLServers {
		t.Run(server, func(t *testing.T) {
			t.Setenv("PATH", storetest.MySQLPath(t, server))
			n := managedNetwork(t, trace.MySQL, mysqlSchema, "sql_mode=NO_ENGINE_SUBSTITUTION")
			for name, sessions := range mysqlTimerCases {
				t.Run(name, func(t *testing.T) { wantMySQLResults(t, n, "shop", sessions...) })
			}
			t.Run("each run starts from the template", func(t *testing.T) { testMySQLReset(t, n) })
			t.Run("runs repeat", func(t *testing.T) { testMySQLRepeats(t, n) })
			t.Run("rows", func(t *testing.T) { testMySQLRows(t, n) })
			t.Run("the rows of a deadlock", func(t *testing.T) { testMySQLDeadlock(t, n) })
			t.Run("double quotes", func(t *testing.T) { testMySQLQuotes(t, n) })
			t.Run("obstacles", func(t *testing.T) { testMySQLObstacles(t, n, server) })
			if server == "MariaDB" {
				t.Run("no wait for a latch seems too long", func(t *testing.T) { testLatchWatchdog(t, n) })
			}
		})
	}
}

// testLatchWatchdog verifies that no two clocks of the server differ by as much as the wait at which InnoDB aborts.
// The abort itself needs three threads at one latch, which a client cannot bring about.
func testLatchWatchdog(t *testing.T, n *Network) {
	const query = "SELECT @@innodb_fatal_semaphore_wait_threshold > UNIX_TIMESTAMP()"
	wantMySQLResults(t, n, "shop", []step{{0, query, "0s 1"}})
}

func testMySQLReset(t *testing.T, n *Network) {
	const state = `SELECT CONCAT_WS(' ', (SELECT SUM(n) + COUNT(*) FROM seats), (SELECT COUNT(*) FROM users),
		(SELECT SUM(author + twice) FROM notes), (SELECT COUNT(*) FROM audited), @@global.sql_mode, DATABASE())`
	for _, change := range []string{
		"INSERT INTO seats (n) VALUES (5)",
		"INSERT IGNORE INTO seats (id) VALUES (1), (NULL)",
		"DELETE FROM teams",
		"INSERT INTO audited VALUES (2)",
		"BEGIN; DELETE FROM seats",
		"SET GLOBAL sql_mode = ''",
		"ALTER TABLE seats DROP n",
	} {
		wantMySQLResults(t, n, "any_name", []step{{0, change, "0s"}})
		wantMySQLResults(t, n, "", []step{
			{0, state, "0s 2 2 35 1 NO_ENGINE_SUBSTITUTION shop"},
			{0, "INSERT INTO seats () VALUES (); SELECT LAST_INSERT_ID()", "0s 3"},
			{0, "SELECT id FROM kept", "0s 4"},
		})
	}
}

func testMySQLRepeats(t *testing.T, n *Network) {
	sessions := [][]step{{{0, "BEGIN; UPDATE seats SET n = 1", ""}, {2, "COMMIT", ""}}}
	for i := range 4 {
		const statements = `BEGIN; UPDATE seats SET n = n * 10 + %d WHERE id = 1; SET @n = (SELECT MAX(n) FROM seats);
			COMMIT; SELECT CONCAT_WS(' ', RAND(), @n, NOW(6), CONNECTION_ID())`
		sessions = append(sessions, []step{{1, fmt.Sprintf(statements, i), ""}})
	}
	var first [][]string
	for range 20 {
		results, err := tryMySQL(t, n, "shop", sessions)
		if first == nil {
			first = results
		}
		if err != nil || !slices.EqualFunc(first, results, slices.Equal) {
			t.Fatalf("got %q, then %q and %v", first, results, err)
		}
	}
	if a, b := strings.Fields(first[1][0]), strings.Fields(first[2][0]); len(a) < 2 || a[1] == b[1] {
		t.Errorf("two sessions have equal random numbers: %q", first)
	}
}

// mysqlRowCases are like [rowCases].
var mysqlRowCases = [][2]string{
	{"UPDATE seats SET n = 5 WHERE id = 1", "update seats(1) n"},
	{"UPDATE seats SET n = 5 WHERE id = 9", ""},
	{"INSERT INTO seats (id) VALUES (3), (1)", "insert seats(3) made n rolled back"},
	{"INSERT INTO seats (id) VALUES (1) ON DUPLICATE KEY UPDATE n = 6", "update seats(1) n"},
	{"INSERT INTO audited VALUES (2)", "update seats(2) n; insert audited(2)"},

	{"CREATE TABLE named (name varchar(9) UNIQUE, id int PRIMARY KEY, a int, b int, UNIQUE (a, b))", ""},
	{"INSERT INTO named VALUES ('x', 1, 2, NULL)", "insert named(1) a name, 1 unique"},
	{"UPDATE named SET b = 3", "update named(1) b, 2 unique"},

	{"BEGIN", ""},
	{"UPDATE seats SET n = 7 WHERE id = 1", "update seats(1) n"},
	{"INSERT INTO seats (id) VALUES (4), (1)", "insert seats(4) made n rolled back"},
	{"SAVEPOINT a", ""},
	{"DELETE FROM seats WHERE id = 2", "delete seats(2) made n rolled back"},
	{"ROLLBACK TO a", ""},
	{"BEGIN", ""},
	{"UPDATE seats SET n = 8 WHERE id = 1", "update seats(1) n rolled back"},
	{"INSERT INTO odd VALUES (REPEAT(0xff, 16), 1, '[1]', NOW(), REPEAT(0xfe, 99999), 12)",
		"insert odd(?) a'b at body doc flag"},
	{"ROLLBACK", ""},

	{"XA START 'a'", ""},
	{"UPDATE seats SET n = 9 WHERE id = 1", "update seats(1) n rolled back"},
	{"XA END 'a'", ""},
	{"XA ROLLBACK 'a'", ""},
	{"XA START 'b'; UPDATE seats SET n = 10 WHERE id = 1; XA END 'b'; XA PREPARE 'b'", "update seats(1) n rolled back"},
	{"XA ROLLBACK 'b'", ""},
	{"XA START 'c'; UPDATE seats SET n = 11 WHERE id = 1; XA END 'c'; XA PREPARE 'c'", "update seats(1) n"},
	{"XA COMMIT 'c'", ""},
	{"CALL undecided()", "insert audit_log(1); insert audit_log(2) rolled back; insert audit_log(3); " +
		"insert audit_log(4) rolled back; insert audit_log(5) rolled back; insert audit_log(6); insert audit_log(7)"},
	{"CALL failing()", "insert audit_log(8); insert audit_log(9) rolled back"},
	{"PREPARE take_back FROM 'ROLLBACK'; SET autocommit = 0; SELECT n FROM seats", ""},
	{"UPDATE seats SET n = 12 WHERE id = 1", "update seats(1) n rolled back"},
	{"EXECUTE take_back", ""},
	{"UPDATE seats SET n = 13 WHERE id = 1", "update seats(1) n"},
	{"LOCK TABLES seats WRITE", ""},
	{"UPDATE seats SET n = 14 WHERE id = 1", "update seats(1) n rolled back"},
	{"ROLLBACK; UNLOCK TABLES; SET autocommit = 1", ""},
	{"BEGIN; UPDATE seats SET n = 15 WHERE id = 1", "update seats(1) n"},
	{"CREATE TABLE seats (a int)", ", failed"},
	{"ROLLBACK", ""},

	{"UPDATE users SET id = 6 WHERE id = 5", "update users(6) id; update notes(8) author"},
	{"DELETE FROM teams WHERE id = 1", "delete teams(1); delete teams(2) lead_id; delete users(0) team; " +
		"delete users(6) team; update notes(7) author; update notes(8) author"},

	{"CREATE TABLE fresh (a int PRIMARY KEY, b int)", ""},
	{"INSERT INTO fresh VALUES (1, 1)", "insert fresh(1) b"},
	{"ALTER TABLE fresh DROP b, ADD c int; UPDATE fresh SET c = 1", "more"},
	{"UPDATE fresh SET c = 2", "update fresh(1) c"},
	{"RENAME TABLE fresh TO renamed", ""},
	{"DELETE FROM renamed", "delete renamed(1) c"},
	{"TRUNCATE TABLE renamed", "truncate renamed"},
	{"CREATE TABLE copied AS SELECT 1 AS a", "more"},
	{"INSERT INTO copied WITH RECURSIVE s (i) AS (SELECT 1 UNION SELECT i + 1 FROM s WHERE i < 99) SELECT i FROM s",
		"50 rows; more"},
}

func testMySQLRows(t *testing.T, n *Network) {
	wantRows(t, mysqlRowCases, func(statements []string) []trace.Event {
		_, requests := runWorker(t, n, nil, len(statements), func(_ context.Context, env runner.Env) error {
			config := mysqlConfig("tcp", "db.internal:3306", "shop")
			config.DialFunc = env.Dial
			query, closeAll := mysqlSession(t, config)
			defer closeAll()
			for _, statement := range statements {
				query(statement) // the trace has the errors
			}
			return nil
		})
		for _, e := range requests { // MySQL sorts the members of an object
			for _, row := range e.Rows {
				slices.SortFunc(row.Columns, func(a, b trace.Column) int { return strings.Compare(a.Name, b.Name) })
			}
		}
		return requests
	})
}

// testMySQLDeadlock lets a procedure hide the error, so that only the server can know of the rollback.
func testMySQLDeadlock(t *testing.T, n *Network) {
	cases := [][2]string{
		{"BEGIN; UPDATE seats SET n = 1 WHERE id = 1", "update seats(1) n rolled back"},
		{"BEGIN; UPDATE seats SET n = 2 WHERE id = 2; INSERT INTO audit_log VALUES (1), (2)",
			"update seats(2) n; insert audit_log(1); insert audit_log(2)"},
		{"CALL heedless()", "insert audit_log(9)"},
		{"UPDATE seats SET n = 2 WHERE id = 1; COMMIT", "update seats(1) n"},
	}
	wantRows(t, cases, func(statements []string) []trace.Event {
		_, requests := runWorker(t, n, nil, len(statements), func(_ context.Context, env runner.Env) error {
			config := mysqlConfig("tcp", "db.internal:3306", "shop")
			config.DialFunc = env.Dial
			sessions := [][]step{
				{{0, statements[0], ""}, {2, statements[2], ""}},
				{{1, statements[1], ""}, {3, statements[3], ""}},
			}
			runSteps(sessions, func() (func(string) string, func()) { return mysqlSession(t, config) })
			return nil
		})
		return requests
	})
}

func testMySQLQuotes(t *testing.T, n *Network) {
	const query = `SELECT "n" FROM seats`
	_, requests := runWorker(t, n, nil, 3, func(_ context.Context, env runner.Env) error {
		config := mysqlConfig("tcp", "db.internal:3306", "shop")
		config.DialFunc = env.Dial
		first, closeFirst := mysqlSession(t, config)
		defer closeFirst()
		first("SET GLOBAL sql_mode = 'ANSI'")
		second, closeSecond := mysqlSession(t, config)
		defer closeSecond()
		first(query)
		second(query)
		second("SET sql_mode = ''")
		second(query)
		return nil
	})
	for i, want := range []string{"SELECT '?' FROM seats", query, "SELECT '?' FROM seats"} {
		if got := requests[i].Shown; got != want {
			t.Errorf("request %d: got %q, want %q", i+1, got, want)
		}
	}
}

func testMySQLObstacles(t *testing.T, n *Network, server string) {
	timeout, refusal := "SET max_execution_time = 1000", ""
	if server == "MariaDB" {
		timeout, refusal = "SET max_statement_time = 1", "Install MySQL 8"
	}
	for statement, want := range map[string]string{
		timeout + "; SELECT SLEEP(0.5)":           "",
		timeout + "; SELECT SLEEP(2)":             "does not run in virtual time",
		"SELECT n FROM other.seats":               "--migrate 'mysql other < schema.sql'",
		"SELECT doc->>'$.a' FROM odd":             refusal,
		"SELECT n FROM seats FOR SHARE":           refusal,
		"SELECT 'a' COLLATE utf8mb4_0900_ai_ci":   refusal,
		"SELECT n FROM seats WHERE this is wrong": "",
	} {
		results, err := tryMySQL(t, n, "other", [][]step{{{0, statement, ""}}})
		isWanted := errors.Is(err, errors.ErrUnsupported) && strings.Contains(err.Error(), want)
		if (want == "") != (err == nil) || (err != nil && !isWanted) {
			t.Errorf("%s: got %q and %v, want %q", statement, results, err, want)
		}
	}
}
