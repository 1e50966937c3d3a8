package redislua

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	lua "github.com/yuin/gopher-lua"
	"github.com/yuin/gopher-lua/ast"
	"github.com/yuin/gopher-lua/parse"
)

// Compile compiles a script. Where gopher-lua would behave differently from Redis's Lua, it rewrites the
// syntax tree, using names that no script can spell:
//
//	'at ' .. now          'at ' .. text(now)           Redis formats a number with 14 digits
//	{a = 1, b = 2, c = 3} made({a = 1, b = 2, c = 3}, 3)           for [Library.Pairs]
//	for i = 1, ARGV[1]    for i = 1, bound(ARGV[1])    Redis accepts a numeric string
//	KEYS = {}             readonly_KEYS = {}           globals cannot be set
//	redis.call(...)       redis_call(...)              the same, with a faster lookup
func Compile(script, name string) (*Script, error) {
	chunk, err := parse.Parse(strings.NewReader(script), name)
	if err != nil {
		return nil, compileError(err, script, name)
	}
	t := translator{}
	t.block(chunk)
	if t.gotoLine > 0 {
		return nil, fmt.Errorf("%s:%d: '=' expected near a label", name, t.gotoLine)
	}
	p, err := lua.Compile(chunk, name)
	if err != nil {
		return nil, compileError(err, script, name)
	}
	p.IsVarArg &^= lua.VarArgNeedsArg // Redis creates no table "arg" for each call
	return &Script{proto: p, long: t.long}, nil
}

// mark is the prefix of the names that no script can spell.
const (
	mark      = "\x00"
	textName  = mark + "text"
	boundName = mark + "bound"
	madeName  = mark + "made"
)

// shortcuts are the functions that scripts call most.
var shortcuts = []string{"call", "pcall"}

func shortcut(name string) string { return mark + "redis." + name }

// translator rewrites a script's syntax tree, tracking which names are local.
type translator struct {
	locals   []string
	long     bool // see [Script]
	gotoLine int  // line of a goto or a label, which Lua 5.1 lacks
}

func (t *translator) global(e ast.Expr) (name string, ok bool) {
	i, ok := e.(*ast.IdentExpr)
	if !ok || slices.Contains(t.locals, i.Value) {
		return "", false
	}
	return i.Value, true
}

// scopedBlock translates a block in a new scope that declares names.
func (t *translator) scopedBlock(stmts []ast.Stmt, names ...string) {
	outside := len(t.locals)
	t.locals = append(t.locals, names...)
	t.block(stmts)
	t.locals = t.locals[:outside]
}

// bound translates the start, limit or step of a loop.
func (t *translator) bound(at *ast.Expr) {
	t.expression(at)
	if *at != nil && !isNumber(*at) {
		*at = callHelper(boundName, *at, *at)
	}
}

func (t *translator) block(stmts []ast.Stmt) {
	for _, s := range stmts {
		switch s := s.(type) {
		case *ast.AssignStmt:
			for _, to := range s.Lhs {
				t.target(to)
			}
			t.all(s.Rhs)
		case *ast.LocalAssignStmt:
			if len(s.Exprs) == 1 && isFunction(s.Exprs[0]) { // the function can refer to itself
				t.locals = append(t.locals, s.Names...)
				t.all(s.Exprs)
				continue
			}
			t.all(s.Exprs)
			t.locals = append(t.locals, s.Names...)
		case *ast.FuncCallStmt:
			t.expression(&s.Expr)
		case *ast.DoBlockStmt:
			t.scopedBlock(s.Stmts)
		case *ast.WhileStmt:
			t.long = true
			t.expression(&s.Condition)
			t.scopedBlock(s.Stmts)
		case *ast.RepeatStmt: // the condition is in the scope of the block
			t.long = true
			outside := len(t.locals)
			t.block(s.Stmts)
			t.expression(&s.Condition)
			t.locals = t.locals[:outside]
		case *ast.IfStmt:
			t.expression(&s.Condition)
			t.scopedBlock(s.Then)
			t.scopedBlock(s.Else)
		case *ast.NumberForStmt:
			t.long = true
			t.bound(&s.Init)
			t.bound(&s.Limit)
			t.bound(&s.Step)
			t.scopedBlock(s.Stmts, s.Name)
		case *ast.GenericForStmt:
			t.long = true
			t.all(s.Exprs)
			t.scopedBlock(s.Stmts, s.Names...)
		case *ast.FuncDefStmt:
			if s.Name.Func != nil {
				t.target(s.Name.Func)
				t.function(s.Func)
			} else {
				t.expression(&s.Name.Receiver)
				t.function(s.Func, "self")
			}
		case *ast.GotoStmt, *ast.LabelStmt:
			t.gotoLine = s.Line()
		case *ast.ReturnStmt:
			t.all(s.Exprs)
		}
	}
}

