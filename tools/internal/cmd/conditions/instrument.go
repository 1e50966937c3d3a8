package main

import (
	"encoding/json"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/tools/go/packages"
)

// operand is an operand of && or || that is not itself such an expression.
type operand struct {
	operator token.Token
	file     string
	line     int
	text     string
	// marker is the name of the file that shows that it has decided.
	marker string
}

func (o operand) String() string {
	return fmt.Sprintf("%s:%d\t%s %s", o.file, o.line, o.operator, o.text)
}

// overlay has the sources that the compiler reads in place of the files, by absolute path.
type overlay map[string][]byte

// instrument adds a package whose operands record their decisions, and returns those operands.
func (files overlay) instrument(root, dir, markerPrefix string) ([]operand, error) {
	loaded, err := packages.Load(&packages.Config{Mode: packages.LoadSyntax, Dir: filepath.Join(root, dir)}, ".")
	if err != nil {
		return nil, err
	}
	pkg := loaded[0]
	if len(pkg.Errors) > 0 {
		return nil, pkg.Errors[0]
	}
	var all []operand
	for _, file := range pkg.Syntax {
		e, err := newEditor(pkg.Fset.File(file.Pos()))
		if err != nil {
			return nil, err
		}
		// In a loop that ends early, the random order of a map would choose the operands that are evaluated.
		for _, m := range rangedMaps(file, pkg.TypesInfo) {
			e.wrap(m, "_sorted(")
		}
		for _, s := range sides(file) {
			id := len(all)
			e.wrap(s, fmt.Sprintf("_operand(%d, %t, ", id, s.operator == token.LOR))
			all = append(all, operand{
				operator: s.operator, text: e.text(s), marker: markerPrefix + strconv.Itoa(id),
				file: filepath.Join(dir, filepath.Base(e.file.Name())), line: e.file.Line(s.Pos()),
			})
		}
		files[e.file.Name()] = e.result()
	}
	recorder := fmt.Appendf(nil, recorderSource, pkg.Name, len(all), markersVariable, markerPrefix)
	files[filepath.Join(pkg.Dir, "operand_recorder.go")] = recorder
	return all, nil
}

// write stores the sources in dir, and returns the path for the flag -overlay.
func (files overlay) write(dir string) (string, error) {
	replace := map[string]string{}
	for path, source := range files {
		stored := filepath.Join(dir, strconv.Itoa(len(replace))+".go")
		if err := os.WriteFile(stored, source, 0o600); err != nil {
			return "", err
		}
		replace[path] = stored
	}
	index, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		return "", err
	}
	path := filepath.Join(dir, "overlay.json")
	return path, os.WriteFile(path, index, 0o600)
}

// rangedMaps returns the maps over which the loops of a file range.
func rangedMaps(file *ast.File, info *types.Info) []ast.Expr {
	var all []ast.Expr
	for node := range ast.Preorder(file) {
		if loop, ok := node.(*ast.RangeStmt); ok {
			if _, isMap := info.TypeOf(loop.X).Underlying().(*types.Map); isMap {
				all = append(all, loop.X)
			}
		}
	}
	return all
}

// side is the syntax of an operand.
type side struct {
	ast.Expr
	operator token.Token
}

// sides returns the operands of a file in the order of their positions.
func sides(file *ast.File) []side {
	var all []side
	ast.Inspect(file, func(node ast.Node) bool {
		if declaration, ok := node.(*ast.GenDecl); ok {
			return declaration.Tok != token.CONST // a constant cannot have a call
		}
		condition, ok := node.(*ast.BinaryExpr)
		if !ok || !isLogical(condition) {
			return true
		}
		for _, e := range slices.DeleteFunc([]ast.Expr{condition.X, condition.Y}, isLogical) {
			all = append(all, side{e, condition.Op})
		}
		return true
	})
	slices.SortStableFunc(all, func(a, b side) int { return int(a.Pos() - b.Pos()) })
	return all
}

func isLogical(e ast.Expr) bool {
	binary, ok := ast.Unparen(e).(*ast.BinaryExpr)
	return ok && (binary.Op == token.LAND || binary.Op == token.LOR)
}

// editor puts expressions of a file into calls. It adds no line, so failures keep their positions.
type editor struct {
	file   *token.File
	source []byte
	// before and after have the text that surrounds the byte at an offset.
	before, after map[int]string
}

func newEditor(file *token.File) (*editor, error) {
	source, err := os.ReadFile(file.Name())
	return &editor{file, source, map[int]string{}, map[int]string{}}, err
}

// text returns the source of a node on one line.
func (e *editor) text(node ast.Node) string {
	source := e.source[e.file.Offset(node.Pos()):e.file.Offset(node.End())]
	return strings.Join(strings.Fields(string(source)), " ")
}

// wrap makes a node the last argument of a call that begins with opening.
func (e *editor) wrap(node ast.Node, opening string) {
	e.before[e.file.Offset(node.Pos())] += " " + opening
	e.after[e.file.Offset(node.End())-1] += ")"
}

func (e *editor) result() []byte {
	var edited []byte
	for offset, b := range e.source {
		edited = append(edited, e.before[offset]...)
		edited = append(edited, b)
		edited = append(edited, e.after[offset]...)
	}
	return edited
}
