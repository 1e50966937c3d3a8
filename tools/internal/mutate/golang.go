// Package mutate makes small changes to the source of a lock by rule, without knowing what the code is for.
package mutate

import (
	"crypto/sha1"
	_ "embed"
	"fmt"
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"

	"github.com/holdfast-io/holdfast/tools/internal/rewrite"
)

// The environment variables of an instrumented program.
const (
	// NumberVariable has the number of the mutant that is on.
	NumberVariable = "MUTANT_NUMBER"
	// MarkersVariable names a directory. A mutant that would have changed a value creates a file there, which is
	// named by its number. No test can detect any other mutant.
	MarkersVariable = "MUTANT_MARKERS"
)

//go:embed switches.go.txt
var switchesSource string

// Mutant is a change that an instrumented program makes if [NumberVariable] has its number.
type Mutant struct {
	Number int
	// Name has the declaration, the code and the change. It has no line, so that it survives edits elsewhere.
	Name string
}

// Schema has many mutants in one program, so that they need only one build.
type Schema struct {
	count int
}

// Add instruments a package. It returns the new sources by the names of their files, and the mutants. The
// declarations named in skip stay as they are.
func (s *Schema) Add(pkg *packages.Package, skip []string) (map[string][]byte, []Mutant, error) {
	m := mutator{schema: s, info: pkg.TypesInfo, names: uniqueNames{}}
	switches := fmt.Appendf(nil, switchesSource, pkg.Name, NumberVariable, MarkersVariable)
	sources := map[string][]byte{"mutant_switches.go": switches}
	var err error
	if m.embedded, err = embeddedFiles(pkg); err != nil {
		return nil, nil, err
	}
	for _, file := range pkg.Syntax {
		if m.editor, err = rewrite.NewEditor(pkg.Fset.File(file.Pos())); err != nil {
			return nil, nil, err
		}
		for name, declaration := range declarations(file) {
			if !slices.Contains(skip, name) {
				m.declaration = name
				ast.Inspect(declaration, m.visit)
			}
		}
		sources[filepath.Base(m.editor.Name())] = m.editor.Result()
	}
	return sources, m.mutants, nil
}

// declarations yields the functions and the variables of a file with their names.
func declarations(file *ast.File) func(yield func(string, ast.Node) bool) {
	return func(yield func(string, ast.Node) bool) {
		for _, declaration := range file.Decls {
			switch d := declaration.(type) {
			case *ast.FuncDecl:
				if !yield(d.Name.Name, d) {
					return
				}
			case *ast.GenDecl:
				for _, spec := range d.Specs {
					if d.Tok == token.VAR && !yield(spec.(*ast.ValueSpec).Names[0].Name, spec) {
						return
					}
				}
			}
		}
	}
}

// embeddedFiles returns the contents of the variables that have a go:embed directive, by their names.
func embeddedFiles(pkg *packages.Package) (map[string]string, error) {
	contents := map[string]string{}
	for _, file := range pkg.Syntax {
		for _, declaration := range file.Decls {
			d, ok := declaration.(*ast.GenDecl)
			if !ok || d.Doc == nil {
				continue
			}
			if name, ok := strings.CutPrefix(d.Doc.List[len(d.Doc.List)-1].Text, "//go:embed "); ok {
				content, err := os.ReadFile(filepath.Join(pkg.Dir, name))
				if err != nil {
					return nil, err
				}
				contents[d.Specs[0].(*ast.ValueSpec).Names[0].Name] = string(content)
			}
		}
	}
	return contents, nil
}

// mutator instruments one package.
type mutator struct {
	schema   *Schema
	info     *types.Info
	embedded map[string]string
	names    uniqueNames
	mutants  []Mutant

	editor      *rewrite.Editor
	declaration string
}

// uniqueNames numbers the repetitions of a name.
type uniqueNames map[string]int

func (seen uniqueNames) next(declaration, code, change string) string {
	name := fmt.Sprintf("%s: %.70s => %s", declaration, code, change)
	seen[name]++
	if seen[name] > 1 {
		return fmt.Sprintf("%s (%d)", name, seen[name])
	}
	return name
}

// add lists a mutant, and returns its number.
func (m *mutator) add(code, change string) int {
	m.schema.count++
	m.mutants = append(m.mutants, Mutant{m.schema.count, m.names.next(m.declaration, code, change)})
	return m.schema.count
}

// apply passes an expression of some code through the switch of each change. The change Zero has the switch
// mutantZero.
func (m *mutator) apply(e ast.Expr, code ast.Node, typeArgument string, changes ...string) {
	for _, change := range changes {
		label := strings.ToLower(change)
		if _, isCall := code.(*ast.CallExpr); isCall && code != e {
			label += fmt.Sprintf(" %.30s", m.editor.Text(e))
		}
		number := m.add(m.editor.Text(code), label)
		m.editor.Wrap(e, fmt.Sprintf("mutant%s%s(%d, ", change, typeArgument, number), ")")
	}
}

func (m *mutator) typeOf(e ast.Expr) string {
	return types.TypeString(types.Default(m.info.TypeOf(e)), nil)
}

