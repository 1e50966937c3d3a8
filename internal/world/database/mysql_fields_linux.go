package database

import (
	"context"
	"errors"
	"fmt"
	"strings"
)

// The fields of a session that the library reads. Its mysql.h has the same constants.
const (
	insertIDField = iota
	hasInsertIDField
	rowCountField
	rollbackCountField
	undoRecordsField
	sqlModeField
)

// locateFields gives each field of holdfast's own session some known values, by which the library finds it.
func (m *mysql) locateFields(ctx context.Context) error {
	const probe, anyID = "mysql.holdfast_probe", 0x686f6c6466617374
	locate := func(field int, value any) string { return fmt.Sprintf("DO holdfast_locate(%d, %v)", field, value) }
	insert := func(rows int) string { return "INSERT INTO " + probe + " VALUES (0)" + strings.Repeat(", (0)", rows-1) }
	statements := []string{
		locate(insertIDField, fmt.Sprintf("LAST_INSERT_ID(%d)", anyID)),
		locate(hasInsertIDField, "LAST_INSERT_ID(1)"),
		locate(hasInsertIDField, 0),
		locate(insertIDField, 1),
		"SET @mode = @@sql_mode, sql_mode = 13", locate(sqlModeField, 13),
		"SET sql_mode = 7", locate(sqlModeField, 7), "SET sql_mode = @mode",
		"CREATE TEMPORARY TABLE " + probe + " (n int) ENGINE = InnoDB",
		// No count of statements may equal the engine's count of rollbacks.
		"BEGIN", "ROLLBACK", "BEGIN", insert(1), "ROLLBACK",
	}
	for round := range 3 {
		statements = append(statements,
			"BEGIN", insert(7+round), locate(rowCountField, 7+round), locate(rowCountField, 0),
			// Other counts of the transaction's rows do not fall with a partial rollback.
			"SAVEPOINT probe", insert(2), "ROLLBACK TO probe", insert(4), locate(undoRecordsField, 11+round),
			"ROLLBACK", locate(rollbackCountField, round+2))
	}
	statements = append(statements, "DROP TEMPORARY TABLE "+probe, "SELECT 1", locate(rowCountField, -1))
	if err := m.exec(ctx, statements...); err != nil {
		return err
	}
	hasAll, err := m.query(ctx, fmt.Sprintf("SELECT holdfast_locate(%d, 0)", hasInsertIDField))
	if err == nil && hasAll[0][0] != "1" {
		return errors.New("this build does not let holdfast follow its transactions; install another build")
	}
	return err
}
