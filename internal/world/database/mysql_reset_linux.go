package database

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// After most runs, only the tables that were written to are emptied and filled from their copies. If a run has done
// anything else, such as DDL, the server restarts on restored files.

const (
	// savedFile is in the data directory, and so is kept with it.
	savedFile = "holdfast.json"
	// maxCopiedRows is the size from which a table takes longer to fill than the server takes to restart.
	maxCopiedRows = 20_000
	// lastOwnID is above the IDs of holdfast's own connections.
	lastOwnID = 100
)

// savedData describes the data of a template.
type savedData struct {
	Catalog *catalog
	// Refills has the statements that restore each table, by its quoted name. A table without any needs a restart.
	Refills map[string][]string
	// Sequences has the statements that restore all sequences.
	Sequences []string
}

func readSavedData(dir string) (saved *savedData, err error) {
	text, err := os.ReadFile(filepath.Join(dir, savedFile))
	if err != nil {
		return nil, err
	}
	return saved, json.Unmarshal(text, &saved)
}

// refillsOfMemory returns the statements that restore the tables which a restart has emptied.
func (s *savedData) refillsOfMemory() (statements []string) {
	for _, t := range s.Catalog.Tables {
		if t.IsInMemory {
			statements = append(statements, s.Refills[t.quoted()]...)
		}
	}
	return statements
}

// saveData copies the tables. It also fills each from its copy, so that the first run of a server finds the same pages
// and statistics as later runs.
func (m *mysql) saveData(ctx context.Context) error {
	saved := savedData{Catalog: m.catalog, Refills: map[string][]string{}}
	if err := m.exec(ctx, "CREATE DATABASE "+savedSchema); err != nil {
		return err
	}
	for i, t := range m.catalog.Tables {
		refill, err := m.copyTable(ctx, t, fmt.Sprint(savedSchema, ".t", i))
		if err != nil {
			return err
		}
		if err := m.exec(ctx, append(slices.Clone(refill), "ANALYZE TABLE "+t.quoted())...); err != nil {
			return err
		}
		saved.Refills[t.quoted()] = refill
	}
	for _, name := range m.catalog.Sequences {
		rows, err := m.query(ctx, "SELECT next_not_cached_value FROM "+name)
		if err != nil {
			return err
		}
		saved.Sequences = append(saved.Sequences, "ALTER SEQUENCE "+name+" RESTART WITH "+rows[0][0])
	}
	text, err := json.Marshal(saved)
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(m.dir, savedFile), text, 0o600)
}

// copyTable returns the statements that restore a table, or none if the server must restart for that.
func (m *mysql) copyTable(ctx context.Context, t *table, copyName string) (refill []string, err error) {
	rows, err := m.query(ctx, "SELECT COUNT(*) FROM "+t.quoted())
	if err != nil {
		return nil, err
	}
	count, _ := strconv.Atoi(rows[0][0]) // the server has printed a number
	firesTrigger := count > 0 && slices.Contains(t.Events, "INSERT")
	if count > maxCopiedRows || firesTrigger || t.KeepsHistory {
		return nil, nil
	}
	refill = []string{"TRUNCATE TABLE " + t.quoted()}
	if count > 0 {
		var names []string
		for _, c := range t.Columns {
			if !c.IsGenerated {
				names = append(names, quoteName(c.Name))
			}
		}
		list := strings.Join(names, ", ")
		err = m.exec(ctx, fmt.Sprintf("CREATE TABLE %s AS SELECT %s FROM %s", copyName, list, t.quoted()))
		refill = append(refill, fmt.Sprintf("INSERT INTO %s (%s) SELECT %[2]s FROM %s", t.quoted(), list, copyName))
	}
	if t.NextID != "" && t.NextID != "1" {
		refill = append(refill, "ALTER TABLE "+t.quoted()+" AUTO_INCREMENT = "+t.NextID)
	}
	return refill, err
}

