package database

import (
	"context"
	"hash/crc32"
	"slices"
	"strings"
)

// savedSchema has a copy of the tables of a template.
const savedSchema = "holdfast_saved"

// systemSchemas are the databases that are not the application's.
const systemSchemas = "('mysql', 'sys', 'information_schema', 'performance_schema', '" + savedSchema + "')"

// catalog describes the application's databases in MySQL.
type catalog struct {
	// Databases has the database with the most tables first.
	Databases []string
	Tables    []*table
	// Sequences are the quoted names of MariaDB's sequences.
	Sequences []string
}

type tableName struct{ Schema, Name string }

func (n tableName) quoted() string { return quoteName(n.Schema) + "." + quoteName(n.Name) }

// id identifies the table in the calls of its triggers.
func (n tableName) id() uint32 { return crc32.ChecksumIEEE([]byte(n.quoted())) }

type table struct {
	tableName
	// HasTransactions is false for an engine such as MyISAM, and KeepsHistory is true for system versioning.
	HasTransactions, KeepsHistory bool
	// IsInMemory is true if a restart empties the table.
	IsInMemory bool
	// NextID is the value of AUTO_INCREMENT, or "".
	NextID  string
	Columns []column
	// Indexes has the columns of each unique index. The first is the table's key: the primary key, if there is one.
	Indexes [][]string
	// Cascades are the foreign keys of other tables whose rows change with the rows of this table.
	Cascades []cascade
	// IsReferenced is true if any foreign key leads to the table.
	IsReferenced bool
	// Events are the statements for which the application has triggers, and ownTriggers are holdfast's triggers.
	Events      []string
	ownTriggers []string
}

type column struct {
	Name, Type  string
	IsGenerated bool
	IsRequired  bool
}

// cascade is one column of a foreign key with ON DELETE or ON UPDATE, followed by CASCADE or SET NULL.
type cascade struct {
	Child              tableName
	Column             string
	OnDelete, OnUpdate bool
}

func quoteName(name string) string { return "`" + strings.ReplaceAll(name, "`", "``") + "`" }

var literalEscapes = strings.NewReplacer(`\`, `\\`, "'", "''")

func quoteText(text string) string { return "'" + literalEscapes.Replace(text) + "'" }

// find returns nil if there is no such table.
func (c *catalog) find(match func(*table) bool) *table {
	if i := slices.IndexFunc(c.Tables, match); i >= 0 {
		return c.Tables[i]
	}
	return nil
}

// descendants returns the tables that the cascades of a table can reach.
func (c *catalog) descendants(parent *table) (found []*table) {
	for next := []*table{parent}; len(next) > 0; next = next[1:] {
		for _, key := range next[0].Cascades {
			child := c.find(func(t *table) bool { return t.tableName == key.Child })
			if child != nil && !slices.Contains(found, child) {
				found, next = append(found, child), append(next, child)
			}
		}
	}
	return found
}

// tableDetails are queries whose rows begin with a schema and a table, and what adds the rest of a row to that table.
var tableDetails = []struct {
	query string
	add   func(t *table, row []string)
}{
	{
		`SELECT table_schema, table_name, column_name, data_type, generation_expression, is_nullable
		FROM information_schema.columns WHERE table_schema NOT IN ` + systemSchemas + ` ORDER BY ordinal_position`,
		func(t *table, row []string) {
			t.Columns = append(t.Columns, column{row[0], row[1], row[2] != "", row[3] == "NO"})
		},
	},
	{
		`SELECT table_schema, table_name, GROUP_CONCAT(column_name ORDER BY seq_in_index SEPARATOR '\0')
		FROM information_schema.statistics WHERE table_schema NOT IN ` + systemSchemas + ` AND non_unique = 0
		GROUP BY table_schema, table_name, index_name HAVING COUNT(column_name) = COUNT(*)
		ORDER BY index_name = 'PRIMARY' DESC, index_name DESC`,
		func(t *table, row []string) { t.Indexes = append(t.Indexes, strings.Split(row[0], "\x00")) },
	},
	{
		`SELECT k.referenced_table_schema, k.referenced_table_name, k.table_schema, k.table_name,
			k.referenced_column_name, r.delete_rule, r.update_rule
		FROM information_schema.key_column_usage k JOIN information_schema.referential_constraints r
			ON r.constraint_schema = k.constraint_schema AND r.constraint_name = k.constraint_name
			AND r.table_name = k.table_name
		WHERE k.table_schema NOT IN ` + systemSchemas + ` AND r.constraint_schema NOT IN ` + systemSchemas + `
			AND k.referenced_table_name IS NOT NULL ORDER BY 3, 4, 5`,
		func(t *table, row []string) {
			changes := func(rule string) bool { return rule == "CASCADE" || rule == "SET NULL" }
			key := cascade{tableName{row[0], row[1]}, row[2], changes(row[3]), changes(row[4])}
			t.IsReferenced = true
			if key.OnDelete || key.OnUpdate {
				t.Cascades = append(t.Cascades, key)
			}
		},
	},
	{
		`SELECT trigger_schema, event_object_table, trigger_name, event_manipulation FROM information_schema.triggers
		WHERE trigger_schema NOT IN ` + systemSchemas + ` ORDER BY trigger_name`,
		func(t *table, row []string) {
			if strings.HasPrefix(row[0], triggerPrefix) {
				t.ownTriggers = append(t.ownTriggers, row[0])
			} else {
				t.Events = append(t.Events, row[1])
			}
		},
	},
}

// readDatabases returns a catalog whose tables have no details.
func (m *mysql) readDatabases(ctx context.Context) (*catalog, error) {
	schemas, err := m.query(ctx, `SELECT schema_name FROM information_schema.schemata
		WHERE schema_name NOT IN `+systemSchemas+` ORDER BY schema_name = '`+mysqlAccount+`', schema_name`)
	if err != nil {
		return nil, err
	}
	tables, err := m.query(ctx, `SELECT table_schema, table_name, table_type, engine, auto_increment
		FROM information_schema.tables WHERE table_schema NOT IN `+systemSchemas+` ORDER BY 1, 2`)
	if err != nil {
		return nil, err
	}
	c, sizes := &catalog{}, map[string]int{}
	for _, row := range tables {
		name, kind := tableName{row[0], row[1]}, row[2]
		switch kind {
		case "SEQUENCE":
			c.Sequences = append(c.Sequences, name.quoted())
		case "BASE TABLE", "SYSTEM VERSIONED":
			sizes[name.Schema]++
			c.Tables = append(c.Tables, &table{
				tableName: name, HasTransactions: row[3] == "InnoDB", KeepsHistory: kind != "BASE TABLE",
				IsInMemory: row[3] == "MEMORY", NextID: row[4],
			})
		}
	}
	for _, row := range schemas {
		c.Databases = append(c.Databases, row[0])
	}
	slices.SortStableFunc(c.Databases, func(a, b string) int { return sizes[b] - sizes[a] })
	return c, nil
}

func (m *mysql) readCatalog(ctx context.Context) (*catalog, error) {
	c, err := m.readDatabases(ctx)
	if err != nil {
		return nil, err
	}
	byName := map[tableName]*table{}
	for _, t := range c.Tables {
		byName[t.tableName] = t
	}
	for _, detail := range tableDetails {
		rows, err := m.query(ctx, detail.query)
		if err != nil {
			return nil, err
		}
		for _, row := range rows {
			if t := byName[tableName{row[0], row[1]}]; t != nil {
				detail.add(t, row[2:])
			}
		}
	}
	return c, nil
}
