package wire

// In a table with a trigger, MariaDB accepts NULL for any column until the triggers have run, and checks the row then.
// An UPDATE of several tables omits that check for the rows that it defers, and stores the empty value. Nothing in the
// reply shows that, and holdfast's own server has triggers on all tables.

// neverNull are the words and symbols from which a value cannot become NULL.
var neverNull = set("+ - * ( ) . TRUE FALSE NOW CURRENT_TIMESTAMP UTC_TIMESTAMP INTERVAL SECOND MINUTE HOUR DAY")

// joinedUpdate follows an UPDATE from its first table to the end of its assignments.
type joinedUpdate struct {
	depth int
	// hasTable is true after the first name, and isJoined if there may be several tables.
	hasTable, isJoined bool
	// inAssignments is true from SET on. column is the last name before the current =, and inValue is true after that.
	inAssignments, inValue bool
	column                 string
	// qualifier is the current column's table, or "".
	qualifier string
}

// mayStoreNullInJoin reports whether a text has an UPDATE of several tables with a value that may be NULL. It also
// looks into a string that is prepared.
func (d dialect) mayStoreNullInJoin(text string) bool {
	var update *joinedUpdate
	var previous token
	prepares := false
	for t := range d.tokens(text) {
		switch {
		case t.is(";"), update != nil && update.endsAt(t):
			update, prepares = nil, false
		case t.is("PREPARE"), t.is("IMMEDIATE"):
			prepares = true
		case prepares && t.kind == literal && d.mayStoreNullInJoin(unquote(t.text)):
			return true
		case t.is("UPDATE") && !previous.is("ON") && !previous.is("KEY") && !previous.is("FOR"):
			update = &joinedUpdate{}
		case update != nil && update.inValue && update.isJoined && update.mayBeNull(t, text):
			return true
		case update != nil:
			update.add(t, previous)
		}
		previous = t
	}
	return false
}

func (u *joinedUpdate) endsAt(t token) bool {
	return u.inAssignments && u.depth == 0 && (t.is("WHERE") || t.is("ORDER") || t.is("LIMIT"))
}

func (u *joinedUpdate) add(t, previous token) {
	switch {
	case t.is("("):
		u.depth++
		u.isJoined = u.isJoined || !u.hasTable
	case t.is(")"):
		u.depth--
	case u.depth > 0:
	case t.is("SET"):
		u.inAssignments = true
	case !u.inAssignments:
		u.hasTable = u.hasTable || !(t.is("IGNORE") || t.is("LOW_PRIORITY"))
		u.isJoined = u.isJoined || t.is(",") || t.is("JOIN") || t.is("STRAIGHT_JOIN")
	case t.is(","):
		u.inValue, u.qualifier, u.column = false, "", ""
	case t.is("="):
		u.inValue = true
	case !u.inValue && t.isName():
		if previous.is(".") {
			u.qualifier = u.column
		}
		u.column = t.key
	}
}

// mayBeNull reports whether a token of a value may make it NULL. The assigned column itself cannot, if it is NOT NULL.
func (u *joinedUpdate) mayBeNull(t token, text string) bool {
	switch {
	case t.kind == literal, t.kind == number, t.is(","), t.kind != quotedName && neverNull[t.key]:
		return false
	case !t.isName():
		return true
	case t.end() < len(text) && text[t.end()] == '.':
		return t.key != u.qualifier
	}
	return t.key != u.column || isCalled(t, text)
}
