package wire

import (
	"cmp"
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
// parameter it has the original meaning, which matters for a default or a function until [RestoreClock].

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
	// realClockFunctions have no replacement. Some advance during a statement.
	realClockFunctions = set("CLOCK_TIMESTAMP TIMEOFDAY AGE PG_POSTMASTER_START_TIME")
	// relativeDate matches a value that the server converts with its clock.
	relativeDate = regexp.MustCompile(`(?i)^\s*(now(\(\))?|today|tomorrow|yesterday)(\s+[\d:]+)?\s*$`)
)

// setClockSQL returns the statement that gives a PostgreSQL session the times for [replaceClock].
func setClockSQL(transaction, statement time.Time) string {
	const layout = "2006-01-02T15:04:05.000000Z"
	return fmt.Sprintf("SET %s = '{%s,%s}'", clockParameter, transaction.UTC().Format(layout),
		statement.UTC().Format(layout))
}

// clockReplacement is the result of [replaceClock].
type clockReplacement struct {
	SQL string
	// Remaining names the first use of the real clock that has no replacement, or is empty.
	Remaining string
	// count is the number of replaced uses.
	count int
}

// replaceClock returns PostgreSQL statements that read the times of [setClockSQL] instead of the server's clock.
// backslashes is true if standard_conforming_strings is off.
func replaceClock(sql string, backslashes bool) clockReplacement {
	r := clockReplacer{dialect: dialect{backslashes: backslashes}}
	r.SQL = r.replace(sql)
	return r.clockReplacement
}

// RealClockIn examines a definition in PostgreSQL's catalog. isReplaceable is true if it has a use of the clock that
// [replaceClock] has not seen, and remaining is as in [clockReplacement].
func RealClockIn(definition string) (isReplaceable bool, remaining string) {
	const mentionsPerReplacement = 2
	r := replaceClock(definition, false)
	return r.count > strings.Count(definition, "'"+clockParameter+"'")/mentionsPerReplacement, r.Remaining
}

// isRelativeDate reports whether a string or a parameter is a value such as "now".
func isRelativeDate(value string) bool { return relativeDate.MatchString(value) }

type clockReplacer struct {
	clockReplacement
	dialect
	// depth counts the bodies around the current text.
	depth int
	// isReset is true after RESET ALL, which also resets [clockParameter].
	isReset bool
}

// maxBodyDepth keeps the cost of nested bodies linear.
const maxBodyDepth = 4

func (r *clockReplacer) replace(sql string) string {
	tokens := slices.Collect(r.tokens(sql))
	var out strings.Builder
	copied, isKept := 0, false
	put := func(from, to int, text string) {
		out.WriteString(sql[copied:from])
		out.WriteString(text)
		copied = to
	}
	for i, t := range tokens {
		if t.offset < copied {
			continue
		}
		// The definition of a materialized view could not be restored without dropping it.
		isKept = isKept && !t.is(";") || t.is("CREATE") && tokenAt(tokens, i+1).is("MATERIALIZED")
		if call, ok := clockCallAt(tokens, i); ok && isKept {
			r.remains("the clock in a materialized view")
		} else if ok {
			end := tokens[i+call.length-1].end()
			put(t.offset, end, call.replacement(sql[t.offset:end]))
			r.count++
			if r.isReset {
				r.remains("the clock after RESET ALL")
			}
		} else if quote, code, ok := r.body(tokens, i); ok {
			put(t.offset, t.end(), quote+r.replaceInBody(quote, code)+quote)
		} else {
			r.examine(tokens, i)
		}
	}
	return out.String() + sql[copied:]
}

func (r *clockReplacer) remains(use string) { r.Remaining = cmp.Or(r.Remaining, use) }

// examine notes whether the token at i, which stays as it is, reads the real clock.
func (r *clockReplacer) examine(tokens []token, i int) {
	switch t := tokens[i]; {
	case t.kind == literal:
		content := unquote(strings.TrimLeft(t.text, "Ee"))
		if isRelativeDate(content) && !tokenAt(tokens, i-1).is("AS") {
			r.remains("a string such as 'now'")
		}
		if mayBeExecuted := r.depth > 0 || isBody(tokens, i); mayBeExecuted && r.hasClock(content) {
			r.remains("the clock in a string")
		}
	case realClockFunctions[t.key] && tokenAt(tokens, i+1).is("("):
		r.remains(strings.ToLower(t.key) + "()")
	case t.key == "PG_STAT_ACTIVITY":
		r.remains("pg_stat_activity")
	case t.is("RESET") && tokenAt(tokens, i+1).is("ALL"):
		r.isReset = true
	}
}

func (r *clockReplacer) hasClock(code string) bool {
	for t := range r.tokens(code) {
		if readsClock(t, code) {
			return true
		}
	}
	return false
}

// isBody reports whether the token at i is the body of a function or of DO. Any other string is data.
func isBody(tokens []token, i int) bool {
	back := func(n int, key string) bool { return tokenAt(tokens, i-n).is(key) }
	isFunction := back(1, "AS") && !back(2, "NULL") // COPY has the option NULL AS
	isBlock := back(1, "DO") || back(3, "DO") && back(2, "LANGUAGE")
	return tokens[i].kind == literal && (isFunction || isBlock)
}

// body returns the parts of the token at i, if that is a body in which backslashes are no escapes.
func (r *clockReplacer) body(tokens []token, i int) (quote, code string, ok bool) {
	text := tokens[i].text
	switch {
	case !isBody(tokens, i) || r.depth == maxBodyDepth:
		return "", "", false
	case text[0] == '$':
		quote = dollarTag(text)
	case text[0] == '\'' && !r.backslashes:
		quote = "'"
	default:
		return "", "", false
	}
	code, ok = strings.CutSuffix(text[len(quote):], quote)
	isOpen := quote == "'" && strings.Count(code, quote)%2 == 1
	return quote, code, ok && !isOpen
}

func (r *clockReplacer) replaceInBody(quote, code string) string {
	r.depth++
	defer func() { r.depth-- }()
	if quote != "'" {
		return r.replace(code)
	}
	return strings.ReplaceAll(r.replace(strings.ReplaceAll(code, "''", "'")), "'", "''")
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

// precedeNames are the tokens after which a word names something of the user.
var precedeNames = set(". AS FUNCTION TABLE")

// clockCallAt returns the use of the clock that begins with the token at i.
func clockCallAt(tokens []token, i int) (_ clockCall, ok bool) {
	if before := tokenAt(tokens, i-1); before.kind != quotedName && precedeNames[before.key] {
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
