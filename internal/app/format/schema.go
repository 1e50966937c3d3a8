package format

import (
	"regexp"
	"slices"
)

// schemaStatement matches a statement that changes a schema, or that reads a database's catalog.
var schemaStatement = regexp.MustCompile(`(?i)\b(?:CREATE|ALTER|DROP) (?:OR REPLACE |UNIQUE )?` +
	`(?:TABLE|INDEX|TYPE|SEQUENCE|EXTENSION|SCHEMA|VIEW|FUNCTION|TRIGGER)\b|` +
	`\b(?:information_schema|pg_catalog|pg_(?:class|attribute|namespace|type|index|constraint|enum)|sqlite_master)\b|` +
	`\bSHOW (?:FULL |CREATE )?(?:TABLES?|COLUMNS|FIELDS|INDEX|KEYS)\b`)

// HasSchemaStatement reports whether a request, or a line of a log, has a statement about a schema. An ORM may send
// hundreds of those when it starts.
func HasSchemaStatement(text string) bool { return schemaStatement.MatchString(text) }

// withoutSchemaLog keeps only the last of the lines that log such statements, because that one may have failed.
func withoutSchemaLog(lines []string) (kept []string) {
	hasLast := false
	for _, line := range slices.Backward(lines) {
		isLog := HasSchemaStatement(line) && !IsErrorMessage(line)
		if !isLog || !hasLast {
			kept = append(kept, line)
		}
		hasLast = hasLast || isLog
	}
	slices.Reverse(kept)
	return kept
}
