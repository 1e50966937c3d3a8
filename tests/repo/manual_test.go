//go:build integration

package repo

import (
	"errors"
	"fmt"
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/manual"
)

// manualImports are the packages that a block may use without importing them.
var manualImports = []string{
	"context", "database/sql", "errors", "net", "net/http", "testing", "time",
	"github.com/go-redsync/redsync/v4", "github.com/jackc/pgx/v5", "github.com/jackc/pgx/v5/stdlib",
	"github.com/redis/go-redis/v9",
	module, module + "/cli", module + "/cli/builtin", module + "/cli/servers",
}

// readersCode declares, for each page, what its blocks expect the reader to have written. A struct stands for a package.
var readersCode = map[string]string{
	"docs/bounds.md": `var NewLock func(holdfast.Env) (holdfast.Lock, error)`,
	"docs/applications.md": `
		type Shop struct { Sell, Audit func(context.Context) error; Routes func() http.Handler }
		var shop struct { New func(*redis.Client) Shop; NewWithDB func(*redis.Client, *sql.DB) Shop }
		var databaseURL string`,
	"docs/locks.md": `
		type Locker struct { Do func(context.Context, string, func(context.Context) error) error }
		var orders struct {
			NewLock func(*redis.Client, string, time.Duration) holdfast.Lock
			NewLocker func(string, time.Duration) Locker
			ErrBusy error
		}
		var locktest struct { Orders holdfast.Config }
		var New, newLock func(holdfast.Env) (holdfast.Lock, error)`,
	"docs/servers.md": `
		var newLock func(string, string, time.Duration) (holdfast.Lock, error)
		var newLeaderLock func(holdfast.Env) (holdfast.Lock, error)`,
	"docs/lock-reference.md": `type Env = holdfast.Env; var env Env`,
}

// blockForms make a file of declarations, of statements, and of the fields of an application.
var blockForms = []string{"%s", "func _(t *testing.T) {\n%s\n}", "var _ = holdfast.App{\n%s\n}"}

// needsTypeCheck is false for the tutorial, whose files TestTutorial in tests/cli builds and runs.
func needsTypeCheck(page string) bool {
	isManual := page == "README.md" || strings.HasPrefix(page, "docs/")
	return isManual && page != "docs/tutorial.md"
}

func TestTheManualsGoCompiles(t *testing.T) {
	enterRoot(t)
	fset, checked := token.NewFileSet(), 0
	imports := compiledPackages(t, fset)
	for page, text := range manual.Pages(t, root) {
		for _, block := range manual.Fences(strings.Split(text, "\n")) {
			code := strings.Join(block.Text, "\n")
			if block.Language != "go" || !needsTypeCheck(page) {
				continue
			}
			checked++
			located := fmt.Sprintf("//line %s:%d\n%s", page, block.First+1, code)
			if err := typeCheck(fset, imports, readersCode[page], located); err != nil {
				t.Errorf("%v\nIf the reader writes what is missing, declare it in readersCode.", err)
			}
		}
	}
	if checked == 0 {
		t.Error("the manual has no Go block")
	}
	const outdated = "holdfast.TestWith(t, holdfast.Config{Removed: true})"
	if err := typeCheck(fset, imports, "", outdated); err == nil || !strings.Contains(err.Error(), "Removed") {
		t.Errorf("a block with an unknown field gives %v", err)
	}
}

// compiledPackages imports from the build cache, so that nothing is linked.
func compiledPackages(t *testing.T, fset *token.FileSet) types.Importer {
	t.Helper()
	list := []string{"list", "-export", "-deps", "-f", "{{.ImportPath}} {{.Export}}"}
	cmd := exec.Command("go", append(list, manualImports...)...)
	cmd.Stderr = t.Output()
	out, err := cmd.Output()
	if err != nil {
		t.Fatal(err)
	}
	files := map[string]string{}
	for line := range strings.Lines(string(out)) {
		pkg, file, _ := strings.Cut(strings.TrimSpace(line), " ")
		files[pkg] = file
	}
	return importer.ForCompiler(fset, "gc", func(pkg string) (io.ReadCloser, error) { return os.Open(files[pkg]) })
}

// typeCheck checks a block in the first form that parses. An excerpt may leave imports and variables unused.
func typeCheck(fset *token.FileSet, imports types.Importer, declarations, code string) error {
	header := "package manual\n"
	for _, pkg := range manualImports {
		header += fmt.Sprintf("import %q\n", pkg)
	}
	var syntaxErrors, typeErrors []error
	config := types.Config{Importer: imports, Error: func(err error) {
		if isUnused := strings.Contains(err.Error(), "and not used"); !isUnused {
			typeErrors = append(typeErrors, err)
		}
	}}
	for _, form := range blockForms {
		source := header + declarations + "\n" + fmt.Sprintf(form, code)
		file, err := parser.ParseFile(fset, "", source, parser.SkipObjectResolution)
		if err == nil {
			_, _ = config.Check("manual", fset, []*ast.File{file}, nil) // config.Error gets every error
			return errors.Join(typeErrors...)
		}
		syntaxErrors = append(syntaxErrors, err)
	}
	return errors.Join(syntaxErrors...)
}
