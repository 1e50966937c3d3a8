package wire

import (
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// maxClockNames bounds each list of a [trace.ClockUse].
const maxClockNames = 32

// DefinitionClockUse returns how a definition in a database's catalog uses the clock.
func DefinitionClockUse(definition, protocol string) trace.ClockUse {
	return dialect{mysql: protocol == MySQL}.clockUse(definition)
}

// ReadsClock reports whether an expression in a database's catalog reads the clock.
func ReadsClock(expression string) bool { return (&clockReplacer{}).hasClock(expression) }

// HasReplacedClock reports whether a definition was made while holdfast replaced the clock.
func HasReplacedClock(definition string) bool {
	return strings.Contains(definition, "'"+clockParameter+"'")
}

// HasName reports whether a definition has a name, which is in upper case.
func HasName(definition, name string) bool {
	isSeparator := func(r rune) bool { return strings.ContainsRune(" \t\r\n.,;()\"`'", r) }
	return slices.Contains(strings.FieldsFunc(strings.ToUpper(definition), isSeparator), name)
}

// clockScanner follows the clauses of some statements to find their [trace.ClockUse].
type clockScanner struct {
	trace.ClockUse
	// levels has an element for the statement, and one for each open parenthesis.
	levels []clause
	// table is the latest target of an INSERT or an UPDATE. awaitsTable is true before its name, and inTable within it.
	table                string
	awaitsTable, inTable bool
	// inserted are the columns that the latest INSERT lists.
	inserted []string
	previous token
}

// clause is the state at one level of parentheses.
type clause struct {
	kind clauseKind
	// names are those of the current expression, and orders is true if it has <, > or BETWEEN.
	names  []string
	orders bool
	// inCondition is true from WHEN or IF to THEN.
	inCondition bool
	// assigned is the column that gets the current value, and position counts the values of an INSERT.
	assigned string
	position int
	// returnsClock is true if the results of a SELECT have the clock.
	returnsClock bool
}

type clauseKind int

const (
	assignments    clauseKind = iota // as after SET, or in the body of a function
	conditions                       // as after WHERE
	results                          // of a SELECT
	insertedTable                    // from INTO to the values
	insertedNames                    // the list of an INSERT's columns
	insertedRows                     // after VALUES
	insertedValues                   // one row, or the results of an INSERT's SELECT
	operands                         // any other parentheses
)

// clauseStarts has the kind of clause that each keyword begins.
var clauseStarts = map[string]clauseKind{
	"WHERE": conditions, "ON": conditions, "HAVING": conditions, "FROM": conditions, "ORDER": conditions,
	"SET": assignments, "UPDATE": assignments, ";": assignments, "SELECT": results, "RETURNING": operands,
	"INTO": insertedTable, "VALUES": insertedRows,
}

// clockUse leaves comparisons with the clock to [dialect.comparesClock]. It also looks into strings in dollar quotes,
// which may be the bodies of functions.
func (d dialect) clockUse(text string) trace.ClockUse {
	s := &clockScanner{}
	s.scan(d, text, func(body string) { s.scan(d, body, func(string) {}) })
	return s.ClockUse
}

func (s *clockScanner) scan(d dialect, text string, inBody func(string)) {
	s.levels = []clause{{}}
	for t := range d.tokens(text) {
		switch {
		case t.kind == literal && t.text[0] == '$':
			outer := s.levels
			inBody(unquote(t.text))
			s.levels = outer
		case readsClock(t, text):
			s.addClock()
		case t.is("<"), t.is(">"), t.is("BETWEEN"):
			s.top().orders = s.top().orders || isOrdering(t, text)
		case t.isName() && (t.kind == quotedName || !keywords[t.key]):
			s.addName(t, isCalled(t, text))
		default:
			s.addSyntax(t)
		}
		s.previous = t
	}
	s.endExpression()
}

// isOrdering reports whether a token is no part of another operator, such as <>, -> or @>.
func isOrdering(t token, text string) bool {
	const others = "<>-@#="
	isPreceded := t.offset > 0 && strings.IndexByte(others, text[t.offset-1]) >= 0
	isFollowed := strings.HasPrefix(text[t.end():], ">") || strings.HasPrefix(text[t.end():], "@")
	return t.kind == word || (!isPreceded && !isFollowed)
}

func (s *clockScanner) top() *clause { return &s.levels[len(s.levels)-1] }

func (s *clockScanner) addName(t token, isCall bool) {
	c := s.top()
	s.inTable = s.awaitsTable || (s.inTable && s.previous.is("."))
	s.awaitsTable = false
	switch {
	case s.inTable:
		s.table, s.inserted = t.key, nil
	case c.kind == insertedNames:
		s.inserted = append(s.inserted, t.key)
	case isCall && !pureFunctions[t.key]:
		s.Calls = addObjects(s.Calls, []string{t.key}, maxClockNames)
	case c.kind == results && trace.IsLeaseColumn(t.key):
		s.Ordered = addObjects(s.Ordered, []string{t.key}, maxClockNames)
	case !isCall && len(c.names) < maxClockNames:
		c.names = append(c.names, t.key)
	}
}

func (s *clockScanner) addSyntax(t token) {
	c := s.top()
	kind, startsClause := clauseStarts[t.key]
	switch {
	case t.is("("):
		s.open()
	case t.is(")") && len(s.levels) > 1:
		names := c.names
		s.endExpression()
		s.levels = s.levels[:len(s.levels)-1]
		s.top().names = addObjects(s.top().names, names, maxClockNames)
	case t.is("=") && c.kind == assignments && !c.inCondition && c.assigned == "" && len(c.names) > 0:
		c.assigned = c.names[len(c.names)-1]
		c.names = nil
	case t.is("*") && c.kind == results && (s.previous.is("SELECT") || s.previous.is(".") || s.previous.is(",")):
		s.SelectsAll = true
	case t.is(",") && c.kind != operands:
		s.endExpression()
		c.assigned = ""
		c.position++
	case t.is("WHEN"), t.is("IF"), t.is("THEN"), t.is("ELSE"), t.is("AND"), t.is("OR"):
		s.endExpression()
		c.inCondition = t.is("WHEN") || t.is("IF") || c.inCondition && !t.is("THEN")
	case t.is("FROM") && c.kind == operands: // as in extract(epoch FROM now())
	case startsClause:
		s.startClause(t, kind)
	}
}

func (s *clockScanner) open() {
	kind := operands
	switch s.top().kind {
	case insertedTable:
		kind = insertedNames
	case insertedRows:
		kind = insertedValues
	}
	s.levels = append(s.levels, clause{kind: kind})
}

func (s *clockScanner) startClause(t token, kind clauseKind) {
	c := s.top()
	s.Compares = s.Compares || t.is("FROM") && c.returnsClock
	if kind == results && c.kind == insertedTable {
		kind = insertedValues
	}
	s.endExpression()
	*c = clause{kind: kind}
	isUpsertOrLock := s.previous.is("KEY") || s.previous.is("DO") || s.previous.is("FOR")
	s.awaitsTable = t.is("INTO") || (t.is("UPDATE") && !isUpsertOrLock)
}

func (s *clockScanner) endExpression() {
	c := s.top()
	if c.orders {
		s.Ordered = addObjects(s.Ordered, c.names, maxClockNames)
	}
	c.names, c.orders = nil, false
}

// addClock finds the clause that gets the value of the clock.
func (s *clockScanner) addClock() {
	for i := range slices.Backward(s.levels) {
		switch c := &s.levels[i]; {
		case c.inCondition, c.kind == conditions:
			return
		case c.kind == results:
			c.returnsClock = true
		case c.kind == insertedValues && c.position < len(s.inserted):
			s.stamp(s.inserted[c.position])
			return
		case c.kind == insertedValues, c.assigned != "":
			s.stamp(c.assigned)
			return
		}
	}
}

func (s *clockScanner) stamp(column string) {
	s.Stamped = AddColumns(s.Stamped, trace.ColumnName{Table: s.table, Column: column})
}

// AddColumns appends the columns that a list lacks.
func AddColumns(list []trace.ColumnName, columns ...trace.ColumnName) []trace.ColumnName {
	for _, column := range columns {
		if !slices.Contains(list, column) {
			list = append(list, column)
		}
	}
	return list
}

// addClockUse adds what one query of a request does.
func (r *Request) addClockUse(use trace.ClockUse) {
	all := &r.Clock
	all.Compares, all.SelectsAll = all.Compares || use.Compares, all.SelectsAll || use.SelectsAll
	all.Stamped = AddColumns(all.Stamped, use.Stamped...)
	all.Ordered = addObjects(all.Ordered, use.Ordered, maxClockNames)
	all.Calls = addObjects(all.Calls, use.Calls, maxClockNames)
}
