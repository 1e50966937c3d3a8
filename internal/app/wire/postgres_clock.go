package wire

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
)

// PostgreSQL's clock cannot be set, so each use of it is replaced with an expression that reads a session parameter:
//
//	CAST(CASE WHEN the parameter is set THEN the time in it ELSE now() END AS timestamptz)
//
// This form is valid wherever a function call is, and gives a column the same name and type. In a session without the
// parameter it has the original meaning, which matters for a default or a function that stays in the database.

// clockParameter is an array with the start of the transaction and the start of the statement.
const clockParameter = "holdfast.clock"

// clockUse is a function or a keyword that reads the clock.
type clockUse struct {
	// element is the index in [clockParameter].
	element int
	sqlType string
	// isFunction is false for a keyword, which has no parentheses unless it has a precision.
	isFunction bool
}

const transactionStart, statementStart = 1, 2

var clockUses = map[string]clockUse{
	"NOW":                   {transactionStart, "timestamptz", true},
	"TRANSACTION_TIMESTAMP": {transactionStart, "timestamptz", true},
	"STATEMENT_TIMESTAMP":   {statementStart, "timestamptz", true},
	"CURRENT_TIMESTAMP":     {transactionStart, "timestamptz", false},
	"LOCALTIMESTAMP":        {transactionStart, "timestamp", false},
	"CURRENT_DATE":          {transactionStart, "date", false},
	"CURRENT_TIME":          {transactionStart, "timetz", false},
	"LOCALTIME":             {transactionStart, "time", false},
}

var (
	// irreplaceableClock matches the uses of the clock that have no replacement. Some advance during a statement.
	irreplaceableClock = regexp.MustCompile(
		`(?i)\b(?:clock_timestamp|timeofday|age)\s*\(|'(?:now|today|tomorrow|yesterday)'`)
	// replaceableClock matches the entries of [clockUses], also in a string that a function executes.
	replaceableClock = regexp.MustCompile(`(?i)\b(?:(?:now|(?:transaction|statement)_timestamp)"?\s*\(|` +
		`(?:current_(?:timestamp|date|time)|localtime(?:stamp)?)\b)`)
)

// SetClock returns the statement that gives a PostgreSQL session the times for [ReplaceClock].
func SetClock(transaction, statement time.Time) string {
	const layout = "2006-01-02T15:04:05.000000Z"
	return fmt.Sprintf("SET %s = '{%s,%s}'", clockParameter, transaction.UTC().Format(layout),
		statement.UTC().Format(layout))
}

// IrreplaceableClock returns the first use of PostgreSQL's clock that [ReplaceClock] cannot replace, or "".
func IrreplaceableClock(sql string) string {
	use := strings.ToLower(irreplaceableClock.FindString(sql))
	if name, isCall := strings.CutSuffix(use, "("); isCall {
		return strings.TrimSpace(name) + "()"
	}
	return use
}

// ReadsRealClock reports whether a definition in PostgreSQL's catalog may read the clock in another way than through
// an expression of [ReplaceClock].
func ReadsRealClock(definition string) bool {
	const mentionsPerReplacement = 2
	replaced := strings.Count(definition, "'"+clockParameter+"'") / mentionsPerReplacement
	return IrreplaceableClock(definition) != "" || len(replaceableClock.FindAllString(definition, -1)) > replaced
}

// ReplaceClock returns PostgreSQL statements that read the times of [SetClock] instead of the server's clock.
// backslashes is true if standard_conforming_strings is off.
func ReplaceClock(sql string, backslashes bool) string {
	if !replaceableClock.MatchString(sql) {
		return sql
	}
	tokens := slices.Collect(dialect{backslashes: backslashes}.tokens(sql))
	var out strings.Builder
	copied := 0
	replace := func(first, last token, text string) {
		out.WriteString(sql[copied:first.offset])
		out.WriteString(text)
		copied = last.end()
	}
	for i, t := range tokens {
		if t.offset < copied {
			continue
		}
		if tag, code, ok := codeBlock(tokens, i); ok {
			replace(t, t, tag+ReplaceClock(code, backslashes)+tag)
		} else if call, ok := clockCallAt(tokens, i); ok {
			first, last := tokens[i], tokens[i+call.length-1]
			replace(first, last, call.replacement(sql[first.offset:last.end()]))
		}
	}
	return out.String() + sql[copied:]
}

// codeBlock returns the parts of the token at i, if that is the body of a function or of DO in dollar quotes.
// Any other string is data.
func codeBlock(tokens []token, i int) (tag, code string, ok bool) {
	t := tokens[i]
	followsLanguage := tokenAt(tokens, i-3).is("DO") && tokenAt(tokens, i-2).is("LANGUAGE")
	isBody := tokenAt(tokens, i-1).is("AS") || tokenAt(tokens, i-1).is("DO") || followsLanguage
	if !isBody || t.kind != literal || t.text[0] != '$' {
		return "", "", false
	}
	tag = dollarTag(t.text)
	code, ok = strings.CutSuffix(t.text[len(tag):], tag)
	return tag, code, ok
}

// tokenAt returns the zero token for an index that is out of range.
func tokenAt(tokens []token, i int) token {
	if i < 0 || i >= len(tokens) {
		return token{}
	}
	return tokens[i]
}

// clockCall is a use of the clock in a statement.
type clockCall struct {
	clockUse
	// length counts its tokens, including a schema and parentheses.
	length int
}

// clockCallAt returns the use of the clock that begins with the token at i.
func clockCallAt(tokens []token, i int) (_ clockCall, ok bool) {
	if before := tokenAt(tokens, i-1); before.is(".") || before.is("AS") { // a column, or a function of the user
		return clockCall{}, false
	}
	name := i
	if tokens[i].key == "PG_CATALOG" && tokenAt(tokens, i+1).is(".") {
		name += 2
	}
	use, ok := clockUses[tokenAt(tokens, name).key]
	call := clockCall{use, name - i + 1}
	opens, argument := tokenAt(tokens, name+1).is("("), tokenAt(tokens, name+2)
	if use.isFunction {
		call.length += 2
		return call, opens && argument.is(")")
	}
	if opens && argument.kind == number && tokenAt(tokens, name+3).is(")") {
		call.length += 3
		call.sqlType += "(" + argument.text + ")"
	}
	return call, ok && tokens[i].kind == word && name == i
}

func (c clockCall) replacement(original string) string {
	const value = "current_setting('" + clockParameter + "', true)"
	return fmt.Sprintf("CAST(CASE WHEN %[1]s <> '' THEN (%[1]s::timestamptz[])[%[2]d]::%[3]s ELSE %[4]s END AS %[3]s)",
		value, c.element, c.sqlType, original)
}
