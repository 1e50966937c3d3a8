package wire

import (
	"fmt"
	"strings"
	"testing"
)

var clockUseCases = map[string]string{
	"UPDATE jobs SET locked_at = now() WHERE NOT done AND (locked_at IS NULL OR locked_at < $1)": "" +
		"stamps JOBS.LOCKED_AT, orders LOCKED_AT",
	"UPDATE public.jobs SET a = 1, b = coalesce(b, now() + interval '1 s'), c = 2": "stamps JOBS.B",
	"UPDATE jobs SET a = CASE WHEN b = 1 THEN now() END WHERE c = now()":           "stamps JOBS.A",
	"UPDATE jobs SET a = CASE WHEN b = now() THEN 1 END":                           "",
	"INSERT INTO jobs (a, b) VALUES (greatest(1, 2), now()), (now(), 1)":           "stamps JOBS.B, stamps JOBS.A",
	"INSERT INTO jobs (a, b) SELECT 1, now() FROM other":                           "stamps JOBS.B",
	"INSERT INTO jobs VALUES (1, CURRENT_TIMESTAMP)":                               "stamps JOBS.",
	"INSERT INTO jobs (a) VALUES (1) ON CONFLICT (a) DO UPDATE SET b = now()":      "stamps JOBS.B",
	"INSERT INTO jobs (a) VALUES (1) ON DUPLICATE KEY UPDATE b = NOW()":            "stamps JOBS.B",
	"DO $$ BEGIN IF a = b THEN NEW.c := now(); END IF; END $$":                     "stamps .C",
	"SELECT 1 FROM t WHERE coalesce(a, b) <= $1 AND c = 1 OR d BETWEEN $2 AND $3":  "orders A, orders B, orders D",
	"SELECT 1 FROM t WHERE a <> 1 AND b->>'x' = 'y' AND c @> $1 ORDER BY d":        "",
	"SELECT id, locked_until, blocked_at, released_at FROM t":                      "orders LOCKED_UNTIL",
	"SELECT t.* FROM t":                           "selects all",
	"SELECT count(*), a * b FROM t":               "",
	"SELECT extract(epoch FROM now() - a) FROM t": "compares",
	"SELECT extract(epoch FROM now())":            "",
	"SELECT app.claim(lower($1))":                 "calls CLAIM",
}

func TestClockUse(t *testing.T) {
	for query, want := range clockUseCases {
		use := dialect{}.clockUse(query)
		var got []string
		if use.Compares {
			got = append(got, "compares")
		}
		if use.SelectsAll {
			got = append(got, "selects all")
		}
		for _, c := range use.Stamped {
			got = append(got, fmt.Sprintf("stamps %s.%s", c.Table, c.Column))
		}
		for _, name := range use.Ordered {
			got = append(got, "orders "+name)
		}
		for _, name := range use.Calls {
			got = append(got, "calls "+name)
		}
		if strings.Join(got, ", ") != want {
			t.Errorf("%s: got %q, want %q", query, got, want)
		}
	}
}

func FuzzClockUse(f *testing.F) {
	for query := range clockUseCases {
		f.Add(query)
	}
	f.Fuzz(func(t *testing.T, query string) {
		use := dialect{}.clockUse(query)
		if len(use.Ordered) > maxClockNames || len(use.Calls) > maxClockNames {
			t.Errorf("too many names: %+v", use)
		}
	})
}
