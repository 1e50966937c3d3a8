package repo

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/golden"
)

// promised are the packages that the manual offers to users.
var promised = []string{".", "impl", "impl/reference", "cli", "cli/builtin", "cli/servers", "cli/servers/virtual"}

// A change of this file shows in a review. A name that goes needs an upgrade step in the changelog.
func TestPromisedNames(t *testing.T) {
	enterRoot(t)
	var names strings.Builder
	for _, pkg := range promised {
		out, err := exec.Command("go", "doc", "-short", "./"+pkg).Output()
		if err != nil {
			t.Fatalf("go doc %s: %v", pkg, err)
		}
		fmt.Fprintf(&names, "# %s\n%s\n", pkg, out)
	}
	t.Chdir("tests/repo")
	golden.Check(t, "api.txt", names.String())
}
