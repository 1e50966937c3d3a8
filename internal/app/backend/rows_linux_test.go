//go:build integration || long

package backend

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/runner"
	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/app/wire"
)

// rowCases are the statements of one session, each with the rows of its event. "more" stands for unknown rows.
var rowCases = [][2]string{
	{"UPDATE seats SET n = 5 WHERE id = 1", "update seats(1) n"},
	{"UPDATE seats SET n = 5 WHERE id = 9", ""},
	{"SET client_min_messages = error; DELETE FROM seats WHERE id = 2", "delete seats(2) n made"},
	{"INSERT INTO seats (id) VALUES (3); SELECT 1 / 0", "insert seats(3) n made rolled back"},

	{`DO $$ BEGIN
		INSERT INTO seats (id) VALUES (4); COMMIT; INSERT INTO seats (id) VALUES (5); ROLLBACK;
		INSERT INTO seats (id) VALUES (6); END $$`,
		"insert seats(4) n made; insert seats(5) n made rolled back; insert seats(6) n made"},
	{`DO $$ BEGIN
		DELETE FROM seats WHERE id = 4;
		BEGIN DELETE FROM seats WHERE id = 6; PERFORM 1 / 0; EXCEPTION WHEN OTHERS THEN END; END $$`,
		"delete seats(4) n made; delete seats(6) n made rolled back"},
	{"DO $$ BEGIN DELETE FROM seats WHERE id = 6; COMMIT; PERFORM 1 / 0; END $$", "delete seats(6) n made, failed"},
	{"BEGIN; UPDATE seats SET n = 6; SAVEPOINT a; SAVEPOINT \"A\"", "update seats(1) n"},
	{"UPDATE seats SET n = 7; SAVEPOINT a; UPDATE seats SET n = 8; RELEASE a",
		"update seats(1) n rolled back; update seats(1) n rolled back"},
	{"SAVEPOINT a; ROLLBACK TO \"A\"; COMMIT", ""},

	{"CREATE TABLE parts (a int, b int, PRIMARY KEY (a)) PARTITION BY LIST (a)", ""},
	{"CREATE TABLE one PARTITION OF parts FOR VALUES IN (1); CREATE TABLE two (LIKE parts)", ""},
	{"ALTER TABLE parts ATTACH PARTITION two FOR VALUES IN (2)", ""},
	{"INSERT INTO parts VALUES (1), (2)", "insert parts(1); insert parts(2)"},
	{"TRUNCATE one", "truncate parts"},
	{"CREATE TEMPORARY TABLE scratch (a int); INSERT INTO scratch VALUES (1)", ""},

	{"CREATE TABLE copied AS SELECT 1 AS a, repeat('x', 1000000) AS big", "more"},
	{"UPDATE copied SET big = big || 'y'", "update copied() big"},
	{"CREATE UNIQUE INDEX ON copied (a); ALTER TABLE copied RENAME a TO b", ""},
	{"UPDATE copied SET b = 2", "update copied(2) b"},
	{"ALTER TABLE copied DISABLE TRIGGER ALL; SET session_replication_role = replica", ""},
	{"CREATE TABLE restored (a int); DELETE FROM copied", "delete copied(2) big"},
	{"INSERT INTO restored VALUES (1)", "insert restored() a"},

	{"CREATE TABLE named (name text UNIQUE, id int PRIMARY KEY, a int, b int, UNIQUE (a, b))", ""},
	{"INSERT INTO named VALUES ('x', 1, 2, NULL)", "insert named(1) name a, 1 unique"},
	{"UPDATE named SET b = 3", "update named(1) b, 2 unique"},

	// JSON cannot take this row apart, and the client's encoding lacks the next value.
	{`CREATE TABLE odd (a json); INSERT INTO odd VALUES (concat('["\u0000"', repeat(' ', 2000), ']')::json)`, "more"},
	{"SET client_encoding = LATIN1; INSERT INTO odd VALUES (to_json(chr(8364)))", "insert odd() a"},

	{"DROP SCHEMA public CASCADE; CREATE ROLE plain; CREATE SCHEMA s AUTHORIZATION plain", ""},
	{"SET ROLE plain; SET search_path = ''; CREATE TABLE s.\"A b\" (a int PRIMARY KEY)", ""},
	{`INSERT INTO s."A b" VALUES (0)`, "insert s.A b(0)"},
	{"BEGIN", ""},
	{`INSERT INTO s."A b" SELECT generate_series(1, 5000)`, "50 rows; more"},
	{`DELETE FROM s."A b" WHERE a = 1`, "more"},
	{"COMMIT", "more"},
	{`DELETE FROM s."A b" WHERE a = 2`, "delete s.A b(2)"},

	// This fails if a tool would see a trigger.
	{`SELECT 1 / (count(*) = 0)::int FROM pg_trigger WHERE NOT tgisinternal`, ""},
}

