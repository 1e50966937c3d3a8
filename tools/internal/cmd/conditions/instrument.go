package main

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/holdfast-io/holdfast/tools/internal/rewrite"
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

// instrument adds to an overlay a package whose operands record their decisions, and returns those operands.
func instrument(files rewrite.Overlay, root, dir, markerPrefix string) ([]operand, error) {
	pkg, err := rewrite.Load(filepath.Join(root, dir), ".")
	if err != nil {
		return nil, err
	}
	var all []operand
	for _, file := range pkg.Syntax {
		e, err := rewrite.NewEditor(pkg.Fset.File(file.Pos()))
		if err != nil {
			return nil, err
		}
		// In a loop that ends early, the random order of a map would choose the operands that are evaluated.
		for _, m := range rangedMaps(file, pkg.TypesInfo) {
			e.Wrap(m, "_sorted(", ")")
		}
		for _, s := range sides(file) {
			id := len(all)
			e.Wrap(s, fmt.Sprintf("_operand(%d, %t, ", id, s.operator == token.LOR), ")")
			all = append(all, operand{
				operator: s.operator, text: e.Text(s), marker: markerPrefix + strconv.Itoa(id),
				file: filepath.Join(dir, filepath.Base(e.Name())), line: e.Line(s.Pos()),
			})
		}
		files[e.Name()] = e.Result()
	}
	recorder := fmt.Appendf(nil, recorderSource, pkg.Name, len(all), markersVariable, markerPrefix)
	files[filepath.Join(pkg.Dir, "operand_recorder.go")] = recorder
	return all, nil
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
		if !ok || !rewrite.IsLogical(condition) {
			return true
		}
		for _, e := range slices.DeleteFunc([]ast.Expr{condition.X, condition.Y}, rewrite.IsLogical) {
			all = append(all, side{e, condition.Op})
		}
		return true
	})
	slices.SortStableFunc(all, func(a, b side) int { return int(a.Pos() - b.Pos()) })
	return all
}
