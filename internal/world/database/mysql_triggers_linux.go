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
		for _, definition := range m.catalog.triggers(t, m.template.IsMariaDB) {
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

// triggerBody needs a condition and a statement. An error, as after the removal of a column in the same request, must
// not fail the program's statement.
const triggerBody = `IF %s THEN BEGIN
  DECLARE CONTINUE HANDLER FOR SQLEXCEPTION ` + reportUnknown + `
  %s
END; END IF`

const reportUnknown = "DO holdfast_report(NULL, NULL, NULL);"

// triggerEvents and the two bits describe a trigger to the library, whose mysql.h has the same constants.
var triggerEvents = map[string]int{"BEFORE INSERT": 1, "AFTER INSERT": 2, "AFTER DELETE": 3}

const hasOtherTrigger, keepsIdenticalRows = 4, 8

// touch returns the call with which a trigger begins.
func (t *table) touch(when string) string {
	bits := triggerEvents[when]
	if change, isAfter := strings.CutPrefix(when, "AFTER "); isAfter && slices.Contains(t.Events, change) {
		bits |= hasOtherTrigger
	}
	// Only in such a table does REPLACE update a row in place, and then it does not count an identical row twice.
	hasOwnTrigger := slices.Contains(t.Events, "INSERT") || slices.Contains(t.Events, "DELETE")
	isOrdinary := t.HasTransactions && !t.KeepsHistory
	if isOrdinary && len(t.Indexes) == 1 && !t.IsReferenced && !hasOwnTrigger {
		bits |= keepsIdenticalRows
	}
	return fmt.Sprintf("holdfast_touch(%d, %d)", t.id(), bits)
}

// triggers returns the definitions of a table's triggers, from BEFORE or AFTER on.
func (c *catalog) triggers(t *table, isMariaDB bool) []string {
	define := func(when, body string) string { return when + " ON " + t.quoted() + " FOR EACH ROW " + body }
	guard := func(when, statement string) string {
		body := fmt.Sprintf(triggerBody, t.touch(when), statement)
		if isMariaDB && when == "AFTER UPDATE" {
			body = t.refusingNull(body)
		}
		return define(when, body)
	}
	report := func(change, values string) string {
		const zone = "'zone', TIMESTAMPDIFF(SECOND, UTC_TIMESTAMP(), NOW())"
		return fmt.Sprintf("DO holdfast_report(JSON_OBJECT(%s, 'change', '%s', %s), %s);",
			c.describe(t), change, zone, values)
	}
	oldRow, newRow := t.object("OLD."), t.object("NEW.")
	all := []string{
		// An insert that fails also advances AUTO_INCREMENT.
		define("BEFORE INSERT", "DO "+t.touch("BEFORE INSERT")),
		guard("AFTER INSERT", report("INSERT", "NULL, "+newRow)),
	}
	for _, event := range [][2]string{{"UPDATE", oldRow + ", " + newRow}, {"DELETE", oldRow + ", NULL"}} {
		change, own := event[0], report(event[0], event[1])
		ask := func(isAfter bool) string { return fmt.Sprintf("DO holdfast_ask(%d);", cascadeQuestion(t, isAfter)) }
		cascades := t.cascadeCondition(change)
		switch {
		case cascades == "":
		case slices.Contains(t.Events, change): // the application's trigger may change the same tables
			own += fmt.Sprintf(" IF %s THEN %s END IF;", cascades, reportUnknown)
		default:
			before := fmt.Sprintf("IF %s THEN %s END IF;", cascades, ask(false))
			all = append(all, guard("BEFORE "+change, before))
			withCascade := own + " " + ask(true)
			if slices.Contains(c.descendants(t), t) { // the answer includes the row itself
				withCascade = ask(true)
			}
			own = fmt.Sprintf("IF %s THEN %s ELSE %s END IF;", cascades, withCascade, own)
		}
		all = append(all, guard("AFTER "+change, own))
	}
	return all
}

// refuseNull has the code of "Column cannot be null". Package runner looks for its text.
const refuseNull = "SIGNAL SQLSTATE '23000' SET MYSQL_ERRNO = 1048, " +
	"MESSAGE_TEXT = 'holdfast refuses NULL for a NOT NULL column'"

// refusingNull adds a check to the body of a trigger. In a table with triggers, MariaDB accepts NULL for any column
// until they have run, and checks the row then. An UPDATE of several tables omits that check for the rows that it
// defers, and stores the empty value. Only then does a trigger still see NULL after the update.
func (t *table) refusingNull(body string) string {
	terms := []string{"FALSE"}
	for _, c := range t.Columns {
		if c.IsRequired {
			terms = append(terms, "NEW."+quoteName(c.Name)+" <=> NULL")
		}
	}
	return fmt.Sprintf("BEGIN %s; IF %s THEN %s; END IF; END", body, strings.Join(terms, " OR "), refuseNull)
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
	const isoTime = `, '%%Y-%%m-%%dT%%H:%%i:%%s.%%f`
	switch dataType {
	case "tinyint", "smallint", "mediumint", "int", "bigint", "decimal", "float", "double", "bit", "year":
		return "%s + 0"
	case "datetime":
		return "DATE_FORMAT(%s" + isoTime + "')"
	case "timestamp":
		return "DATE_FORMAT(TIMESTAMP '1970-01-01 00:00:00' + INTERVAL UNIX_TIMESTAMP(%s) SECOND" + isoTime + "Z')"
	case "char", "varchar", "tinytext", "text", "mediumtext", "longtext", "json", "enum", "set", "date", "time", "uuid":
		return "IF(LENGTH(%[1]s) <= 65536, CONVERT(%[1]s USING utf8mb4), CONVERT(SHA2(%[1]s, 224) USING utf8mb4))"
	}
	return "CONVERT(IF(LENGTH(%[1]s) <= 32, HEX(%[1]s), SHA2(%[1]s, 224)) USING utf8mb4)"
}