func describeRows(e *trace.Event) string {
	var rows []string
	for _, row := range e.Rows {
		text := fmt.Sprint(row.Change, " ", row.Shown)
		for _, c := range row.Columns {
			if c.Changed() {
				text += " " + c.Name
			}
		}
		if len(row.Unique) > 0 {
			text += fmt.Sprintf(", %d unique", len(row.Unique))
		}
		rows = append(rows, strings.TrimSuffix(fmt.Sprint(text, " ", row.Fate), " committed"))
	}
	if len(rows) == trace.MaxRows {
		rows = []string{fmt.Sprint(len(rows), " rows")}
	}
	if !e.AllRows {
		rows = append(rows, "more")
	}
	return strings.Join(rows, "; ")
}

// runStatements returns the requests of a worker that sends statements and fails at a notice about a row.
func runStatements(t *testing.T, n *Network, faults []plan.Fault, statements ...string) (*trace.Trace, []trace.Event) {
	config := postgresConfig(t, anyLogin, nil)
	config.OnNotice = func(_ *pgconn.PgConn, notice *pgconn.Notice) {
		if notice.Code == wire.RowNoticeCode {
			t.Errorf("the client got the notice %q", notice.Message)
		}
	}
	worker := func(ctx context.Context, env runner.Env) error {
		config.DialFunc = env.Dial
		conn, err := pgconn.ConnectConfig(ctx, config)
		if err != nil {
			return err
		}
		defer conn.Close(ctx)
		for _, statement := range statements {
			_, _ = conn.Exec(ctx, statement).ReadAll() // the trace has the errors
		}
		return nil
	}
	return runWorker(t, n, faults, len(statements), worker)
}

// runWorker returns the requests of a worker that sends a number of statements.
func runWorker(t *testing.T, n *Network, faults []plan.Fault, sent int, w runner.Func) (*trace.Trace, []trace.Event) {
	subject := runner.App{Worker: w, Servers: n}
	p := plan.Plan{Starts: []time.Duration{0}, Stop: time.Minute}.WithFaults(faults...)
	locks := facts.NewWatcher(facts.NewProfile(nil, nil))
	result := subject.Run(p, runner.Setting{Context: t.Context(), Seed: 1, Locks: locks})
	requests := slices.DeleteFunc(slices.Clone(result.Events), func(e trace.Event) bool { return !e.IsRequest() })
	if problem := result.Unknown + result.Error; problem != "" || len(requests) != sent {
		t.Fatalf("got %d requests for %d statements: %s", len(requests), sent, problem)
	}
	return result, requests
}

func wantRows(t *testing.T, cases [][2]string, run func(statements []string) []trace.Event) {
	var statements []string
	for _, c := range cases {
		statements = append(statements, c[0])
	}
	requests := run(statements)
	for i, c := range cases {
		e := &requests[i]
		want, mayFail := strings.CutSuffix(c[1], ", failed")
		hasFailed := e.Got(trace.Failed) && !mayFail && !strings.HasSuffix(want, "rolled back")
		if got := describeRows(e); got != want || hasFailed {
			t.Errorf("%s -> %s: got %q, want %q", c[0], e.ShownReply, got, c[1])
		}
	}
}

func TestReportedRows(t *testing.T) {
	n := managedNetwork(t, trace.Postgres, schema)
	t.Run("kinds of tables", func(t *testing.T) {
		wantRows(t, rowCases, func(statements []string) []trace.Event {
			_, requests := runStatements(t, n, nil, statements...)
			return requests
		})
	})
	for _, kind := range []plan.Kind{plan.Crash, plan.LoseReply} {
		t.Run(string(kind), func(t *testing.T) {
			const claim = "UPDATE seats SET made = now() + interval '30 s' WHERE id = 1"
			result, requests := runStatements(t, n, []plan.Fault{{Kind: kind, Worker: 1, Request: 1}}, claim)
			e := &requests[0]
			if got := describeRows(e); got != "update seats(1) made" || e.Answered != 0 {
				t.Fatalf("got %q, answered at %v", got, e.Answered)
			}
			if deadline := result.TimeOf(e.Rows[0].Column("made").New); deadline.Round(time.Second) != 30*time.Second {
				t.Errorf("the deadline is at %v", deadline)
			}
		})
	}
}
