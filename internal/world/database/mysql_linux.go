package database

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/holdfast-io/holdfast/internal/world/framing"
)

const (
	mysqlDriver = "mysql"
	// mysqlAccount is the user of every connection, and the database that exists from the start.
	mysqlAccount = framing.ManagedMySQLName
)

func mysqlProduct() product {
	return product{
		driver: mysqlDriver, socket: "mysqld.sock",
		quit: syscall.SIGKILL, interrupt: syscall.SIGURG,
		initialize: (*Template).initializeMySQL,
		newEngine:  func(s *Server) engine { return &mysql{Server: s} },
	}
}

// mysqlDefaults make a server start quickly and write little. The user's settings override them. A server ignores a
// setting with the prefix loose if it does not know it.
var mysqlDefaults = []string{
	"character-set-server=utf8mb4", "max-connections=500", "performance-schema=0", "key-buffer-size=1M",
	"innodb-buffer-pool-size=32M", "innodb-flush-log-at-trx-commit=0", "innodb-doublewrite=0",
	"innodb-use-native-aio=0", "loose-innodb-flush-method=fsync",
	"innodb-buffer-pool-load-at-startup=0", "innodb-buffer-pool-dump-at-shutdown=0",
}

var (
	mariaDBOptions = []string{
		"innodb-log-file-size=8M", "aria-pagecache-buffer-size=1M", "skip-ssl",
		// The clock of background threads is years behind that of sessions. A session that queues for a latch behind
		// such a thread takes the difference for the length of a hang, and would abort the server.
		"innodb-fatal-semaphore-wait-threshold=4294967295",
	}
	oracleOptions = []string{
		"innodb-redo-log-capacity=8M", "innodb-log-writer-threads=0", "innodb-log-buffer-size=4M", "skip-log-bin",
		"loose-mysqlx=0", "tls-version=", "auto-generate-certs=0", "loose-sha256-password-auto-generate-rsa-keys=0",
		"loose-caching-sha2-password-auto-generate-rsa-keys=0",
	}
)

// mysqlOptions returns the arguments of a server on a directory.
func (t *Template) mysqlOptions(dir string) []string {
	own := oracleOptions
	if t.IsMariaDB {
		own = mariaDBOptions
	}
	// The statistics would be computed at a moment of real time, and decide which rows a statement locks.
	fixed := []string{"datadir=" + dir, "innodb-stats-auto-recalc=0", "skip-networking", "skip-name-resolve"}
	if os.Geteuid() == 0 {
		fixed = append(fixed, "user=root")
	}
	args := []string{"--no-defaults"}
	for _, option := range slices.Concat(mysqlDefaults, own, t.Settings, fixed) {
		args = append(args, "--"+option)
	}
	return args
}

func (t *Template) initializeMySQL(ctx context.Context) (remarks []string, err error) {
	own := *t // other settings may fail the statements that create the data
	own.Settings = slices.DeleteFunc(slices.Clone(t.Settings), func(setting string) bool {
		name, _, _ := strings.Cut(setting, "=")
		return name != "lower_case_table_names" && name != "innodb_page_size"
	})
	args := append(own.mysqlOptions(t.Data), "--tmpdir="+t.Root)
	if !t.IsMariaDB {
		return nil, t.run(ctx, t.Program, append(args, "--initialize-insecure")...)
	}
	const script = "mariadb-install-db"
	for _, dir := range []string{"../bin", "../scripts"} {
		if path, err := exec.LookPath(filepath.Join(filepath.Dir(t.Program), dir, script)); err == nil {
			return nil, t.run(ctx, path, append(args, "--auth-root-authentication-method=normal", "--skip-test-db")...)
		}
	}
	command := mariaDBPackages.installCommand()
	return nil, fmt.Errorf("%s is missing beside %s. Install it: %s", script, t.Program, command)
}

