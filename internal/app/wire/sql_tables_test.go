package wire

import (
	"strings"
	"testing"
)

func TestTablesOfAStatement(t *testing.T) {
	for text, want := range map[string]string{
		`SELECT a FROM public."wallets" w JOIN users u ON u.id = w.id FOR UPDATE NOWAIT`: "WALLETS USERS",
		`UPDATE wallets SET a = (SELECT 1 FROM rates)`:                                   "WALLETS RATES",
		`INSERT INTO orders (a) VALUES ('FROM x') ON CONFLICT (a) DO UPDATE SET a = 1`:   "ORDERS",
		`DELETE FROM ONLY orders`: "ORDERS",
	} {
		var r Request
		s := &newPostgres().session
		s.execute(&r, s.parse(text))
		if got := strings.Join(r.Op.Objects, " "); got != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}
