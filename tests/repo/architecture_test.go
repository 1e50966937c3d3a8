// Package repo tests the repository: which directory may import which, the style rules that can
// be counted, the dependency budget and the example module.
package repo

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
)

const module = "github.com/holdfast-io/holdfast"

// layers is the architecture: a folder and the folders whose packages it may
// import. The longest entry that is a prefix of a package's folder counts.
// Data flows one way, from a scenario through the harness into a history, and
// from the history through the checker into reports:
//
//	scenarios -> harness -> history -> checker -> reports
var layers = map[string][]string{
	"impl":             {},
	"impl/internal":    {"impl", "internal/servers/redisclient"},
	"impl/basic":       {"impl"},
	"impl/reentrant":   {"impl"},
	"impl/watchdog":    {"impl"},
	"impl/redlock":     {"impl"},
	"impl/service":     {"impl"},
	"impl/reference":   {"impl"},
	"impl/fair":        {"impl"},
	"impl/rwlock":      {"impl"},
	"impl/semaphore":   {"impl"},
	"impl/transaction": {"impl"},
	"impl/signal":      {"impl"},
	"impl/pubsub":      {"impl"},
	"impl/thirdparty":  {"impl"},
	"impl/baselines":   {"impl"},
	"impl/mutants":     {"impl"},
	"impl/unruly":      {"impl"},
	"impl/own":         {"impl"},
	"impl/catalogue":   {"impl", "adapter"},
	// Programs in other languages, as locks.
	"adapter":          {"impl", "cluster", "internal/system/child", "internal/servers/relay", "internal/servers/redisadmin", "internal/servers/simbackend", "internal/servers/simservers"},
	"adapters":         {},
	"adapter/protocol": {},
	"adapter/virtual":  {"cluster", "internal/system/child"},
	"adapter/trial":    {"impl", "cluster", "adapter", "internal/servers/simbackend"},
	"history":          {},
	"cluster":          {"impl"},
	"cluster/sim":      {"internal/servers/redisclient", "internal/servers/resp", "cluster", "history", "impl"},
	// It starts what package programs describes.
	"cluster/process": {"cluster/sim", "internal/servers/resp", "internal/servers/redisadmin", "internal/servers/redistrace", "cluster", "cluster/programs", "history", "impl", "internal/system/child", "internal/servers/relay"},
	// It is a place for the servers of the process world, which knows of it only
	// what an interface says.
	"cluster/container": {"cluster", "cluster/process"},
	"resource":          {},
	"resource/value":    {},
	"nemesis":           {"cluster", "history"},
	"scenarios":         {"nemesis", "cluster", "impl", "history", "checker/checks"},
	// The core knows a world by an interface, and no database.
	"harness/play":      {"impl", "history", "cluster", "nemesis", "scenarios", "resource/value"},
	"harness/blame":     {},
	"harness/simulator": {"internal/servers/simbackend", "impl", "history", "cluster", "nemesis", "resource/value", "harness/play", "harness/blame"},
	"harness":           {"internal/servers/simbackend", "internal/servers/simservers", "internal/servers/redisclient", "internal/servers/relay", "impl", "history", "cluster", "nemesis", "scenarios", "resource"},
	"checker/checks":    {}, // a table that all may read
	"checker":           {"history"},
	// The pipeline and its worker processes know no lock.
	"internal/pipeline/engine": {"internal/pipeline/judge", "internal/pipeline/pool", "cluster", "history", "harness/blame", "store"},
	"internal/pipeline/pool":   {"harness/blame"},
	"internal/pipeline/probe":  {"cluster", "harness/blame", "internal/pipeline/engine", "internal/pipeline/judge", "impl", "history", "scenarios", "checker", "store", "campaign/verdict"},
	// Applications: the search, what it reads of protocols, and the programs and servers that it drives.
	"internal/app":            {"impl", "internal/servers/simbackend", "internal/pipeline/engine", "internal/pipeline/judge", "cluster", "history", "checker", "harness/blame", "store"},
	"internal/app/wire":       {},
	"internal/app/backend":    {"internal/app/wire"},
	"internal/app/monitor":    {"internal/app/backend", "internal/app/wire"},
	"internal/app/subprocess": {"internal/app", "adapter/virtual", "cluster", "internal/system/child"},
	// Real Redis servers: in virtual time, and what that shares with the process world.
	"cli/servers/virtual":          {"internal/servers/simservers"},
	"internal/servers/simbackend":  {"cluster", "history", "impl"},
	"internal/servers/simservers":  {"internal/system/child", "internal/servers/simbackend", "adapter/virtual", "cluster", "history", "impl", "internal/servers/redisadmin", "internal/servers/redisclient", "internal/servers/redistrace", "internal/servers/resp"},
	"internal/servers/redisadmin":  {"cluster", "history"},
	"internal/servers/redisclient": {"impl", "internal/servers/resp"},
	"internal/servers/redistrace":  {"cluster", "history", "internal/servers/redisadmin"},
	"internal/servers/resp":        {},
	"internal/pipeline/planjson":   {"nemesis", "scenarios"},
	"internal/pipeline/auto":       {"campaign/explore", "checker/checks", "internal/pipeline/judge", "internal/pipeline/probe", "cluster", "impl", "scenarios"},
	"internal/servers/relay":       {},
	"internal/servers/realservers": {"harness/play", "impl", "scenarios", "store"},
	"internal/frontend/gotest":     {"history", "internal/servers/realservers", "internal/files/outfile", "internal/files/workspace", "internal/app", "internal/pipeline/engine", "harness/play", "internal/pipeline/judge", "internal/pipeline/probe", "internal/pipeline/auto", "impl", "cluster", "scenarios", "checker", "reports", "store", "campaign/runs", "campaign/verdict", "campaign/demonstrate", "campaign/explore"},
	"internal/pipeline/judge":      {"history", "checker", "cluster", "impl", "nemesis"},
	"reports":                      {"internal/pipeline/judge", "history", "checker"},
	"reports/plots":                {"history", "checker", "reports"},
	"reports/ladder":               {"history", "checker", "reports"},
	"reports/page":                 {"history", "checker", "reports"},
	"store":                        {"internal/pipeline/judge", "history", "checker", "reports", "resource", "internal/files/outfile"},
	"suite":                        {"impl", "scenarios", "store", "campaign/gate"},
	"campaign":                     {"impl", "history", "cluster", "nemesis", "scenarios", "resource", "harness", "checker", "reports", "store", "suite", "internal/files/outfile"},
	"campaign/verdict":             {"internal/pipeline/pool", "impl", "scenarios", "internal/pipeline/judge", "history", "nemesis", "harness/play", "harness/blame", "harness/simulator", "checker", "reports"},
	"campaign/runs":                {"internal/pipeline/planjson", "internal/pipeline/engine", "internal/pipeline/pool", "internal/pipeline/probe", "internal/pipeline/judge", "impl", "history", "cluster", "scenarios", "resource/value", "harness/play", "harness/blame", "harness/simulator", "checker", "reports", "store", "campaign/verdict"},
	"campaign/demonstrate":         {"internal/pipeline/judge", "impl", "history", "cluster", "nemesis", "scenarios", "harness/play", "checker", "reports", "store", "campaign/runs", "campaign/verdict"},
	"campaign/explore":             {"internal/pipeline/probe", "internal/pipeline/planjson", "internal/pipeline/judge", "impl", "history", "cluster", "nemesis", "scenarios", "harness/play", "checker", "reports", "store", "internal/files/outfile", "campaign/demonstrate", "campaign/runs", "campaign/verdict"},
	"campaign/gate":                {"internal/pipeline/auto", "checker/checks", "campaign/explore", "internal/pipeline/judge", "impl", "cluster", "scenarios", "resource/value", "reports", "store", "campaign/runs"},
	"campaign/vary":                {"history", "nemesis", "scenarios", "reports", "store"},
	"study":                        {"impl", "history", "cluster", "nemesis", "scenarios", "resource", "harness", "checker", "reports", "store", "suite", "campaign"},
	"risk":                         {"impl", "cluster", "nemesis", "scenarios", "checker", "reports", "store", "campaign/runs", "campaign/verdict"},
	// It goes into a web page: no processes, no store, no plots with their fonts.
	"risk/model": {"internal/pipeline/judge", "internal/servers/simservers", "impl", "cluster", "nemesis", "scenarios", "harness/play", "harness/simulator", "checker", "reports", "campaign/verdict", "risk/pauses"},
	// It reads logs, and knows no lock.
	"risk/pauses": {},
	"serve":       {"history", "checker", "reports", "store"},
	"playground":  {"internal/pipeline/judge", "impl", "cluster", "scenarios", "harness", "checker", "reports", "campaign/verdict", "risk/model", "risk/pauses", "internal/files/infile", "internal/files/outfile"},
	"inspect":     {},
	".":           {"internal/app", "internal/frontend/gotest", "internal/servers/realservers", "impl", "checker/checks", "campaign/runs"},
	// What a command line needs of real servers, and of holdfast's own locks, is given to it.
	"cli":         {"internal/system/child", "internal/servers/simbackend", "internal/servers/simservers", "internal/frontend/packagetest", "internal/files/workspace", "internal/app", "internal/pipeline/engine", "internal/pipeline/auto", "internal/frontend/gotest", "internal/pipeline/judge", ".", "cli/part", "inspect", "serve", "adapter", "adapters", "impl", "history", "cluster", "nemesis", "scenarios", "resource/value", "harness/play", "harness/blame", "checker", "reports", "store", "internal/files/outfile", "campaign/runs", "campaign/verdict", "campaign/demonstrate", "campaign/explore", "campaign/gate", "campaign/vary", "risk"},
	"cli/part":    {"internal/servers/realservers", "internal/app/backend", "impl", "cluster", "scenarios", "resource/value", "harness/play", "store", "campaign/gate"},
	"cli/servers": {"internal/servers/realservers", "impl", "scenarios", "internal/app/monitor", "cli/part", "cluster", "harness", "reports", "store", "campaign"},
	"cli/builtin": {"cli/part", "impl", "reports", "suite", "study", "playground"},
	"cmd":         {"internal/pipeline/judge", "cli", "playground", "history", "impl", "scenarios", "harness", "reports", "campaign"},
	// Descriptions of servers: what to start knows no world that starts it.
	"cluster/programs":             {},
	"cluster/programs/programtest": {"cluster/programs", "internal/system/child"},
	// What several packages' tests start on this machine.
	"internal/system/child":    {},
	"internal/testkit/race":    {},
	"internal/testkit/cputime": {},
	"internal/testkit/needs":   {},
	"internal/system/small":    {},
	// The program behind make api.
	"internal/cmd": {},
	// Runs the tests of the Python, npm and Maven packages.
	"internal/frontend/packagetest": {"internal/system/child", "internal/pipeline/judge", "campaign/runs", "reports"},
	// Paths for CI services.
	"internal/files/workspace": {},
	// When a test on real servers may be repeated.
	"internal/testkit/stalled": {"history"},
	// The corpus of known answers uses holdfast as its users do.
	"tests/internal":       {"impl", ".", "internal/testkit/needs"},
	"internal/system/wait": {},
	// What every world and whoever starts runs need to make them repeat.
	"internal/system/globalrand": {},
	// Texts that were damaged, for the tests of what reads them.
	"internal/testkit/damaged":  {},
	"internal/testkit/saved":    {},
	"internal/testkit/yamltest": {},
	// The one place that reads files, whoever saved them.
	"internal/files/infile": {},
	// The one YAML parser, with its limits.
	"internal/files/yamlfile": {},
	// Whoever is given an address may not tell its password.
	"internal/files/secret": {},
	// The one place that writes them.
	"internal/files/outfile":     {},
	"internal/testkit/storetest": {"cluster/programs", "internal/system/child", "internal/testkit/needs"},
}

