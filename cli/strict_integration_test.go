//go:build integration

package cli

import (
	"net/url"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/holdfast-io/holdfast/internal/testkit/storetest"
	"github.com/holdfast-io/holdfast/reports"
)

// The server is reachable, so each hint must address the actual problem.
func TestResourceErrorsHaveHints(t *testing.T) {
	own := storetest.Postgres(t)
	db, err := pgx.Connect(t.Context(), own)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close(t.Context())
	must := func(statement string) {
		t.Helper()
		if _, err := db.Exec(t.Context(), statement); err != nil {
			t.Fatal(err)
		}
	}
	must("CREATE SCHEMA taken CREATE TABLE holdfast_resource (mine int)")
	must("CREATE ROLE guest LOGIN PASSWORD 'guest'")
	must("CREATE SCHEMA closed")
	must("GRANT USAGE ON SCHEMA closed TO guest")
	defer must("DROP SCHEMA taken CASCADE")
	defer must("DROP ROLE guest")
	defer must("DROP SCHEMA closed CASCADE")
	as := func(user *url.Userinfo, schema string) string {
		u, err := url.Parse(own)
		if err != nil {
			t.Fatal(err)
		}
		if user != nil {
			u.User = user
		}
		q := u.Query()
		q.Set("search_path", schema)
		u.RawQuery = q.Encode()
		return u.String()
	}
	for place, say := range map[string]string{
		as(nil, "taken"): "Try: use another database, or another schema",
		as(url.UserPassword("guest", "guest"), "closed"): "Try: allow the user to create tables",
	} {
		r := invoke(t, "run", "calm", "--lock", "basic", "--out=", "--quiet", "--resource", place)
		r.want(t, reports.ExitError, say)
		if strings.Contains(r.errs, "start the server") {
			t.Errorf("advice for another mistake: %s", r.errs)
		}
	}
}
