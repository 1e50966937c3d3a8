package causepage

import (
	"go/ast"
	"go/format"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// A Go worker of the corpus is both the broken and the fixed program, and tests this field to tell which.
const fixedField = "n.fixed"

var (
	// receiver matches what the pages leave out of a worker's code, because every worker and step has it.
	receiver   = regexp.MustCompile(`\bn\.|\(n node\) \b|\bn node(, )?`)
	methodCall = regexp.MustCompile(`\bn\.(\w+)`)
	// lastCall matches the end of a worker that goes on as another worker.
	lastCall   = regexp.MustCompile(`(\w+)\(n\)\n}$`)
	blankLines = regexp.MustCompile(`\n\n+`)
)

// commonSteps are the methods that the index of the pages explains.
var commonSteps = strings.Fields("do try acquire tryLock unlock store readFor pay isPaid")

// WorkerDiff returns the difference between the broken and the fixed variant of a Go worker, followed by the
// methods that only the fixed variant calls. The worker is a function in one of the files that match a pattern.
func WorkerDiff(t *testing.T, pattern, name string) string {
	t.Helper()
	files, err := filepath.Glob(pattern)
	if err != nil {
		t.Fatal(err)
	}
	broken, fixed := variant(t, files, name, false), variant(t, files, name, true)
	if call := lastCall.FindStringSubmatch(broken); call != nil && broken == fixed {
		return WorkerDiff(t, pattern, call[1])
	}
	if broken == "" || broken == fixed {
		t.Fatalf("%s has no function %s that depends on %s", pattern, name, fixedField)
	}
	const wholeFunction = 100
	diff := Diff(broken, fixed, wholeFunction)
	shown := slices.Clone(commonSteps)
	for _, call := range methodCall.FindAllStringSubmatch(fixed, -1) {
		if slices.Contains(shown, call[1]) || strings.Contains(broken, call[0]) {
			continue
		}
		shown = append(shown, call[1])
		if method := variant(t, files, call[1], true); method != "" {
			diff += strings.ReplaceAll("\n\n"+method, "\n", "\n+")
		}
	}
	return receiver.ReplaceAllString(diff, "")
}

// variant returns the source of a function with [fixedField] replaced by its value, or "" if there is no such function.
func variant(t *testing.T, files []string, name string, fixed bool) string {
	t.Helper()
	positions := token.NewFileSet()
	for _, path := range files {
		file, err := parser.ParseFile(positions, path, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for _, declaration := range file.Decls {
			if f, ok := declaration.(*ast.FuncDecl); ok && f.Name.Name == name {
				ast.Inspect(f, specializer(fixed).visit)
				var text strings.Builder
				if err := format.Node(&text, positions, f); err != nil {
					t.Fatal(err)
				}
				return strings.ReplaceAll(blankLines.ReplaceAllString(text.String(), "\n"), "\t", "    ")
			}
		}
	}
	return ""
}

// specializer removes the code that cannot run if [fixedField] has its value.
type specializer bool

func (s specializer) visit(node ast.Node) bool {
	var expressions []ast.Expr
	switch n := node.(type) {
	case *ast.BlockStmt:
		n.List = s.statements(n.List)
	case *ast.AssignStmt:
		expressions = n.Rhs
	case *ast.ReturnStmt:
		expressions = n.Results
	case *ast.CallExpr:
		expressions = n.Args
	}
	for i, e := range expressions {
		expressions[i] = s.expression(e)
	}
	return true
}

func (s specializer) statements(list []ast.Stmt) (kept []ast.Stmt) {
	for _, statement := range list {
		for _, next := range s.statement(statement) {
			if len(kept) == 0 || !mergeAssignments(kept[len(kept)-1], next) {
				kept = append(kept, next)
			}
			if _, returns := next.(*ast.ReturnStmt); returns {
				return kept
			}
		}
	}
	return kept
}

// mergeAssignments turns "x := a" into "x := b" if "x = b" follows, and reports whether it did.
func mergeAssignments(first, second ast.Stmt) bool {
	a, isFirst := first.(*ast.AssignStmt)
	b, isSecond := second.(*ast.AssignStmt)
	if !isFirst || !isSecond || b.Tok != token.ASSIGN || len(a.Lhs) != 1 {
		return false
	}
	if types.ExprString(a.Lhs[0]) != types.ExprString(b.Lhs[0]) || sendsRequest(a.Rhs[0]) {
		return false
	}
	a.Rhs = []ast.Expr{&ast.Ident{NamePos: a.Rhs[0].Pos(), Name: source(b.Rhs[0])}}
	return true
}

// source returns the code of an expression on one line.
func source(node ast.Expr) string {
	var text strings.Builder
	_ = format.Node(&text, token.NewFileSet(), node) // it fails only for a node that the parser does not make
	return text.String()
}

func sendsRequest(e ast.Expr) bool { return methodCall.MatchString(source(e)) }

// statement returns what remains of a statement, which may be nil.
func (s specializer) statement(statement ast.Stmt) []ast.Stmt {
	switch n := statement.(type) {
	case nil:
		return nil
	case *ast.BlockStmt:
		return s.statements(n.List)
	case *ast.IfStmt:
		n.Cond = s.expression(n.Cond)
		switch types.ExprString(n.Cond) {
		case "true":
			return append(s.statement(n.Init), s.statement(n.Body)...)
		case "false":
			return append(s.statement(n.Init), s.statement(n.Else)...)
		}
		if call, isIgnored := strings.CutSuffix(source(n.Cond), " && false"); isIgnored && n.Else == nil {
			return []ast.Stmt{&ast.ExprStmt{X: &ast.Ident{NamePos: n.Pos(), Name: strings.TrimPrefix(call, "!")}}}
		}
	}
	return []ast.Stmt{statement}
}

func (s specializer) expression(e ast.Expr) ast.Expr {
	constant := func(value bool) ast.Expr { return &ast.Ident{NamePos: e.Pos(), Name: strconv.FormatBool(value)} }
	switch types.ExprString(e) {
	case fixedField:
		return constant(bool(s))
	case "!" + fixedField:
		return constant(!bool(s))
	}
	switch n := e.(type) {
	case *ast.ParenExpr:
		inner := s.expression(n.X)
		if inner != n.X {
			return inner
		}
	case *ast.BinaryExpr:
		if n.Op == token.LAND || n.Op == token.LOR {
			return s.logical(n)
		}
	}
	return e
}

// logical simplifies && and ||. It keeps a left operand that may send a request.
func (s specializer) logical(e *ast.BinaryExpr) ast.Expr {
	e.X, e.Y = s.expression(e.X), s.expression(e.Y)
	left, right := types.ExprString(e.X), types.ExprString(e.Y)
	neutral, decisive := strconv.FormatBool(e.Op == token.LAND), strconv.FormatBool(e.Op == token.LOR)
	switch {
	case left == decisive, right == neutral:
		return e.X
	case left == neutral, right == decisive && !sendsRequest(e.X):
		return e.Y
	}
	return e
}
