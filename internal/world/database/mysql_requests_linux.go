package database

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/internal/world/framing"
)

// mysqlRun is what the requests of one run have shown.
type mysqlRun struct {
	// mayHaveDefined is true after a request that may have changed the catalog. definers are the sessions that have
	// prepared such a statement.
	mayHaveDefined   bool
	definers         map[uint32]bool
	mayHaveSetGlobal bool
	// statementTimeout is the shortest one that was named, or 0.
	statementTimeout time.Duration
	// chosen is the database that the first login with a name has got while there were no tables.
	chosen string
	// aliases are the unknown names that have led to another database.
	aliases []string
	// images has the state of the child tables before each session's latest cascade.
	images   map[uint32]*image
	obstacle error
}

func (m *mysql) beginRun() {
	m.mysqlRun = mysqlRun{definers: map[uint32]bool{}, images: map[uint32]*image{}}
	m.noteTimeouts([]byte(strings.ToLower(strings.ReplaceAll(strings.Join(m.template.Settings, " "), "-", "_"))))
	m.shared.longestWait.Store(0)
	clear(m.shared.touched[:])
	clear(m.shared.refused[:])
}

// The commands that prepare and execute a statement, and their place in a request.
const prepareCommand, executeCommand, commandAt = 0x16, 0x17, 4

// isDefinition matches a query that is DDL. The catalog is read only after a series of those.
var isDefinition = regexp.MustCompile(`^(?s:.){4}\x03(\x00\x01)?\s*(create|alter|drop|rename)\s`)

func (m *mysql) prepare(ctx context.Context, connection framing.Status, request []byte) error {
	if len(request) <= commandAt {
		return nil
	}
	command, text := request[commandAt], lowerASCII(request)
	if !isDefinition.Match(text) {
		if err := m.updateCatalog(ctx); err != nil {
			return err
		}
	}
	mayDefine := hasKeyword(text, "create", "alter", "drop", "rename", "call", "execute")
	if command == prepareCommand && mayDefine {
		m.definers[connection.Session] = true
	}
	m.mayHaveDefined = m.mayHaveDefined || mayDefine || command == executeCommand && m.definers[connection.Session]
	namesGlobal := bytes.Contains(text, []byte("global")) || bytes.Contains(text, []byte("persist"))
	m.mayHaveSetGlobal = m.mayHaveSetGlobal || mayDefine || namesGlobal
	m.noteTimeouts(text)
	return nil
}

// lowerASCII leaves other bytes as they are, because a request is not all text.
func lowerASCII(b []byte) []byte {
	lower := bytes.Clone(b)
	for i, c := range lower {
		if 'A' <= c && c <= 'Z' {
			lower[i] += 'a' - 'A'
		}
	}
	return lower
}

// hasKeyword reports whether a text has one of some words before white space. That leaves out create_time.
func hasKeyword(text []byte, words ...string) bool {
	return slices.ContainsFunc(words, func(word string) bool {
		for _, rest, ok := bytes.Cut(text, []byte(word)); ok; _, rest, ok = bytes.Cut(rest, []byte(word)) {
			if len(rest) > 0 && rest[0] <= ' ' {
				return true
			}
		}
		return false
	})
}

// updateCatalog reads the catalog again if a statement has changed it.
func (m *mysql) updateCatalog(ctx context.Context) error {
	if !m.mayHaveDefined {
		return nil
	}
	m.mayHaveDefined = slices.ContainsFunc(m.liveSessions(), func(s Session) bool { return s.State().IsParked() })
	counters, err := m.readCounters(ctx)
	if err != nil || counters == m.seenCounters {
		return err
	}
	if m.saved == nil {
		m.catalog, err = m.readDatabases(ctx)
	} else {
		err = m.watchTables(ctx)
	}
	if err == nil {
		m.seenCounters, err = m.readCounters(ctx)
	}
	return err
}

var statementTimeouts = regexp.MustCompile(`max_(statement|execution)_time\s*:?[=(]\s*([\d.]+)`)