// mysql keeps its process from one run to the next if it can, because a start takes up to a second.
type mysql struct {
	*Server
	pool *sql.DB
	// admin runs holdfast's own statements. reader only keeps a snapshot, so that InnoDB purges no deleted row during a
	// run. That would happen at a moment of real time, and a deleted row decides which gaps a statement locks.
	admin, reader *sql.Conn

	// saved describes the template. It is nil during the migration, in which no rows are reported.
	saved *savedData
	// catalog describes the present tables. It is outdated if the counters of statements differ from seenCounters.
	catalog      *catalog
	seenCounters string
	// cleanCounters and cleanSettings are from the start of the run.
	cleanCounters, cleanSettings string

	mysqlRun
}

// mysqlSetUp runs once in a new data directory. Dumps name root@% as the definer of their views and triggers.
// The library is its own file descriptor, which serves as the plugin directory.
const mysqlSetUp = `
CREATE DATABASE ` + mysqlAccount + `;
CREATE USER ` + mysqlAccount + `@localhost, root@'%';
GRANT ALL ON *.* TO ` + mysqlAccount + `@localhost, root@'%' WITH GRANT OPTION;
CREATE FUNCTION holdfast_touch RETURNS INTEGER SONAME '3';
CREATE FUNCTION holdfast_report RETURNS INTEGER SONAME '3';
CREATE FUNCTION holdfast_ask RETURNS INTEGER SONAME '3';
CREATE FUNCTION holdfast_locate RETURNS INTEGER SONAME '3';
CREATE FUNCTION holdfast_begin_run RETURNS INTEGER SONAME '3'`

// ownSession overrides the user's settings. It lets a copy keep any value, and no statement wait for long.
const ownSession = `
SET NAMES utf8mb4;
SET autocommit = 1, completion_type = 0, wait_timeout = 31536000, lock_wait_timeout = 1, innodb_lock_wait_timeout = 1,
  sql_mode = 'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES', foreign_key_checks = 0, time_zone = '+00:00'
  /*!80000 , information_schema_stats_expiry = 0, sql_require_primary_key = 0 */;
SET SESSION TRANSACTION ISOLATION LEVEL `

func (m *mysql) start(ctx context.Context) (err error) {
	m.Stop()
	// MariaDB may map its log into memory, and then changes it without a new modification time.
	if err := os.RemoveAll(filepath.Join(m.dir, "ib_logfile0")); err != nil {
		return err
	}
	args := append(m.template.mysqlOptions(m.dir), "--socket="+m.Socket(), "--tmpdir="+m.dir, "--pid-file=mysqld.pid",
		"--plugin-dir=/proc/self/fd", "--thread-cache-size=0", "--event-scheduler=OFF", "--secure-file-priv="+m.dir)
	user := mysqlAccount
	if m.template.isNew {
		user = "root"
	}
	if err := m.restart(ctx, args, nil, func() (bool, error) { return m.connect(ctx, user) }); err != nil {
		return err
	}
	m.shared.phase.Store(serving)
	if m.template.isNew {
		if err := m.exec(ctx, mysqlSetUp); err != nil {
			return err
		}
	}
	if err := m.locateFields(ctx); err != nil || m.template.isNew {
		return err
	}
	if m.saved == nil {
		if m.saved, err = readSavedData(m.dir); err != nil {
			return err
		}
	}
	return m.exec(ctx, m.saved.refillsOfMemory()...)
}

// connect opens holdfast's own connections, and reports false if the server does not listen yet.
func (m *mysql) connect(ctx context.Context, user string) (isConnected bool, err error) {
	if _, err := os.Stat(m.Socket()); err != nil {
		return false, nil
	}
	m.disconnect()
	if m.pool, err = sql.Open(mysqlDriver, user+"@unix("+m.Socket()+")/?multiStatements=true"); err != nil {
		return false, err
	}
	if m.admin, err = m.pool.Conn(ctx); errors.Is(err, syscall.ECONNREFUSED) {
		return false, nil
	}
	if err == nil {
		m.reader, err = m.pool.Conn(ctx)
	}
	if err == nil {
		_, err = m.reader.ExecContext(ctx, ownSession+"REPEATABLE READ")
	}
	if err != nil {
		select { // a server that refuses a setting may already have its socket
		case <-m.exited:
		case <-time.After(2 * time.Second):
		}
		return false, cmp.Or(m.Err(), err)
	}
	return true, m.exec(ctx, ownSession+"READ UNCOMMITTED")
}

