package gotest

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"
	"testing"
	"testing/fstest"
)

func TestALocalModuleMustRequireTheLibraryThatIsBuilt(t *testing.T) {
	const library = "example.com/lock"
	const old, raised = "require " + library + " v0.9.4\n", "require " + library + " v0.10.0\n"
	const pinned, fork = library + "=" + library + "@v0.9.4", "replace " + library + " => example.com/fork v0.9.5\n"
	for name, c := range map[string]struct {
		// service and shared end the go.mod files of two local modules.
		service, shared string
		replacement     *debug.Module
		want            string
	}{
		"same":         {raised, "", nil, "built with " + library + " v0.10.0 <nil>"},
		"not required": {"", "", nil, "built with " + library + " v0.10.0 <nil>"},
		"raised":       {old, "", nil, pinned},
		"pinned":       {old, "", &debug.Module{Path: library, Version: "v0.9.4"}, library + " v0.9.4 <nil>"},
		"forked":       {raised + fork, "", nil, library + "=example.com/fork@v0.9.5"},
		"older shared": {raised, old, nil, "<nil>"},
		"copied":       {old + "replace " + library + " => ./l\n", "", &debug.Module{Path: "../l"}, "../l <nil>"},
	} {
		dir := t.TempDir()
		err := os.CopyFS(dir, fstest.MapFS{
			"go.mod":        {Data: []byte("module example.com/service\ngo 1.27\n" + c.service)},
			"shared/go.mod": {Data: []byte("module example.com/shared\ngo 1.27\n" + c.shared)},
			"test/go.mod": {Data: []byte("module example.com/test\ngo 1.27\n" +
				"require (\nexample.com/service v0.0.0\nexample.com/shared v0.0.0\n)\n" +
				"replace example.com/service => ../\nreplace example.com/shared => ../shared\n")},
		})
		if err != nil {
			t.Fatal(err)
		}
		modules := []*debug.Module{
			{Path: library, Version: "v0.10.0", Replace: c.replacement},
			{Path: "example.com/service", Replace: &debug.Module{Path: "../"}},
			{Path: "example.com/shared", Replace: &debug.Module{Path: "../shared"}},
		}
		p := program{modules, func() []modFile { return readLocalModules(filepath.Join(dir, "test"), modules) }}
		if got := fmt.Sprintln(p.checkLibraries([]string{library})); !strings.Contains(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