func (m *mysql) noteTimeouts(text []byte) {
	units := map[string]time.Duration{"statement": time.Second, "execution": time.Millisecond}
	for _, match := range statementTimeouts.FindAllSubmatch(text, -1) {
		number, _ := strconv.ParseFloat(string(match[2]), 64) // the server refuses anything else
		if limit := time.Duration(number * float64(units[string(match[1])])); limit > 0 {
			m.statementTimeout = min(cmp.Or(m.statementTimeout, limit), limit)
		}
	}
}

// Seed implements [framing.Host].
func (m *mysql) Seed() uint64 { return m.seed }

// Database implements [framing.Host]. Once there are tables, an unknown name leads to the database that has most
// of them.
// Before that, the first name that a client asks for is created, because tools such as Flyway look it up.
func (m *mysql) Database(name string) string {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	m.obstacle = cmp.Or(m.obstacle, m.updateCatalog(ctx))
	c := m.catalog
	if c == nil || len(c.Databases) == 0 {
		return name
	}
	isSame := func(database string) bool { return strings.EqualFold(database, name) }
	existing := slices.IndexFunc(c.Databases, isSame)
	main := c.Databases[0]
	if len(c.Tables) == 0 {
		main = cmp.Or(m.chosen, main)
	}
	switch {
	case strings.Contains(systemSchemas, quoteText(strings.ToLower(name))):
		return name
	case name == "":
		return main
	case existing >= 0 && name != mysqlAccount:
		return c.Databases[existing]
	case len(c.Tables) == 0 && m.chosen == "" && existing < 0:
		m.chosen, m.mayHaveDefined = name, true
		_ = m.exec(ctx, "CREATE DATABASE "+quoteName(name)) // the login reports a name that is not valid
		return name
	case len(c.Tables) == 0:
		m.chosen = main
	}
	if name != main && !slices.Contains(m.aliases, name) {
		m.aliases = append(m.aliases, name)
	}
	return main
}

// onlyInMySQL matches the errors with which MariaDB refuses common SQL of MySQL 8.
var onlyInMySQL = regexp.MustCompile(`(?i)Unknown collation: 'utf8mb4_\w*0900_\w+'|` +
	`Unknown system variable '(transaction_isolation|transaction_read_only|max_execution_time)'|` +
	`FUNCTION \S+\.(UUID_TO_BIN|BIN_TO_UUID|ANY_VALUE|REGEXP_LIKE) does not exist|` +
	"to use near '(>>?\\s*['\"]\\$|SHARE\\b|OF\\s|MEMBER OF|AS [`\\w]+\\s+ON DUPLICATE)")

// NoteError implements [framing.Host].
func (m *mysql) NoteError(message string) {
	if refusal := onlyInMySQL.FindString(message); refusal != "" && m.template.IsMariaDB {
		const format = "the installed server is MariaDB, which refuses SQL of MySQL 8 (%s). Install MySQL 8, " +
			"for example with conda install -c conda-forge %s, and put its mysqld first in PATH"
		refusal = strings.Replace(refusal, "to use near '", "a syntax error at ", 1)
		m.obstacle = cmp.Or(m.obstacle, error(obstacle(fmt.Sprintf(format, refusal, mariaDBPackages.conda))))
	}
	for _, name := range m.aliases {
		if strings.Contains(message, "Unknown database '"+name+"'") || strings.HasPrefix(message, "Table '"+name+".") {
			const format = "a statement names the database %s, but the migration has used another one. " +
				"Let the migration connect to that name, as in --migrate 'mysql %[1]s < schema.sql'"
			m.obstacle = cmp.Or(m.obstacle, error(obstacle(fmt.Sprintf(format, name))))
		}
	}
}

// Obstacle implements [Host].
func (m *mysql) Obstacle() error {
	waited := time.Duration(m.shared.longestWait.Load()) * time.Microsecond
	if m.obstacle == nil && m.statementTimeout > 0 && waited >= m.statementTimeout {
		return obstacle(fmt.Sprintf("a statement has waited for longer than the timeout of %v in max_statement_time "+
			"or max_execution_time, which does not run in virtual time. For the test, remove that setting, "+
			"or use innodb_lock_wait_timeout", m.statementTimeout))
	}
	return m.obstacle
}
