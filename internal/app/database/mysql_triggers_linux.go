package database

import (
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
)

// Each table has triggers that mark it for the next reset, and that report its changed rows through the library.
// A trigger names the columns of its table, so it is replaced after the table has changed.

const triggerPrefix = "holdfast_"

// watchTables reads the catalog, and brings the triggers up to date.
func (m *mysql) watchTables(ctx context.Context) (err error) {
	if m.catalog, err = m.readCatalog(ctx); err != nil {
		return fmt.Errorf("read the tables of %s: %w", m.Title(), err)
	}
	for _, t := range m.catalog.Tables {
		var drops, creations, wanted []string
		for _, definition := range m.catalog.triggers(t) {
			name := fmt.Sprintf("%s%.8x", triggerPrefix, sha256.Sum256([]byte(definition)))
			wanted = append(wanted, name)
			if !slices.Contains(t.ownTriggers, name) {
				creations = append(creations, "CREATE TRIGGER "+tableName{t.Schema, name}.quoted()+" "+definition)
			}
		}
		for _, name := range t.ownTriggers {
			if !slices.Contains(wanted, name) {
				drops = append(drops, "DROP TRIGGER "+tableName{t.Schema, name}.quoted())
			}
		}
		if err := m.exec(ctx, append(drops, creations...)...); err != nil {
			return obstacle(fmt.Sprintf("%s cannot report the rows of %s: %v", m.Title(), t.quoted(), err))
		}
	}
	return nil
}

// triggerBody needs a table's ID and a statement. An error, as after the removal of a column in the same request, must
// not fail the program's statement.
const triggerBody = `BEGIN
  DECLARE CONTINUE HANDLER FOR SQLEXCEPTION DO holdfast_report(NULL);
  IF holdfast_touch(%d) THEN %s END IF;
END`

// triggers returns the definitions of a table's triggers, from BEFORE or AFTER on.
func (c *catalog) triggers(t *table) []string {
	define := func(when, body string) string { return when + " ON " + t.quoted() + " FOR EACH ROW " + body }
	guard := func(statement string) string { return fmt.Sprintf(triggerBody, t.id(), statement) }
	report := func(change, values string) string {
		return fmt.Sprintf("DO holdfast_report(JSON_OBJECT(%s, 'change', '%s', %s));", c.describe(t), change, values)
	}
	oldRow, newRow := "'old', "+t.object("OLD."), "'new', "+t.object("NEW.")
	all := []string{
		// An insert that fails also advances AUTO_INCREMENT.
		define("BEFORE INSERT", fmt.Sprintf("DO holdfast_touch(%d)", t.id())),
		define("AFTER INSERT", guard(report("INSERT", newRow))),
	}
	for _, event := range [][2]string{{"UPDATE", oldRow + ", " + newRow}, {"DELETE", oldRow}} {
		change, own := event[0], report(event[0], event[1])
		ask := func(isAfter bool) string { return fmt.Sprintf("DO holdfast_ask(%d);", cascadeQuestion(t, isAfter)) }
		cascades := t.cascadeCondition(change)
		switch {
		case cascades == "":
		case slices.Contains(t.Events, change): // the application's trigger may change the same tables
			own += fmt.Sprintf(" IF %s THEN DO holdfast_report(NULL); END IF;", cascades)
		default:
			before := fmt.Sprintf("IF %s THEN %s END IF;", cascades, ask(false))
			all = append(all, define("BEFORE "+change, guard(before)))
			withCascade := own + " " + ask(true)
			if slices.Contains(c.descendants(t), t) { // the answer includes the row itself
				withCascade = ask(true)
			}
			own = fmt.Sprintf("IF %s THEN %s ELSE %s END IF;", cascades, withCascade, own)
		}
		all = append(all, define("AFTER "+change, guard(own)))
	}
	return all
}

// cascadeCondition returns the condition under which an UPDATE or a DELETE of a row may change other tables, or "".
func (t *table) cascadeCondition(change string) string {
	var terms []string
	for _, key := range t.Cascades {
		if change == "DELETE" && key.OnDelete {
			return "TRUE"
		}
		if change == "UPDATE" && key.OnUpdate {
			terms = append(terms, fmt.Sprintf("NOT (BINARY OLD.%[1]s <=> BINARY NEW.%[1]s)", quoteName(key.Column)))
		}
	}
	return strings.Join(terms, " OR ")
}

// describe returns the arguments of JSON_OBJECT that are equal in all reports of a table.
func (c *catalog) describe(t *table) string {
	schema := t.Schema
	if schema == c.Databases[0] {
		schema = ""
	}
	var key []string
	for _, index := range t.Indexes {
		for _, name := range index {
			key = append(key, quoteText(name))
		}
		key = append(key, quoteText(""))
	}
	return fmt.Sprintf("'schema', %s, 'table', %s, 'key', JSON_ARRAY(%s), 'permanent', %t",
		quoteText(schema), quoteText(t.Name), strings.Join(key, ", "), !t.HasTransactions)
}

// object returns an expression for the columns of a row in JSON. prefix is OLD. or NEW., or is empty.
func (t *table) object(prefix string) string {
	var members []string
	for _, c := range t.Columns {
		members = append(members, quoteText(c.Name), fmt.Sprintf(valueFormat(c.Type), prefix+quoteName(c.Name)))
	}
	return "JSON_OBJECT(" + strings.Join(members, ", ") + ")"
}

// valueFormat returns the format of an expression for a value of a type. The result depends on no session's settings.
func valueFormat(dataType string) string {
	const isoTime = `, '%%Y-%%m-%%dT%%H:%%i:%%s.%%f')`
	switch dataType {
	case "tinyint", "smallint", "mediumint", "int", "bigint", "decimal", "float", "double", "bit", "year":
		return "%s + 0"
	case "datetime":
		return "DATE_FORMAT(%s" + isoTime
	case "timestamp":
		return "DATE_FORMAT(TIMESTAMP '1970-01-01 00:00:00' + INTERVAL UNIX_TIMESTAMP(%s) SECOND" + isoTime
	case "char", "varchar", "tinytext", "text", "mediumtext", "longtext", "json", "enum", "set", "date", "time", "uuid":
		return "IF(LENGTH(%[1]s) <= 65536, CONVERT(%[1]s USING utf8mb4), CONVERT(SHA2(%[1]s, 224) USING utf8mb4))"
	}
	return "CONVERT(IF(LENGTH(%[1]s) <= 32, HEX(%[1]s), SHA2(%[1]s, 224)) USING utf8mb4)"
}
