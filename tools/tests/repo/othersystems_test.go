//go:build integration

package repo

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"
)

// TestOtherSystems checks the types of what people install and import, for systems on
// which no test runs. To compile all of it would take minutes for each.
func TestOtherSystems(t *testing.T) {
	t.Chdir("../../..") // the main module
	for _, system := range []string{"windows/amd64", "darwin/arm64"} {
		t.Run(system, func(t *testing.T) {
			for _, e := range typeErrors(t, system, "./cmd/holdfast", ".") {
				t.Error(e)
			}
		})
	}
}

func typeErrors(t *testing.T, system string, patterns ...string) []error {
	t.Helper()
	goos, arch, _ := strings.Cut(system, "/")
	root, err := exec.Command("go", "env", "GOROOT").Output()
	if err != nil {
		t.Fatal(err)
	}
	library := strings.TrimSpace(string(root))
	found, err := packages.Load(&packages.Config{
		Mode:       packages.NeedName | packages.NeedImports | packages.NeedDeps | packages.NeedSyntax | packages.NeedTypes,
		Env:        append(os.Environ(), "GOOS="+goos, "GOARCH="+arch, "CGO_ENABLED=0"),
		BuildFlags: []string{"-tags=small"},
		ParseFile: func(files *token.FileSet, name string, text []byte) (*ast.File, error) {
			f, err := parser.ParseFile(files, name, text, parser.SkipObjectResolution)
			if strings.HasPrefix(name, library) { // it is known to compile
				for _, d := range f.Decls {
					if d, ok := d.(*ast.FuncDecl); ok {
						d.Body = nil
					}
				}
			}
			return f, err
		},
	}, patterns...)
	if err != nil {
		t.Fatal(err)
	}
	var out []error
	seen, n := map[string]bool{}, 0
	packages.Visit(found, nil, func(p *packages.Package) {
		n++
		for _, e := range p.Errors {
			if !seen[e.Error()] && !strings.HasPrefix(e.Pos, library) {
				seen[e.Error()] = true
				out = append(out, e)
			}
		}
	})
	if n < 300 {
		t.Errorf("only %d packages were read: the test looks in the wrong place", n)
	}
	return out
}
