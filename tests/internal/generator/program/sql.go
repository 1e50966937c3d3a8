package program

import (
	"fmt"
	"slices"
	"strings"
)

const (
	leaseLength = "$ttl * interval '1 millisecond'"
	leaseEnd    = "now() + " + leaseLength
	whereNamed  = " WHERE name = $key"
	andOwned    = " AND owner = $token"
	andExpired  = " AND (locked_until IS NULL OR locked_until < now())"
)

// The statements of the programs. The model has the meaning of each.
const (
	SelectOwner   = "SELECT owner FROM locks" + whereNamed
	CountFreeRows = "SELECT count(*) FROM locks" + whereNamed + andExpired
	OverwriteRow  = "UPDATE locks SET owner = $token, locked_until = " + leaseEnd + whereNamed
	ClaimRow      = OverwriteRow + andExpired
	FlagRow       = "UPDATE locks SET owner = $token" + whereNamed + " AND owner IS NULL"
	ProlongRow    = "UPDATE locks SET locked_until = " + leaseEnd + whereNamed + " AND owner IS NOT NULL"
	RenewRow      = "UPDATE locks SET locked_until = " + leaseEnd + whereNamed + andOwned
	ClearRow      = "UPDATE locks SET owner = NULL, locked_until = NULL" + whereNamed
	ReleaseRow    = ClearRow + andOwned

	StampRow = "UPDATE locks SET owner = $token, locked_at = now()" + whereNamed +
		" AND (locked_at IS NULL OR locked_at < now() - " + leaseLength + ")"
	RenewStamp   = "UPDATE locks SET locked_at = now()" + whereNamed + andOwned
	ClearStamp   = "UPDATE locks SET owner = NULL, locked_at = NULL" + whereNamed
	ReleaseStamp = ClearStamp + andOwned

	SelectLease = "SELECT owner FROM leases" + whereNamed
	InsertLease = "INSERT INTO leases (name, owner) VALUES ($key, $token) ON CONFLICT DO NOTHING"
	UpsertLease = "INSERT INTO leases (name, owner, expires) VALUES ($key, $token, " + leaseEnd + ") " +
		"ON CONFLICT (name) DO UPDATE SET owner = excluded.owner, expires = excluded.expires " +
		"WHERE leases.expires < now()"
	RenewLease   = "UPDATE leases SET expires = " + leaseEnd + whereNamed + andOwned
	DeleteLease  = "DELETE FROM leases" + whereNamed
	ReleaseLease = DeleteLease + andOwned

	TryAdvisoryLock = "SELECT pg_try_advisory_lock(hashtext($key))"
	AdvisoryUnlock  = "SELECT pg_advisory_unlock(hashtext($key))"

	Begin    = "BEGIN"
	Commit   = "COMMIT"
	Rollback = "ROLLBACK"

	// In the next three statements, "@" stands for the account "a" or "b".
	SelectBalance    = "SELECT balance FROM accounts WHERE name = '@'"
	SetBalance       = "UPDATE accounts SET balance = $@ WHERE name = '@'"
	DecrementBalance = "UPDATE accounts SET balance = balance - 1 WHERE name = '@'"
	AddEntry         = "INSERT INTO journal (entry) VALUES ($entry)"
	CountEntries     = "SELECT count(*) FROM journal"
)

// lockTables are created first, with the key that the dimension rowkey chooses.
var lockTables = []string{
	"CREATE TABLE locks (%s, owner text, locked_until timestamptz, locked_at timestamptz)",
	"CREATE TABLE leases (%s, owner text, expires timestamptz)",
}

var schema = []string{
	"CREATE TABLE accounts (name text PRIMARY KEY, balance bigint)",
	"CREATE TABLE journal (id serial PRIMARY KEY, entry text)",
	"INSERT INTO accounts VALUES ('a', 0), ('b', 0)",
	"INSERT INTO locks (name) VALUES ($name)",
	// With the bug own-key, each worker needs a row.
	"INSERT INTO locks (name) SELECT $name || ':' || worker FROM generate_series(1, 20) AS worker",
}

var sqlVerbs = []string{"SELECT", "INSERT", "UPDATE", "DELETE", "CREATE", Begin, Commit, Rollback}

func isSQL(request string) bool {
	verb, _, _ := strings.Cut(request, " ")
	return slices.Contains(sqlVerbs, verb)
}

// Migrate creates the tables in an empty database.
func (p *Process) Migrate(h Host) error {
	key := "name text PRIMARY KEY"
	if p.RowKey == Surrogate {
		key = "id serial PRIMARY KEY, name text UNIQUE"
	}
	var statements []string
	for _, table := range lockTables {
		if p.Zone != UTC { // the columns then have the local time of the session
			table = strings.ReplaceAll(table, "timestamptz", "timestamp(6)")
		}
		statements = append(statements, fmt.Sprintf(table, key))
	}
	for _, statement := range append(statements, schema...) {
		if _, err := h.Send(Request{Statement: statement, Vars: Vars{"$name": p.Name}}); err != nil {
			return err
		}
	}
	return nil
}
