package repo

import (
	"os"
	"testing"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/semver"
)

// A later version here would make the tests of this module run other code than users get.
func TestToolsRaiseNoVersion(t *testing.T) {
	// This is a link to the main go.mod: the test cache ignores paths outside the module.
	released := requirements(t, "testdata/main.mod")
	for module, version := range requirements(t, "../../go.mod") {
		if want, shared := released[module]; shared && semver.Compare(version, want) > 0 {
			t.Errorf("tools/go.mod requires %s %s, but go.mod only %s", module, version, want)
		}
	}
}

// requirements returns the versions that a go.mod file requires.
func requirements(t *testing.T, path string) map[string]string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	file, err := modfile.Parse(path, text, nil)
	if err != nil {
		t.Fatal(err)
	}
	versions := map[string]string{}
	for _, r := range file.Require {
		versions[r.Mod.Path] = r.Mod.Version
	}
	if len(versions) == 0 {
		t.Fatalf("%s requires nothing", path)
	}
	return versions
}
