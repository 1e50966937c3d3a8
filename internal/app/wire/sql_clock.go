package wire

import "strings"

var (
	// clockFunctions and clockKeywords read the clock in PostgreSQL or MySQL.
	clockFunctions = set("NOW CLOCK_TIMESTAMP STATEMENT_TIMESTAMP TRANSACTION_TIMESTAMP SYSDATE CURDATE CURTIME")
	clockKeywords  = set("CURRENT_TIMESTAMP CURRENT_DATE CURRENT_TIME LOCALTIMESTAMP LOCALTIME UTC_TIMESTAMP UTC_DATE")

	// conditionStarts precede a condition, and valueStarts any other expression.
	conditionStarts = set("WHERE AND OR ON WHEN HAVING")
	valueStarts     = set(", ; SELECT SET UPDATE VALUES RETURNING THEN ELSE ORDER AS")
)

// readsClock reports whether a token of a text reads the database's clock.
func readsClock(t token, text string) bool {
	if t.kind != word {
		return false
	}
	if t.key == "UNIX_TIMESTAMP" { // with an argument it only converts
		return strings.HasPrefix(text[t.end():], "()")
	}
	return clockKeywords[t.key] || clockFunctions[t.key] && isCalled(t, text)
}

func isCalled(t token, text string) bool {
	return strings.HasPrefix(strings.TrimLeft(text[t.end():], " \t\r\n"), "(")
}

// DefinitionComparesClock is like [Request.ComparesClock], for a definition in PostgreSQL's catalog.
func DefinitionComparesClock(definition string) bool { return dialect{}.comparesClock(definition) }

// comparesClock reports whether the clock is part of a condition or a comparison.
func (d dialect) comparesClock(text string) bool {
	return d.hasClockComparison(text, func(body string) bool {
		return d.hasClockComparison(body, func(string) bool { return false })
	})
}

// asksForTime reports whether a query is a SELECT of the clock without a table.
func (d dialect) asksForTime(text string) bool {
	depth, isFirst, hasClock := 0, true, false
	for t := range d.tokens(text) {
		switch {
		case isFirst && !t.is("SELECT"), depth == 0 && t.is("FROM"):
			return false
		case t.is("("):
			depth++
		case t.is(")"):
			depth--
		}
		isFirst, hasClock = false, hasClock || readsClock(t, text)
	}
	return hasClock
}

// hasClockComparison passes each string in dollar quotes to inBody, because it may be the body of a function.
func (d dialect) hasClockComparison(text string, inBody func(string) bool) bool {
	// expression is the current one at a level of parentheses. hadClock also covers the earlier ones at that level.
	type expression struct{ compares, hasClock, hadClock bool }
	levels := []expression{{}}
	for t := range d.tokens(text) {
		e := &levels[len(levels)-1]
		switch {
		case t.is("("):
			levels = append(levels, expression{})
		case t.is(")") && len(levels) > 1:
			levels = levels[:len(levels)-1]
			inner := e.hadClock
			e = &levels[len(levels)-1]
			e.hasClock = e.hasClock || inner
		case t.is("<"), t.is(">"), t.is("BETWEEN"):
			e.compares = true
		case t.kind != quotedName && (conditionStarts[t.key] || valueStarts[t.key]):
			e.compares, e.hasClock = conditionStarts[t.key], false
		case readsClock(t, text):
			e.hasClock = true
		case t.kind == literal && t.text[0] == '$' && inBody(unquote(t.text)):
			return true
		}
		e.hadClock = e.hadClock || e.hasClock
		if e.compares && e.hasClock {
			return true
		}
	}
	return false
}