func (m *mysql) reset(ctx context.Context) (err error) {
	if m.saved == nil || m.Err() != nil || !m.IsStarted() || m.refill(ctx) != nil {
		if err := m.start(ctx); err != nil {
			return err
		}
		if m.cleanSettings, err = m.readSettings(ctx); err != nil {
			return err
		}
	}
	m.beginRun()
	if m.saved != nil {
		m.catalog = m.saved.Catalog
	} else if m.catalog, err = m.readDatabases(ctx); err != nil {
		return err
	}
	if _, err := m.reader.ExecContext(ctx, "START TRANSACTION WITH CONSISTENT SNAPSHOT"); err != nil {
		return err
	}
	renumbered, err := m.query(ctx, fmt.Sprintf("SELECT holdfast_begin_run(%d)", lastOwnID))
	if err != nil {
		return err
	}
	if renumbered[0][0] != "1" {
		return errors.New("this build does not let holdfast number its connections; install another build")
	}
	m.cleanCounters, err = m.readCounters(ctx)
	m.seenCounters = m.cleanCounters
	return err
}

var errNeedsRestart = errors.New("the run has changed more than rows")

// refill restores the tables that the latest run has written to. After an error, the server must restart.
func (m *mysql) refill(ctx context.Context) error {
	if err := m.endSessions(ctx); err != nil {
		return err
	}
	if counters, err := m.readCounters(ctx); err != nil || counters != m.cleanCounters {
		return errors.Join(err, errNeedsRestart)
	}
	if m.mayHaveSetGlobal {
		if settings, err := m.readSettings(ctx); err != nil || settings != m.cleanSettings {
			return errors.Join(err, errNeedsRestart)
		}
	}
	statements := slices.Clone(m.saved.Sequences)
	for _, t := range m.touchedTables() {
		refill := m.saved.Refills[t.quoted()]
		if len(refill) == 0 {
			return errNeedsRestart
		}
		statements = append(append(statements, refill...), "ANALYZE TABLE "+t.quoted())
	}
	return m.exec(ctx, statements...)
}

func (m *mysql) touchedTables() (touched []*table) {
	c := m.saved.Catalog
	for _, t := range c.Tables {
		if !m.shared.touched[int(t.id())%len(m.shared.touched)] {
			continue
		}
		for _, changed := range append(c.descendants(t), t) {
			if !slices.Contains(touched, changed) {
				touched = append(touched, changed)
			}
		}
	}
	return touched
}

// endSessions ends the sessions whose clients have gone, and the snapshot of the run.
func (m *mysql) endSessions(ctx context.Context) error {
	for _, session := range m.liveSessions() {
		if state := session.State(); state != Reading && state != Gone {
			_ = m.exec(ctx, fmt.Sprint("KILL ", session.id)) // it may have ended meanwhile
		}
	}
	err := m.await(ctx, func() (bool, error) {
		m.releaseSessions()
		for _, session := range m.liveSessions() {
			session.Await(time.Millisecond)
		}
		return len(m.liveSessions()) == 0, nil
	})
	if err == nil {
		_, err = m.reader.ExecContext(ctx, "COMMIT")
	}
	return err
}

// rowCounters matches the counters of the statements that change nothing but rows and their own session.
var rowCounters = regexp.MustCompile(`^Com_(select|insert|update|delete|replace|load|do|begin|commit|rollback|` +
	`savepoint|release_savepoint|set_option|show|stmt|call_procedure|compound_sql|admin_commands|change_db|kill|` +
	`lock_tables|unlock_tables|prepare_sql|execute|dealloc_sql|signal|resignal|get_diagnostics|empty_query|` +
	`explain_other|checksum|ha|help)(_|$)`)

// readCounters returns a text that changes with every other statement, also in a stored procedure.
func (m *mysql) readCounters(ctx context.Context) (string, error) {
	rows, err := m.query(ctx, `SHOW GLOBAL STATUS LIKE 'Com\_%'`)
	isUninteresting := func(row []string) bool { return row[1] == "0" || rowCounters.MatchString(row[0]) }
	return fmt.Sprint(slices.DeleteFunc(rows, isUninteresting)), err
}

func (m *mysql) readSettings(ctx context.Context) (string, error) {
	rows, err := m.query(ctx, "SHOW GLOBAL VARIABLES")
	return fmt.Sprint(rows), err
}
