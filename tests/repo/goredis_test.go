package repo

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

const (
	goRedis       = "github.com/redis/go-redis/v9"
	newestGoRedis = "v9.24.1"
)

// TestDocumentedGoRedisVersions keeps a routine upgrade from raising the version that users need.
func TestDocumentedGoRedisVersions(t *testing.T) {
	t.Chdir(root)
	mod, err := os.ReadFile("go.mod")
	if err != nil {
		t.Fatal(err)
	}
	page, err := os.ReadFile("docs/install.md")
	if err != nil {
		t.Fatal(err)
	}
	oldest := regexp.MustCompile(goRedis + ` (\S+)`).FindSubmatch(mod)[1]
	if want := "go-redis " + string(oldest) + " to " + newestGoRedis; !strings.Contains(string(page), want) {
		t.Errorf("docs/install.md does not say that holdfast supports %s", want)
	}
}