// source is one Go file of ours.
type source struct {
	path string // with slashes, from the module's root
	file *ast.File
	fset *token.FileSet
}

// notOurs reports whether a directory holds test inputs, stored runs or installed
// libraries. Outputs are matched by their whole path: campaign/runs is source code.
func notOurs(dir string) bool {
	dir = filepath.ToSlash(dir)
	if slices.Contains([]string{".git", "testdata", "node_modules"}, path.Base(dir)) {
		return true
	}
	return slices.ContainsFunc([]string{"runs", "adapters/runs", "adapters/python/lib", "adapters/*/target"}, func(pattern string) bool {
		ok, _ := path.Match(pattern, dir) // the patterns are well formed
		return ok
	})
}

func sources(t *testing.T) []source {
	t.Helper()
	t.Chdir(root)
	var out []source
	err := filepath.WalkDir(".", func(p string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && (notOurs(p) || p != "." && strings.HasPrefix(d.Name(), ".")):
			return fs.SkipDir
		case d.IsDir() || !strings.HasSuffix(p, ".go"):
			return nil
		}
		fset := token.NewFileSet()
		f, err := parser.ParseFile(fset, p, nil, parser.ParseComments)
		if err != nil {
			return err
		}
		out = append(out, source{path: filepath.ToSlash(p), file: f, fset: fset})
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	if len(out) < 50 {
		t.Fatalf("only %d Go files found: the test looks in the wrong place", len(out))
	}
	return out
}

// layerOf returns the entry for a directory or for its nearest parent. The entry "."
// is the root package alone, or it would cover every directory.
func layerOf(dir string) (string, bool) {
	for {
		if _, ok := layers[dir]; ok {
			return dir, true
		}
		if dir = path.Dir(dir); dir == "." {
			return "", false
		}
	}
}

func TestDirectoryWithoutLayerIsFound(t *testing.T) {
	for dir, want := range map[string]string{".": ".", "checker/facts": "checker", "unlisted": "", "internal/unlisted": ""} {
		if got, ok := layerOf(dir); got != want || ok != (want != "") {
			t.Errorf("layerOf(%q) = %q, %v, want %q", dir, got, ok, want)
		}
	}
}

// An entry without sources is either stale or names a directory that the rules skip.
func TestEveryLayerHasSources(t *testing.T) {
	seen := map[string]bool{}
	for _, s := range sources(t) {
		layer, _ := layerOf(path.Dir(s.path))
		seen[layer] = true
	}
	for layer := range layers {
		if !seen[layer] {
			t.Errorf("no Go file was read for %s, which is in the table of layers", layer)
		}
	}
}

func TestImportsRunOneWay(t *testing.T) {
	for _, s := range sources(t) {
		dir := path.Dir(s.path)
		if strings.HasSuffix(s.path, "_test.go") || strings.HasPrefix(dir, "examples/") {
			continue // tests may look further than the code, and an example is a module of its own
		}
		layer, ok := layerOf(dir)
		if !ok {
			t.Errorf("%s: folder %s is not in the table of layers", s.path, dir)
			continue
		}
		for _, imp := range s.file.Imports {
			target, err := strconv.Unquote(imp.Path.Value)
			if err != nil {
				t.Fatal(err)
			}
			if target == module {
				target += "/."
			}
			target, ours := strings.CutPrefix(target, module+"/")
			if !ours || allowed(dir, layer, target) {
				continue
			}
			t.Errorf("%s imports %s: a package in %s may import only %v; a new folder has a line of its own in the table of layers", s.path, target, layer, layers[layer])
		}
	}
}

// everyones are what a package of any layer may import: they know none of them.
var everyones = []string{"internal/system/wait", "internal/system/globalrand", "internal/files/infile", "internal/files/secret", "internal/system/small", "internal/files/yamlfile"}

// allowed says whether a package may import another: one of its own layer's
// folder, or one in a folder that its layer names.
func allowed(dir, layer, target string) bool {
	if slices.Contains(everyones, target) {
		return true
	}
	if target == dir || strings.HasPrefix(target, layer+"/") && layer != "cluster" && layer != "impl" {
		return true
	}
	for _, ok := range layers[layer] {
		if target == ok || strings.HasPrefix(target, ok+"/") {
			return true
		}
	}
	return false
}

func TestImportTableCanFail(t *testing.T) {
	for _, c := range []struct {
		dir, target string
		want        bool
	}{
		{"checker", "harness", false},
		{"reports", "harness", false},
		{"impl/basic", "cluster/sim", false},
		{"impl", "impl/basic", false},
		{"cluster", "cluster/sim", false},
		{"cluster/sim", "cluster", true},
		{"harness", "cluster/process", true},
	} {
		layer, ok := layerOf(c.dir)
		if !ok {
			t.Fatalf("no layer for %s", c.dir)
		}
		if got := allowed(c.dir, layer, c.target); got != c.want {
			t.Errorf("may %s import %s: %v, want %v", c.dir, c.target, got, c.want)
		}
	}
}

// Limits that keep a function on a screen and a file in a head.
const (
	maxFunction = 75
	maxFile     = 450
)

func TestFunctionsAndFilesAreShort(t *testing.T) {
	for _, s := range sources(t) {
		if strings.HasSuffix(s.path, "_test.go") {
			continue
		}
		if n := s.fset.File(s.file.Pos()).LineCount(); n > maxFile {
			t.Errorf("%s has %d lines, more than %d", s.path, n, maxFile)
		}
		for _, d := range s.file.Decls {
			f, ok := d.(*ast.FuncDecl)
			if !ok || f.Body == nil {
				continue
			}
			first, last := s.fset.Position(f.Pos()).Line, s.fset.Position(f.End()).Line
			if last-first+1 > maxFunction {
				t.Errorf("%s:%d: %s has %d lines, more than %d", s.path, first, f.Name.Name, last-first+1, maxFunction)
			}
		}
	}
}

func TestIfHeadersHideNoStatement(t *testing.T) {
	for _, s := range sources(t) {
		for n := range ast.Preorder(s.file) {
			if stmt, ok := n.(*ast.IfStmt); ok && hidesStatement(stmt) {
				t.Errorf("%v: the condition does not test the statement before it: give that its own line", s.fset.Position(n.Pos()))
			}
		}
	}
}

// hidesStatement reports whether the header of stmt has a statement that neither declares
// a variable nor assigns what the condition reads.
func hidesStatement(stmt *ast.IfStmt) bool {
	assign, ok := stmt.Init.(*ast.AssignStmt)
	if !ok {
		return stmt.Init != nil
	}
	if assign.Tok == token.DEFINE {
		return false
	}
	for n := range ast.Preorder(stmt.Cond) {
		read, ok := n.(ast.Expr)
		if ok && slices.ContainsFunc(assign.Lhs, func(e ast.Expr) bool { return types.ExprString(e) == types.ExprString(read) }) {
			return false
		}
	}
	return true
}

func TestEveryPackageSaysWhatItIs(t *testing.T) {
	documented := map[string]bool{}
	for _, s := range sources(t) {
		if strings.HasSuffix(s.path, "_test.go") {
			continue
		}
		dir := path.Dir(s.path)
		documented[dir] = documented[dir] || s.file.Doc != nil
	}
	for dir, ok := range documented {
		if !ok {
			t.Errorf("package %s has no package comment", dir)
		}
	}
}

// selected calls f with every name that the file takes from another, as in os.Exit.
func (s source) selected(f func(at token.Position, of, name string)) {
	ast.Inspect(s.file, func(n ast.Node) bool {
		if sel, ok := n.(*ast.SelectorExpr); ok {
			if x, ok := sel.X.(*ast.Ident); ok {
				f(s.fset.Position(n.Pos()), x.Name, sel.Sel.Name)
			}
		}
		return true
	})
}

// TestOnlyMainExits holds that library code never ends the process.
func TestOnlyMainExits(t *testing.T) {
	const exits = "impl/unruly/unruly.go" // a lock whose misbehaviour is just that
	banned := []string{"os.Exit", "log.Fatal", "log.Fatalf", "log.Fatalln"}
	for _, s := range sources(t) {
		if strings.HasPrefix(s.path, "cli/") || strings.HasPrefix(s.path, "tests/") || strings.Contains("/"+s.path, "/cmd/") || strings.HasSuffix(s.path, "_test.go") || s.path == exits {
			continue
		}
		s.selected(func(at token.Position, of, name string) {
			if slices.Contains(banned, of+"."+name) {
				t.Errorf("%v: %s.%s belongs into cli/ or cmd/", at, of, name)
			}
		})
	}
}

// TestTextsAreInPlainPunctuation keeps em dashes out of everything we write.
func TestTextsAreInPlainPunctuation(t *testing.T) {
	const emDash = "\u2014"
	t.Chdir(root)
	err := filepath.WalkDir(".", func(p string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() {
			if notOurs(p) {
				return fs.SkipDir
			}
			return nil
		}
		if !slices.Contains([]string{".go", ".md", ".yaml", ".yml", ".lua", ".sh", ".json"}, filepath.Ext(p)) {
			return nil
		}
		b, err := os.ReadFile(p)
		if err != nil {
			return err
		}
		for i, line := range strings.Split(string(b), "\n") {
			if strings.Contains(line, emDash) {
				t.Errorf("%s:%d has an em dash", p, i+1)
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}
