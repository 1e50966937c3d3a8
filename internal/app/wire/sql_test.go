package wire

import (
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// lastRequest sends each query as a request of its own.
func lastRequest(protocol string, queries ...string) (r Request) {
	d := NewDecoder(protocol)
	if protocol == Postgres {
		d.Request([]byte(pgLogin.sent))
	}
	for _, q := range queries {
		if protocol == Postgres {
			r = d.Request([]byte(pgQuery(q)))
		} else {
			r = d.Request([]byte(my(0, "\x03"+q)))
		}
	}
	return r
}

// describe returns the verdict on a request in words.
func describe(r Request) string {
	if r.Text == "" {
		return "housekeeping"
	}
	text := []string{"reads", "may write", "writes"}[r.Effect]
	if r.Op.Does(trace.Lock) {
		text += ", locks"
	}
	if r.Op.Does(trace.Commit) {
		text += ", commits"
	}
	return text
}

var manyColumns = strings.Repeat(`"stock"."quantity" AS "c", `, 200) + "1"

// statements has queries by their verdict. An arrow separates requests.
var statements = map[string]map[string][]string{
	Postgres: {
		"housekeeping": {
			"", ";", "SELECT 1", "/* ping */ SELECT 1", "SET a = 'x; DELETE FROM t'", "SET a = 1; SET b = 2", "SHOW ALL", "DISCARD ALL",
			"select pg_catalog.version()", "select current_schema()", "SELECT oid, unknown(typname) FROM pg_type",
		},
		"reads": {
			"-- ping", "SELECT 1;", "BEGIN", "ROLLBACK", "SET a = 1; SELECT n FROM t", "(SELECT count(*), max(n) FROM t WHERE a IN (1))",
			"SELECT 'FOR UPDATE; DELETE FROM t' -- FOR UPDATE", "SELECT $a$ $$; DELETE $a$, E'\\'; DELETE'", `SELECT "; DELETE", n::numeric(5) FROM t`,
			"/* /* */ DELETE */ TABLE t", "WITH a(n) AS (SELECT 1) SELECT * FROM a", "EXPLAIN DELETE FROM t", "COPY t (a) TO STDOUT",
			"COPY (SELECT a FROM t) TO STDOUT", "SELECT pg_advisory_unlock_all()", "PREPARE p AS DELETE FROM t", "PREPARE p(int) AS SELECT $1 => EXECUTE p(1)",
		},
		"may write": {
			"SELECT pay(7)", `SELECT * FROM "pay"(7)`, "SELECT shop.count(1)", "SELECT release(1)", "SELECT pg_catalog.nextval('s')", "SELECT version(), pay(7)",
			"CALL pay(7)", "DO $$ BEGIN DELETE FROM t; END $$", "EXECUTE unseen", "NOTIFY a", "SELECT 1 INTO t", "EXPLAIN ANALYZE DELETE FROM t",
			"CREATE POLICY p ON t FOR UPDATE", "CREATE FUNCTION f() BEGIN ATOMIC SELECT 1; DELETE FROM t; END", "PREPARE TRANSACTION 'a'",
		},
		"writes": {
			"-- name: pay\nINSERT INTO t VALUES (7)", "/* a */ /* b */ update t set n = 1", "SET a = 1; INSERT INTO t VALUES (7)", "SELECT '\\'; DELETE FROM t",
			"WITH a AS (DELETE FROM t RETURNING *) TABLE a", "WITH a AS (SELECT " + manyColumns + ") UPDATE t SET n = 1", "TRUNCATE t", "COPY t (a) FROM STDIN",
			"INSERT INTO t VALUES ('pg_type')", "PREPARE p AS DELETE FROM t => EXECUTE P", "BEGIN; DELETE FROM t; COMMIT",
		},
		"reads, locks": {
			"SELECT " + manyColumns + " FROM t FOR UPDATE", "SELECT 1 FROM t FOR\n/**/NO KEY UPDATE", "SELECT 1 FROM t FOR SHARE", "BEGIN; LOCK t",
			"SELECT pg_catalog.pg_advisory_xact_lock(hashtext('a'))", "WITH a AS (SELECT 1 FROM t FOR UPDATE SKIP LOCKED) TABLE a",
		},
		"may write, locks":   {"DO $$ BEGIN PERFORM 1 FROM t FOR UPDATE; END $$ LANGUAGE plpgsql"},
		"writes, commits":    {"BEGIN => DELETE FROM t => /* a */ commit", "BEGIN => DELETE FROM t => ROLLBACK TO a => END"},
		"may write, commits": {"DELETE FROM t => BEGIN => TABLE t => COMMIT", "BEGIN => SELECT pay(7) => COMMIT"},
	},
	MySQL: {
		"housekeeping": {"SET NAMES utf8mb4", "SELECT @@version", "SET sql_mode = CONCAT(@@sql_mode, ',A')", "/*!40101 SET NAMES utf8 */"},
		"reads":        {`SELECT 'a\'; DELETE', "b\"; DELETE" # ; DELETE`, "SELECT `a; DELETE` FROM t", "SELECT RELEASE_LOCK('a')"},
		"may write":    {"SET @a = pay(7)", "SELECT NEXT VALUE FOR s", "PREPARE p FROM @a => EXECUTE p"},
		"writes": {
			"# pay\nREPLACE INTO t VALUES (1)", "SELECT 1--1; DELETE FROM t", "/* /* */ DELETE FROM t", "/*!50000 DELETE FROM t */",
			"INSERT INTO t VALUES (1) ON DUPLICATE KEY UPDATE n = 1", "PREPARE p FROM 'DELETE FROM t' => EXECUTE p", "LOAD DATA INFILE 'f' INTO TABLE t",
		},
		"reads, locks": {"SELECT GET_LOCK ('a', 0)", "LOCK TABLES t WRITE", "SELECT n FROM t LOCK IN SHARE MODE"},
	},
}

func TestEachStatementIsJudged(t *testing.T) {
	for protocol, verdicts := range statements {
		for want, queries := range verdicts {
			for _, q := range queries {
				if got := describe(lastRequest(protocol, strings.Split(q, " => ")...)); got != want {
					t.Errorf("%s: %.80q %s, want: %s", protocol, q, got, want)
				}
			}
		}
	}
}

func TestLiteralsAndCommentsAreNotShown(t *testing.T) {
	for _, c := range [][3]string{
		{Postgres, `UPDATE t SET a = 'Zq7''Zq7', b = E'\'Zq7', c = $x$Zq7$x$ /* Zq7 */ WHERE n = 7`, "UPDATE t SET a = '?', b = '?', c = '?' WHERE n = 7"},
		{Postgres, "INSERT INTO u (pin) VALUES (1234)", "INSERT INTO u (pin) VALUES (?)"},
		{Postgres, "VALUES (4111111111111111, true, 'Zq7", "VALUES (?, true, '?'"},
		{MySQL, `DO "Zq7", _binary'Zq7\'Zq7', 0x5a7137`, "DO '?', _binary'?', ?"},
	} {
		if got := lastRequest(c[0], c[1]).Shown.Render(unchanged); got != c[2] {
			t.Errorf("%q, want %q", got, c[2])
		}
	}
	if a, b := lastRequest(Postgres, "VALUES ('a')"), lastRequest(Postgres, "VALUES ('b')"); a.Text == b.Text {
		t.Errorf("two statements have the text %q", a.Text)
	}
}

func TestALongStatementKeepsItsEnd(t *testing.T) {
	r := lastRequest(Postgres, "SELECT "+manyColumns+" FROM stock FOR UPDATE")
	for _, text := range []string{r.Text, r.Shown.Render(unchanged)} {
		if !strings.HasPrefix(text, "SELECT") || !strings.HasSuffix(text, "FROM stock FOR UPDATE") || len(text) > maxText {
			t.Error(text)
		}
	}
}

// FuzzSQL uses any text as a statement, and as a literal and a comment within one.
func FuzzSQL(f *testing.F) {
	for _, verdicts := range statements {
		for _, queries := range verdicts {
			for _, q := range queries {
				f.Add(q[:min(len(q), 200)])
			}
		}
	}
	f.Fuzz(func(t *testing.T, text string) {
		text = strings.ReplaceAll(text, "\x00", "")
		for protocol, escape := range map[string]*strings.Replacer{Postgres: strings.NewReplacer("'", "''"), MySQL: strings.NewReplacer("'", `\'`, `\`, `\\`)} {
			r := lastRequest(protocol, text, text)
			wantPrintable(t, r.Text, r.Shown.Render(unchanged))
			r = lastRequest(protocol, "SELECT n FROM t WHERE a = '"+escape.Replace(text)+"' -- "+strings.Join(strings.Fields(text), " "))
			if shown := r.Shown.Render(unchanged); shown != "SELECT n FROM t WHERE a = '?'" || describe(r) != "reads" {
				t.Errorf("%s: %q %s", protocol, shown, describe(r))
			}
		}
	})
}