func (m *mutator) visit(node ast.Node) bool {
	switch n := node.(type) {
	case *ast.GenDecl:
		return n.Tok != token.CONST // a constant cannot have a call
	case *ast.IfStmt:
		m.forceCondition(n.Cond)
	case *ast.SwitchStmt:
		m.forceCases(n)
	case *ast.BlockStmt:
		m.deleteStatements(n.List)
	case *ast.CaseClause:
		m.deleteStatements(n.Body)
	case *ast.CommClause:
		m.deleteStatements(n.Body)
	case *ast.ReturnStmt:
		m.changeResults(n)
	case *ast.BinaryExpr:
		m.changeOperand(n)
	case *ast.CallExpr:
		m.changeArguments(n)
		m.changeScript(n)
	}
	return true
}

func (m *mutator) forceCondition(e ast.Expr) {
	if !rewrite.IsLogical(e) {
		m.apply(e, e, "", "True", "False")
		return
	}
	binary := ast.Unparen(e).(*ast.BinaryExpr)
	m.forceCondition(binary.X)
	m.forceCondition(binary.Y)
}

func (m *mutator) forceCases(s *ast.SwitchStmt) {
	if s.Tag != nil {
		return
	}
	for _, clause := range s.Body.List {
		for _, condition := range clause.(*ast.CaseClause).List {
			m.forceCondition(condition)
		}
	}
}

func (m *mutator) deleteStatements(list []ast.Stmt) {
	for _, statement := range list {
		code, isOptional := m.editor.Text(statement), false
		switch s := statement.(type) {
		case *ast.AssignStmt:
			isOptional = s.Tok != token.DEFINE
		case *ast.ExprStmt, *ast.IncDecStmt, *ast.DeferStmt, *ast.GoStmt, *ast.SendStmt:
			isOptional = !strings.HasPrefix(code, "panic(") // the function may have no other end
		}
		if isOptional {
			m.editor.Wrap(statement, fmt.Sprintf("if !mutantIsOn(%d) { ", m.add(code, "delete")), " }")
		}
	}
}

var errorType = types.Universe.Lookup("error").Type().Underlying().(*types.Interface)

func (m *mutator) changeResults(s *ast.ReturnStmt) {
	for _, result := range s.Results {
		switch {
		case types.Implements(m.info.TypeOf(result), errorType):
			m.apply(result, s, "", "Drop")
		case m.typeOf(result) == "bool":
			m.apply(result, s, "", "Invert")
		case m.typeOf(result) == "string":
			m.apply(result, s, "", "Freeze")
		}
	}
}

// numbers has the type argument of a switch for each type of operand. A constant operand would not imply it.
var numbers = map[string]string{
	"int": "[int]", "int32": "[int32]", "int64": "[int64]", "time.Duration": "[mutantDuration]",
}

func (m *mutator) changeOperand(b *ast.BinaryExpr) {
	kind := m.typeOf(b.Y)
	typeArgument, isNumber := numbers[kind]
	if !isNumber || m.info.Types[b].Value != nil {
		return
	}
	switch b.Op {
	case token.ADD, token.SUB:
		m.apply(b.Y, b, typeArgument, "Zero", "Negate")
	case token.LSS, token.LEQ, token.GTR, token.GEQ:
		if kind != "time.Duration" { // a nanosecond makes no difference
			m.apply(b.Y, b, typeArgument, "Increment", "Decrement")
		}
	}
}

func (m *mutator) changeArguments(call *ast.CallExpr) {
	for _, argument := range call.Args {
		switch m.typeOf(argument) {
		case "time.Duration":
			m.apply(argument, call, "", "Halve", "Triple")
		case "context.Context":
			if m.editor.Text(argument) != "context.Background()" {
				m.apply(argument, call, "", "Detach")
			}
		}
	}
}

// changeScript mutates a Lua script that is an argument of a call. If the call also takes the script's hash, that
// must change too.
func (m *mutator) changeScript(call *ast.CallExpr) {
	isScript := func(e ast.Expr) bool { return strings.Contains(m.stringOf(e), "redis.call") }
	i := slices.IndexFunc(call.Args, isScript)
	if i < 0 {
		return
	}
	script := m.stringOf(call.Args[i])
	hash := slices.IndexFunc(call.Args, func(e ast.Expr) bool { return m.stringOf(e) == hashOf(script) })
	for _, edit := range edits(script, luaRules) {
		number, changed := m.add(edit.code, edit.change), edit.apply(script)
		m.editor.Wrap(call.Args[i], fmt.Sprintf("mutantPick(%d, ", number), fmt.Sprintf(", %q)", changed))
		if hash >= 0 {
			m.editor.Wrap(call.Args[hash], fmt.Sprintf("mutantPick(%d, ", number), fmt.Sprintf(", %q)", hashOf(changed)))
		}
	}
}

// stringOf returns the value of a constant string or an embedded file, or "".
func (m *mutator) stringOf(e ast.Expr) string {
	if value := m.info.Types[e].Value; value != nil && value.Kind() == constant.String {
		return constant.StringVal(value)
	}
	return m.embedded[m.editor.Text(e)]
}

func hashOf(script string) string { return fmt.Sprintf("%x", sha1.Sum([]byte(script))) }
