package wire

import "strings"

// statement is what the tokens of one SQL statement show. They are read once and not kept, since
// an INSERT may have millions.
type statement struct {
	// opening are the first tokens, without leading parentheses.
	opening []token
	// verb is the keyword that decides what it does. For PREPARE it is that of the prepared statement.
	verb string
	// recent are the last tokens, the latest first.
	recent [3]token
	depth  int

	// modifies is true if it has a nested INSERT, UPDATE, DELETE or MERGE, or is a COPY FROM.
	modifies bool
	// opaque is true if it has something of unknown effect, such as a call of a user's function.
	opaque bool
	// locks is true if it asks for a lock, and tries if the result tells whether it got it.
	locks, tries bool
	// introspects is true if it names the catalog of types, as drivers do.
	introspects bool
	// from is true if it has a FROM.
	from bool
	// analyzes is true for an EXPLAIN that executes its statement.
	analyzes bool
	// compound is true if it has a body whose semicolons do not end it.
	compound bool
	// tables are the first that it names, without their schema. inTable is true within such a name.
	tables  []string
	inTable bool
	// targets are the indices of the tables that it inserts into, updates or deletes from.
	targets []int
}

const maxTables = 16

func (s *statement) addTable(t token) {
	previous, before := s.recent[0], s.recent[1]
	// Elsewhere the word belongs to a lock, an upsert, a trigger or a privilege.
	isNested := s.verb == "WITH" && (before.is("(") || before.is(")"))
	isUpdated := previous.is("UPDATE") && (len(s.opening) == 2 || isNested)
	begins := previous.is("FROM") || previous.is("JOIN") || previous.is("INTO") || isUpdated
	switch {
	case s.inTable && t.isName() && (previous.is(".") || previous.is("ONLY")):
		s.tables[len(s.tables)-1] = strings.ToUpper(t.key)
	case begins && t.isName() && len(s.tables) < maxTables:
		if isUpdated || previous.is("INTO") || previous.is("FROM") && before.is("DELETE") {
			s.targets = append(s.targets, len(s.tables))
		}
		s.tables, s.inTable = append(s.tables, strings.ToUpper(t.key)), true
	default:
		s.inTable = s.inTable && t.is(".")
	}
}

const openingTokens = 4

func (s *statement) add(t token) {
	if len(s.opening) == 0 && t.is("(") {
		return
	}
	if len(s.opening) < openingTokens {
		s.opening = append(s.opening, t)
	}
	s.addTable(t)
	previous := s.recent[0]
	switch {
	case len(s.opening) == 1, s.verb == "PREPARE" && previous.is("AS") && t.kind == word:
		s.verb = t.key
	case t.is("("):
		s.depth++
		s.addCall()
	case t.is(")"):
		s.depth--
	case t.isName():
		s.addName(t)
	}
	s.recent = [3]token{t, previous, s.recent[1]}
}

// addCall judges the name before a parenthesis.
func (s *statement) addCall() {
	name, before := s.recent[0], s.recent[1]
	qualified := before.is(".")
	inCatalog := qualified && s.recent[2].key == "PG_CATALOG"
	switch {
	case !name.isName(), before.is("AS"), before.is("WITH"), before.is("RECURSIVE"), before.is(":"), before.is(")"): // a list of columns, or a type
	case before.is("EXECUTE"), before.is("PREPARE"), s.verb == "COPY" && s.depth == 1:
	case qualified && !inCatalog:
		s.opaque = true
	case lockFunctions[name.key]:
		s.locks = true
		s.tries = s.tries || name.key == "GET_LOCK" || strings.HasPrefix(name.key, "PG_TRY_")
	case inCatalog, strings.HasPrefix(name.key, "PG_"):
		s.opaque = s.opaque || writingFunctions[name.key] || strings.HasPrefix(name.key, "LO_")
	case !pureFunctions[name.key] && (!keywords[name.key] || name.kind == quotedName || functionLike[name.key]):
		s.opaque = true
	}
}

func (s *statement) addName(t token) {
	previous, before := s.recent[0], s.recent[1]
	beginsStatement := before.is("(") || before.is(")")
	switch {
	case t.key == "PG_TYPE":
		s.introspects = true
	case beginsStatement && previous.kind == word && modifying[previous.key] && (s.verb == "WITH" || s.verb == "COPY"):
		s.modifies = true
	case t.is("FROM"):
		s.from = true
		s.modifies = s.modifies || s.verb == "COPY" && s.depth == 0
	case t.is("UPDATE"), t.is("SHARE"):
		s.locks = s.locks || previous.is("FOR") || previous.is("KEY") && (before.is("NO") || before.is("FOR")) || previous.is("IN") && before.is("LOCK")
	case t.is("INTO") && (s.verb == "SELECT" || s.verb == "WITH"), t.is("VALUE") && previous.is("NEXT"), t.is("STATEMENT") && previous.is("SET"):
		s.opaque = true
	case t.is("ANALYZE"), t.is("ANALYSE"):
		s.analyzes = true
	case t.is("BEGIN") && s.verb == "CREATE", t.is("ATOMIC") && previous.is("NOT"):
		s.compound = true
	}
}

// keyword returns the key of the statement's nth token, counted from 0, or "".
func (s *statement) keyword(n int) string {
	if n >= len(s.opening) {
		return ""
	}
	return s.opening[n].key
}

// verdict is what a statement does when it is executed.
type verdict struct {
	effect       Effect
	locks, tries bool
	// begins, commits and rollsBack concern the transaction.
	begins, commits, rollsBack bool
}

func (s *statement) verdict() verdict {
	v := verdict{locks: s.locks || s.verb == "LOCK", tries: s.tries}
	switch verb := s.verb; {
	case s.compound, definitions[verb]:
		return verdict{effect: MayWrite}
	case verb == "EXPLAIN" && !s.analyzes:
		return verdict{}
	case s.modifies, modifying[verb], verb == "LOAD" && s.keyword(1) == "DATA":
		v.effect = Writes
	case verb == "COMMIT", verb == "END":
		v.effect, v.commits = MayWrite, true
	case verb == "BEGIN", verb == "START" && s.keyword(1) == "TRANSACTION":
		v.begins = true
	case verb == "ROLLBACK", verb == "ABORT":
		v.rollsBack = s.keyword(1) != "TO" && s.keyword(2) != "TO"
	case !queries[verb] && !sessionVerbs[verb], s.opaque && !s.introspects:
		v.effect = MayWrite
	}
	return v
}
