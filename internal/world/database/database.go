// Package database runs the PostgreSQL and MySQL servers of holdfast test, whose clock is virtual. The simulator runs
// locks on that PostgreSQL too.
//
// A [Template] is a data directory that no server uses. Each [Server] runs on a copy of a template, and returns to that
// state before each run. A library in internal/world/virtual/library gives the server its clock, and lets holdfast
// control each [Session].
//
// The files whose names begin with postgres or mysql have all that differs between the servers.
//
// Triggers report the changed rows. In PostgreSQL they change no reply, but pg_trigger has them as internal, and
// relhastriggers is true. In MySQL, the rows of a prepared XA transaction count as uncommitted if another session ends
// it. A client of MySQL or MariaDB gets the same replies as without the triggers, with these exceptions:
//
//   - On both, REPLACE of an identical row counts two rows in place of one, in a table that has a trigger of its own
//     for INSERT. On MariaDB, the count of a CALL does so for any table.
//   - On MariaDB, an UPDATE of several tables that sets a NOT NULL column to NULL may get an error from a trigger, also
//     under IGNORE or a lax sql_mode. A run in which a worker gets that error is unknown.
//   - On both, after "Column cannot be null", SHOW WARNINGS may have or lack a further "Unknown error".
//   - On MySQL, an UPDATE after that error may get the error too, within the same procedure or under LOCK TABLES.
//   - On MariaDB, the reply to the DELETE of a whole table of MyISAM has the flag that no index was used.
//
// MySQL shows the triggers in information_schema, with names that begin with holdfast_, beside the database
// holdfast_saved. They keep a run from moving a table to another database.
//
// # Changes that are not reported
//
// The triggers also see changes through a view, a function or another trigger. They record up to 50 rows for a request,
// with 32 columns each. Temporary and foreign tables report no rows, and neither do these changes:
//
//   - In PostgreSQL, the rest of a transaction after 200 rows of one table, or after CREATE TABLE AS.
//   - In MySQL, a request that also changes the table's schema. The same holds for a cascade into a table with over
//     5,000 rows, or from a table that has a trigger of its own for that statement.
//
// # PostgreSQL
//
// The migration may create one database, as the output of "pg_dump --create" does. Some of its settings cannot be
// applied, such as search_path, and the report names them. "ALTER DATABASE postgres" sets those. A command of "COPY ...
// PROGRAM" cannot connect to a server, and gets an error.
//
// # MySQL
//
// The first database that a client asks for is created, as long as there are no tables. Afterwards, a name that does
// not exist leads to the database with the most tables. The users that the DEFINER clauses of a dump name are created
// too. Deleted rows are not purged during a run, as on a server with a long transaction.
//
// The server restarts after a run that has changed the schema, a user or a global setting, which costs up to a second.
// It also restarts after a write to a table that starts with over 20,000 rows, or that starts with rows and has a
// trigger for INSERT.
package database

import "os/exec"

// Kind is a kind of server, and the name of its protocol.
type Kind string

// The kinds of servers.
const Postgres, MySQL Kind = "postgres", "mysql"

// MaxRows is the most rows that MySQL reports for one cascade. Beyond that it reports unknown rows.
const MaxRows = 50

// Installation is an installed release of a server.
type Installation struct {
	Kind Kind
	// Program is the path of the server, and Release is its major version.
	Program string
	Release int
	// IsMariaDB is true if that server stands in for MySQL.
	IsMariaDB bool `json:",omitempty"`
}

// Find returns the server of a kind that is in the search path, or else one that a system package has installed.
func Find(kind Kind) (Installation, error) {
	if kind == MySQL {
		return findMySQL()
	}
	return findPostgres()
}

// Title returns the name of the server in messages.
func (i Installation) Title() string {
	switch {
	case i.IsMariaDB:
		return "MariaDB"
	case i.Kind == MySQL:
		return "MySQL"
	}
	return "PostgreSQL"
}

// Files returns patterns of the files that change with the version of the server or of an extension.
func (i Installation) Files() []string {
	if i.Kind == Postgres {
		return append(postgresExtensions(i), i.Program)
	}
	return []string{i.Program}
}

// Template is the data from which each run starts. Worker processes get it as JSON.
type Template struct {
	Installation
	// Settings are further settings of the server, in the form NAME=VALUE.
	Settings []string `json:",omitempty"`
	// Library is the path of the servers' preload library.
	Library string
	// Root is a private directory that has the template and the directories of all servers. Data is the template.
	Root, Data string
	// UID is the user that runs the servers, or 0 for the current user.
	UID int

	// isNew is true from [Template.Initialize] until a server has saved the data.
	isNew bool
}

// packageNames has the arguments with which each package manager installs a server.
type packageNames struct{ apt, dnf, apk, pacman, conda string }

// installCommand returns the command for this machine's package manager.
func (p packageNames) installCommand() string {
	for _, manager := range [][2]string{
		{"apt-get", "sudo apt-get install " + p.apt},
		{"dnf", "sudo dnf install " + p.dnf},
		{"apk", "sudo apk add " + p.apk},
		{"pacman", "sudo pacman -S " + p.pacman},
	} {
		if _, err := exec.LookPath(manager[0]); err == nil {
			return manager[1]
		}
	}
	return "conda install -c conda-forge " + p.conda
}
