package deployment

import (
	"os"
	"strings"
	"testing"
)

func TestDatabaseURLKeepsTheDriver(t *testing.T) {
	for _, c := range []struct{ exported, file, want string }{
		{"", "", "postgresql"},
		{"postgres://db/shop", "", "postgresql"},
		{"postgresql+asyncpg://db/shop", "", "postgresql+asyncpg"},
		{"", "DEBUG=1\r\nexport DATABASE_URL = 'postgresql+asyncpg://db/shop'\r\n", "postgresql+asyncpg"},
		{"", "\ufeffDATABASE_URL=postgresql+psycopg://db/shop", "postgresql+psycopg"},
		{"", "# DATABASE_URL=postgresql+asyncpg://db/shop\nDATABASE_URL=sqlite+aiosqlite://", "postgresql"},
		{"postgresql://db/shop", "DATABASE_URL=postgresql+asyncpg://db/shop", "postgresql"},
	} {
		t.Chdir(t.TempDir())
		t.Setenv("DATABASE_URL", c.exported)
		if c.file != "" {
			if err := os.WriteFile(".env", []byte(c.file), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		got := Deployment{Database: "postgres"}.DatabaseEnvironment("")[0]
		if !strings.HasPrefix(got, "DATABASE_URL="+c.want+"://") {
			t.Errorf("with %q exported and %q in .env, got %s, want the scheme %s", c.exported, c.file, got, c.want)
		}
	}
}
