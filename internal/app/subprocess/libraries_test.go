//go:build linux

package subprocess

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// ages are the directories in testdata/libraries, in the order of the columns in the docs.
var ages = []string{"oldest", "newest"}

// libraries has each library with its program, and the pattern of its version in its manifest.
var libraries = []struct{ name, source, manifest, version string }{
	{"redis-py", "draw.py", "requirements.txt", `redis==(\S+)`},
	{"ioredis", "draw.js", "package.json", `"ioredis": "(.+)"`},
	{"node-redis", "draw.js", "package.json", `"redis": "(.+)"`},
	{"Jedis", "Draw.java", "pom.xml", `>jedis</artifactId>\s*<version>(.+)<`},
	{"Lettuce", "Draw.java", "pom.xml", `>lettuce-core</artifactId>\s*<version>(.+)<`},
	{"Redisson", "Draw.java", "pom.xml", `>redisson</artifactId>\s*<version>(.+)<`},
}

func readText(t *testing.T, path ...string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(path...))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestDocsListTheTestedLibraries(t *testing.T) {
	page := readText(t, "../../../docs/limits.md")
	for _, l := range libraries {
		row := "| " + l.name + " |"
		for _, age := range ages {
			version := regexp.MustCompile(l.version).FindStringSubmatch(readText(t, "../testdata/libraries", age, l.manifest))
			if version == nil {
				t.Fatalf("%s/%s does not pin %s", age, l.manifest, l.name)
			}
			row += " " + version[1] + " |"
		}
		if !strings.Contains(page, row) {
			t.Errorf("the page has no row that begins with %q", row)
		}
	}
}
