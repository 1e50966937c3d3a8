package textcase

import (
	"fmt"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/app/wire"
)

// transaction does for a case what the library of holdfast's own server does: it reports the fates of the rows.
type transaction struct {
	// position counts the statements whose rows have no fate yet.
	position   int
	savepoints []savepoint
}

type savepoint struct {
	name     string
	position int
}

func serverNote(format string, args ...any) []byte {
	return postgresMessage('N', "C"+wire.RowNoticeCode+"\x00M"+fmt.Sprintf(format, args...)+"\x00\x00")
}

// around returns the reports of a statement's rows, with the notes before and after them.
func (t *transaction) around(rows []byte, x exchange, staysOpen bool) []byte {
	if len(rows) > 0 {
		t.position++
		rows = append(serverNote(`{"position": %d}`, t.position), rows...)
	}
	fate, kept := t.follow(x, staysOpen)
	if fate == trace.Uncommitted || kept == t.position {
		return rows
	}
	t.position = kept
	return append(rows, serverNote(`{"fate": %q, "kept": %d}`, fate, kept)...)
}

// follow returns the fate that a statement gives the rows above a position.
func (t *transaction) follow(x exchange, staysOpen bool) (fate trace.Fate, kept int) {
	name := x.request[strings.LastIndexByte(x.request, ' ')+1:]
	named := slices.IndexFunc(t.savepoints, func(s savepoint) bool { return s.name == name })
	hasFailed := strings.HasPrefix(x.reply, "ERROR")
	switch {
	case x.reply == "SAVEPOINT":
		t.savepoints = append(t.savepoints, savepoint{name, t.position})
	case x.reply == "RELEASE" && named >= 0:
		t.savepoints = t.savepoints[:named]
	case x.reply == "ROLLBACK" && named >= 0:
		t.savepoints = t.savepoints[:named+1]
		return trace.RolledBack, t.savepoints[named].position
	case hasFailed && staysOpen && len(t.savepoints) > 0:
		return trace.RolledBack, t.savepoints[len(t.savepoints)-1].position
	case hasFailed, x.reply == "ROLLBACK":
		t.savepoints = nil
		return trace.RolledBack, 0
	case !staysOpen, x.reply == "COMMIT":
		t.savepoints = nil
		return trace.Committed, 0
	}
	return trace.Uncommitted, 0
}
