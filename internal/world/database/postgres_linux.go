package database

import (
	"bytes"
	"context"
	"database/sql"
	_ "embed"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/holdfast-io/holdfast/internal/world/framing"
)

const (
	postgresDriver = "pgx"
	// superuser also names the database that programs use.
	superuser = framing.ManagedPostgresName
)

// reportRowsSQL makes PostgreSQL report the rows that each statement changes, in its present and its future tables.
// A superuser runs it once, as one query. The application tester takes those notices out of the replies.
//
//go:embed report_rows.sql
var reportRowsSQL string

func postgresProduct() product {
	return product{
		driver: postgresDriver, socket: ".s.PGSQL.5432", refusesRoot: true,
		// On SIGQUIT the postmaster ends its children and frees its shared memory, which SIGKILL would leave behind.
		quit: syscall.SIGQUIT, interrupt: syscall.SIGUSR1,
		initialize: (*Template).initializePostgres,
		newEngine:  func(s *Server) engine { return &postgres{Server: s} },
	}
}

// postgresSettings make a server start quickly, write little, and do nothing by itself.
var postgresSettings = []string{
	"listen_addresses=", "unix_socket_directories=.", "max_connections=200", "shared_buffers=16MB",
	"dynamic_shared_memory_type=mmap", // in the data directory, and removed with it
	"fsync=off", "full_page_writes=off", "wal_init_zero=off", "checkpoint_timeout=1d", "bgwriter_lru_maxpages=0",
	"autovacuum=off", "max_parallel_workers_per_gather=0", "max_parallel_maintenance_workers=0", "jit=off",
	"max_logical_replication_workers=0", "restart_after_crash=off",
	"log_min_messages=fatal", "log_min_error_statement=panic", // statements may have secrets
}

// initializePostgres chooses a locale for the classes of characters. Texts sort by their bytes on every machine.
func (t *Template) initializePostgres(ctx context.Context) (remarks []string, err error) {
	initdb := func(ctype string) error {
		return t.run(ctx, filepath.Join(filepath.Dir(t.Program), "initdb"),
			"--pgdata", t.Data, "--username", superuser, "--auth", "trust", "--encoding", "UTF8", "--locale", "C",
			"--lc-ctype", ctype, "--wal-segsize", "1", "--no-sync", "--no-instructions")
	}
	const unicodeLocale = "C.UTF-8"
	if err := initdb(unicodeLocale); err == nil || !strings.Contains(err.Error(), unicodeLocale) {
		return nil, err
	}
	return []string{"the case of letters outside ASCII in PostgreSQL: the locale C.UTF-8 is missing"}, initdb("C")
}

// postgres restarts before each run, with the changed files restored. That resets everything, including sequences,
// roles and transaction IDs, and takes about the same time for any number of tables.
type postgres struct {
	*Server
	// roles are the roles that are known to exist.
	roles map[string]bool
}

func (p *postgres) reset(ctx context.Context) error {
	p.roles = map[string]bool{superuser: true}
	return p.restart(ctx, p.arguments(), postgresEnvironment, p.isReady)
}

// Under a user ID without an account, dblink would fail without PGUSER before its connection is refused and recorded.
var postgresEnvironment = []string{"PGUSER=" + superuser}

func (p *postgres) arguments() []string {
	args := []string{"-D", p.dir}
	for _, setting := range slices.Concat(postgresSettings, p.template.Settings) {
		args = append(args, "-c", setting)
	}
	if p.template.Release >= 18 {
		args = append(args, "-c", "io_method=sync")
	}
	return args
}

// isReady reads the status in the postmaster's file, as pg_ctl does. A connection would use up a session's ID.
func (p *postgres) isReady() (bool, error) {
	status, _ := os.ReadFile(filepath.Join(p.dir, "postmaster.pid")) // it may not exist yet
	return bytes.Contains(status, []byte("\nready")), nil
}

// prepare lets any user log in. A role that does not exist becomes a superuser, and any other keeps its privileges.
func (p *postgres) prepare(ctx context.Context, connection framing.Status, _ []byte) error {
	name := connection.User
	if isLogin := name != "" && connection.Session == 0; !isLogin || p.roles[name] {
		return nil
	}
	p.roles[name] = true
	err := p.exec(ctx, `CREATE ROLE "`+strings.ReplaceAll(name, `"`, `""`)+`" LOGIN SUPERUSER`)
	const duplicateObject = "42710"
	var refusal interface{ SQLState() string }
	if err == nil || errors.As(err, &refusal) && refusal.SQLState() == duplicateObject {
		return nil
	}
	return fmt.Errorf("create the role %s in PostgreSQL: %w", name, err)
}

func (p *postgres) finish(ctx context.Context) (remarks []string, err error) {
	if err := p.exec(ctx, reportRowsSQL); err != nil {
		return nil, fmt.Errorf("make PostgreSQL report changed rows: %w", err)
	}
	skipped, err := p.adoptSettings(ctx)
	if err != nil {
		return nil, fmt.Errorf("apply the settings of the migration's database: %w", err)
	}
	if skipped != "" {
		remarks = append(remarks, "what the migration sets for "+skipped+": every name leads to one database. "+
			"Write ALTER DATABASE postgres")
	}
	_ = p.process.Process.Signal(syscall.SIGINT) // its state shows a failure
	return remarks, nil
}

// disconnect has nothing to do, because each statement has a connection of its own.
func (*postgres) disconnect() {}

// exec runs statements as the superuser.
func (p *postgres) exec(ctx context.Context, statements string) error {
	return p.asSuperuser(ctx, func(ctx context.Context, db *sql.DB) error {
		_, err := db.ExecContext(ctx, statements)
		return err
	})
}

func (p *postgres) asSuperuser(ctx context.Context, use func(context.Context, *sql.DB) error) error {
	// The options override what the user's environment and a migration may have set.
	options := url.Values{
		"host": {p.dir}, "port": {"5432"}, "sslmode": {"disable"}, "target_session_attrs": {"any"},
		"options": {"-c default_transaction_read_only=off"},
	}
	query := strings.ReplaceAll(options.Encode(), "+", "%20")
	db, err := sql.Open(postgresDriver, "postgres://"+superuser+"@/"+superuser+"?"+query)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	return errors.Join(use(ctx, db), db.Close())
}
