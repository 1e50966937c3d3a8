package wire

import (
	"strconv"
	"strings"
)

// Changes is what the reply to a query shows about the data that the query has changed.
type Changes struct {
	// Written are the tables in which the command tags or the reported rows show a change.
	Written []string
	// NoEffect is true if they show that the query has changed nothing.
	NoEffect bool
	// Rows and AllRows are as in [trace.Event].
	Rows    []*Row
	AllRows bool
}

// plannedStatement is what the command tag of a statement needs for its meaning.
type plannedStatement struct {
	// effect is [Reads] for a commit, which changes no data of its own.
	effect Effect
	// targets are the tables that it inserts into, updates or deletes from.
	targets []string
	// verb is its first keyword, and truncated is the last name in a TRUNCATE.
	verb, truncated string
}

// plan returns the planned form of a statement with its verdicts.
func (s *statement) plan(verdicts []verdict) (p plannedStatement) {
	p.verb = s.verb
	if s.verb == "TRUNCATE" {
		p.truncated = s.recent[0].key
	}
	for _, v := range verdicts {
		if !v.commits {
			p.effect = max(p.effect, v.effect)
		}
	}
	for _, index := range s.targets {
		p.targets = append(p.targets, s.tables[index])
	}
	return p
}

// nextStatement returns the statement that the next command tag belongs to.
func (r *result) nextStatement() plannedStatement {
	if r.query == nil || r.completed >= len(r.query.statements) {
		return plannedStatement{}
	}
	return r.query.statements[r.completed]
}

// unknownCount is the number of rows of a statement whose reply has none.
const unknownCount = -1

// complete ends the query's next statement.
func (r *result) complete(tag string) {
	count := countIn(tag)
	switch s := r.nextStatement(); {
	case s.effect == Writes && count > 0:
		r.written, r.mayHaveWritten = addObjects(r.written, s.targets, maxTables), true
	case s.effect == MayWrite, s.effect == Writes && count == unknownCount:
		r.mayHaveWritten = true
	}
	r.tag = tag
	r.completed++
}

// countIn returns the number of rows in a command tag, or [unknownCount].
func countIn(tag string) int {
	tag = strings.TrimSuffix(tag, " changed") // as in MySQL's tags
	count, err := strconv.Atoi(tag[strings.LastIndexByte(tag, ' ')+1:])
	if err != nil {
		return unknownCount
	}
	return count
}

// changes prefers the reported rows to the command tags, which miss the work of functions and triggers.
func (r *result) changes() Changes {
	c := Changes{Rows: r.changed, AllRows: r.session.reported != nil && !r.omitsRows}
	for _, row := range r.changed {
		c.Written = addObjects(c.Written, []string{row.Table}, maxTables)
	}
	if c.AllRows && !r.query.defines {
		c.NoEffect = len(r.changed) == 0
		return c
	}
	c.Written = addObjects(c.Written, r.written, maxTables)
	// A client may fetch only some rows of a statement, which then has no tag.
	hasAllTags := r.failure != "" || r.completed >= len(r.query.statements)
	c.NoEffect = hasAllTags && !r.mayHaveWritten && len(r.changed) == 0
	return c
}