func (m *mysql) disconnect() {
	for _, conn := range []*sql.Conn{m.admin, m.reader} {
		if conn != nil {
			_ = conn.Close() // it has nothing to commit
		}
	}
	if m.pool != nil {
		_ = m.pool.Close()
	}
	m.pool, m.admin, m.reader = nil, nil, nil
}

// exec runs statements on holdfast's own connection.
func (m *mysql) exec(ctx context.Context, statements ...string) error {
	if len(statements) == 0 {
		return nil
	}
	_, err := m.admin.ExecContext(ctx, strings.Join(statements, ";\n"))
	return err
}

// query returns the rows of a query on holdfast's own connection. NULL is the empty string.
func (m *mysql) query(ctx context.Context, text string) (all [][]string, err error) {
	rows, err := m.admin.QueryContext(ctx, text)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	names, err := rows.Columns()
	if err != nil {
		return nil, err
	}
	values, targets := make([]sql.RawBytes, len(names)), make([]any, len(names))
	for i := range values {
		targets[i] = &values[i]
	}
	for rows.Next() {
		if err := rows.Scan(targets...); err != nil {
			return nil, err
		}
		row := make([]string, len(values))
		for i, value := range values {
			row[i] = string(value)
		}
		all = append(all, row)
	}
	return all, rows.Err()
}

// missingDefiners lists the users that a dump names as the owners of its views and programs, but does not create.
const missingDefiners = `
SELECT definer FROM (
  SELECT definer FROM information_schema.views WHERE table_schema NOT IN ` + systemSchemas + `
  UNION SELECT definer FROM information_schema.routines WHERE routine_schema NOT IN ` + systemSchemas + `
  UNION SELECT definer FROM information_schema.triggers WHERE trigger_schema NOT IN ` + systemSchemas + `
) named WHERE BINARY definer NOT IN (SELECT BINARY CONCAT(user, '@', host) FROM mysql.user) ORDER BY 1`

func (m *mysql) createDefiners(ctx context.Context) error {
	definers, err := m.query(ctx, missingDefiners)
	for _, row := range definers {
		if at := strings.LastIndexByte(row[0], '@'); at >= 0 && err == nil {
			user := quoteText(row[0][:at]) + "@" + quoteText(row[0][at+1:])
			err = m.exec(ctx, "CREATE USER IF NOT EXISTS "+user, "GRANT ALL ON *.* TO "+user)
		}
	}
	return err
}

func (m *mysql) finish(ctx context.Context) (remarks []string, err error) {
	if err := m.endSessions(ctx); err != nil {
		return nil, err
	}
	if err := cmp.Or(m.createDefiners(ctx), m.watchTables(ctx)); err != nil {
		return nil, err
	}
	if err := m.saveData(ctx); err != nil {
		return nil, fmt.Errorf("copy the tables of %s: %w", m.Title(), err)
	}
	events, err := m.query(ctx, "SELECT event_name FROM information_schema.events WHERE status = 'ENABLED' ORDER BY 1")
	if len(events) > 0 { // package trace has the beginning of this text
		remarks = append(remarks, fmt.Sprintf("what the events of %s do, such as %s: holdfast does not run them",
			m.Title(), events[0][0]))
	}
	// A slow shutdown purges the deleted rows, which each server would otherwise do during its first run.
	err = cmp.Or(err, m.exec(ctx, "SET GLOBAL innodb_fast_shutdown = 0"))
	m.disconnect()
	m.shared.phase.Store(stopping)
	return remarks, cmp.Or(err, m.process.Process.Signal(syscall.SIGTERM))
}