func isNumber(e ast.Expr) bool { _, ok := e.(*ast.NumberExpr); return ok }

func isFunction(e ast.Expr) bool { _, ok := e.(*ast.FunctionExpr); return ok }

func (t *translator) function(f *ast.FunctionExpr, names ...string) {
	t.long = true
	t.scopedBlock(f.Stmts, append(names, f.ParList.Names...)...)
}

// target translates the target of an assignment.
func (t *translator) target(e ast.Expr) {
	switch e := e.(type) {
	case *ast.IdentExpr:
		if _, ok := t.global(e); ok {
			e.Value = mark + e.Value // this global does not exist and cannot be created
		}
	case *ast.AttrGetExpr:
		t.expression(&e.Object)
		t.expression(&e.Key)
	}
}

func (t *translator) all(exprs []ast.Expr) {
	for i := range exprs {
		t.expression(&exprs[i])
	}
}

func (t *translator) expression(at *ast.Expr) {
	switch e := (*at).(type) {
	case *ast.AttrGetExpr:
		of, _ := t.global(e.Object)
		if key, ok := e.Key.(*ast.StringExpr); ok && of == "redis" && slices.Contains(shortcuts, key.Value) {
			*at = withPosition(&ast.IdentExpr{Value: shortcut(key.Value)}, e)
			return
		}
		if key, ok := e.Key.(*ast.StringExpr); ok && of == valkeyGlobal {
			*at = withPosition(&ast.IdentExpr{Value: valkeyMember(key.Value)}, e)
			return
		}
		t.expression(&e.Object)
		t.expression(&e.Key)
	case *ast.TableExpr:
		t.table(at, e)
	case *ast.FuncCallExpr:
		if e.Func != nil {
			t.expression(&e.Func)
		}
		if e.Receiver != nil {
			t.expression(&e.Receiver)
		}
		t.all(e.Args)
	case *ast.LogicalOpExpr:
		t.expression(&e.Lhs)
		t.expression(&e.Rhs)
	case *ast.RelationalOpExpr:
		t.expression(&e.Lhs)
		t.expression(&e.Rhs)
	case *ast.ArithmeticOpExpr:
		t.expression(&e.Lhs)
		t.expression(&e.Rhs)
	case *ast.StringConcatOpExpr:
		t.joined(&e.Lhs)
		t.joined(&e.Rhs)
	case *ast.UnaryMinusOpExpr:
		t.expression(&e.Expr)
		if !isNumber(e.Expr) { // so that an error can name the operand's type
			*at = withPosition(&ast.ArithmeticOpExpr{Operator: "*", Lhs: e.Expr, Rhs: withPosition(&ast.NumberExpr{Value: "-1"}, e)}, e)
		}
	case *ast.UnaryNotOpExpr:
		t.expression(&e.Expr)
	case *ast.UnaryLenOpExpr:
		t.expression(&e.Expr)
	case *ast.FunctionExpr:
		t.function(e)
	case *ast.IdentExpr: // loaded code might not terminate
		t.long = t.long || e.Value == "load" || e.Value == "loadstring"
	}
}

// table records how many keys a table constructor has. A small table has the same layout as one that
// grew, and needs no record.
func (t *translator) table(at *ast.Expr, e *ast.TableExpr) {
	keyed := 0
	for _, f := range e.Fields {
		t.expression(&f.Value)
		if f.Key != nil {
			t.expression(&f.Key)
			keyed++
		}
	}
	if keyed > 2 {
		*at = callHelper(madeName, e, e, &ast.NumberExpr{Value: strconv.Itoa(keyed)})
	}
}

// joined translates an operand of a concatenation.
func (t *translator) joined(at *ast.Expr) {
	t.expression(at)
	switch e := (*at).(type) {
	case *ast.StringExpr, *ast.StringConcatOpExpr:
		return
	case *ast.AttrGetExpr:
		if from, ok := t.global(e.Object); ok && (from == "KEYS" || from == "ARGV") {
			return // strings, unless a script has put something else there
		}
	}
	*at = callHelper(textName, *at, *at)
}

// withPosition gives e the source lines of at.
func withPosition(e, at ast.Expr) ast.Expr {
	e.SetLine(at.Line())
	e.SetLastLine(at.LastLine())
	return e
}

func callHelper(name string, at ast.Expr, args ...ast.Expr) ast.Expr {
	return withPosition(&ast.FuncCallExpr{Func: withPosition(&ast.IdentExpr{Value: name}, at), Args: args}, at)
}
