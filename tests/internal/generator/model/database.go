package model

import (
	"maps"
	"strings"

	"github.com/holdfast-io/holdfast/tests/internal/generator/program"
)

// database is a SQL server at the isolation level "read committed". It parses no SQL: it keeps each row as a hash,
// and looks up what a statement means.
type database struct {
	rows *keyspace
	// advisory has the holder of each advisory lock.
	advisory map[string]*session
	// writer is the transaction that has locked the accounts, and waiters are the threads that wait for its end.
	writer  *session
	waiters []*thread
}

// session is a thread's connection to the database.
type session struct {
	inTransaction bool
	// pending has the writes that take effect at the commit.
	pending []program.Request
}

// queries has the command with the same reply as each query. updates has the step with the same effect and reply as
// each other statement.
var queries, updates = meanings()

func meanings() (map[string]string, map[string]program.Step) {
	const (
		owner  = "HGET $key owner"
		take   = "HSET $key owner $token until $clockend"
		extend = "HSET $key until $clockend"
		free   = "DEL $key"
	)
	var (
		claim   = program.Step{Test: "HGET $key until", Is: program.Below, Want: "$clock", Then: take}
		flag    = program.Step{Test: "HSETNX $key owner $token", Want: "1"}
		renew   = program.Step{Test: owner, Want: "$token", Then: extend}
		release = program.Step{Test: owner, Want: "$token", Then: free}
	)
	queries := map[string]string{
		program.SelectOwner: owner, program.SelectLease: owner, program.CountEntries: "LLEN journal",
	}
	updates := map[string]program.Step{
		program.ClaimRow: claim, program.StampRow: claim, program.UpsertLease: claim,
		program.RenewRow: renew, program.RenewStamp: renew, program.RenewLease: renew,
		program.ReleaseRow: release, program.ReleaseStamp: release, program.ReleaseLease: release,
		program.FlagRow: flag, program.InsertLease: flag,

		program.CountFreeRows: {Test: claim.Test, Is: claim.Is, Want: claim.Want},
		program.OverwriteRow:  {Then: take},
		program.ProlongRow:    {Test: owner, Is: program.Present, Then: extend},
		program.ClearRow:      {Then: free},
		program.ClearStamp:    {Then: free},
		program.DeleteLease:   {Test: free, Want: "1"},
		program.AddEntry:      {Then: "RPUSH journal done"},
	}
	for _, account := range []string{"a", "b"} {
		of := func(request string) string { return program.ForAccount(request, account) }
		queries[of(program.SelectBalance)] = of("HINCRBY accounts @ 0")
		updates[of(program.SetBalance)] = program.Step{Then: of("HSET accounts @ $@")}
		updates[of(program.DecrementBalance)] = program.Step{Then: of("HINCRBY accounts @ -1")}
	}
	return queries, updates
}

func (d *database) serve(t *thread, r program.Request) string {
	s := t.session
	switch key := r.Vars["$key"]; r.Statement {
	case program.TryAdvisoryLock:
		if d.advisory[key] != nil && d.advisory[key] != s {
			return "f"
		}
		d.advisory[key] = s
		return "t"
	case program.AdvisoryUnlock:
		if d.advisory[key] != s {
			return "f"
		}
		delete(d.advisory, key)
		return "t"
	case program.Begin:
		s.inTransaction = true
		return "0"
	case program.Commit:
		for _, write := range s.pending {
			d.execute(write)
		}
		fallthrough
	case program.Rollback:
		d.endTransaction(s)
		return "0"
	}
	if !s.inTransaction {
		return d.execute(r)
	}
	if strings.HasPrefix(r.Statement, "UPDATE") { // every transaction updates the same account first
		for d.writer != nil && d.writer != s {
			d.waiters = append(d.waiters, t)
			t.Sleep(never)
		}
		d.writer = s
	}
	s.pending = append(s.pending, r)
	return "1"
}

func (d *database) execute(r program.Request) string {
	if command, ok := queries[r.Statement]; ok {
		return d.rows.run(command, r.Vars)
	}
	step, ok := updates[r.Statement]
	if !ok {
		panic("model: there is no meaning for " + r.Statement)
	}
	return d.rows.script(step, r.Vars)
}

func (d *database) endTransaction(s *session) {
	*s = session{}
	if d.writer != s {
		return
	}
	for _, t := range d.waiters {
		t.wake = t.now
	}
	d.writer, d.waiters = nil, nil
}

// disconnect ends a thread's session, if it has one.
func (d *database) disconnect(t *thread) {
	if t.session != nil {
		d.endTransaction(t.session)
		maps.DeleteFunc(d.advisory, func(_ string, holder *session) bool { return holder == t.session })
		t.session = nil
	}
}
