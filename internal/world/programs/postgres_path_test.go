//go:build unix

package programs

import (
	"os"
	"path/filepath"
	"testing"
)

func TestPostgresOfTheSearchPathComesFirst(t *testing.T) {
	dir, err := filepath.EvalSymlinks(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	const program = "#!/bin/sh\necho 'postgres (PostgreSQL) 99.1'\n"
	if err := os.WriteFile(filepath.Join(dir, "postgres"), []byte(program), 0o755); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", dir)
	if got, err := FindPostgres(); got != dir {
		t.Errorf("FindPostgres() = %q, %v; want %q", got, err, dir)
	}
	if got, err := PostgresRelease(); got != 99 {
		t.Errorf("PostgresRelease() = %d, %v; want 99", got, err)
	}
}
