package postgres

import (
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/holdfast-io/holdfast/impl"
)

// A failed statement is a definite error, unless its code allows that it was committed.
func TestIndefiniteServerErrors(t *testing.T) {
	t.Parallel()
	for code, definite := range map[string]bool{
		"40001": true, "55P03": true, "53100": true, "23505": true,
		"40003": false, "08007": false, "57014": false, "XX000": false,
	} {
		err := classify("acquire", "n1", "lock", &pgconn.PgError{Code: code})
		if got := impl.Classify(err).Definite; got != definite {
			t.Errorf("%s: definite is %v, want %v", code, got, definite)
		}
	}
}
