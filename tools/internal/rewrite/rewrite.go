// Package rewrite instruments Go source for a build with -overlay, so that no file changes.
package rewrite

import (
	"encoding/json"
	"go/ast"
	"go/token"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"golang.org/x/tools/go/packages"
)

// Load returns the syntax and the types of the package that a pattern names in a directory.
func Load(dir, pattern string) (*packages.Package, error) {
	loaded, err := packages.Load(&packages.Config{Mode: packages.LoadSyntax | packages.NeedModule, Dir: dir}, pattern)
	if err != nil {
		return nil, err
	}
	pkg := loaded[0]
	if len(pkg.Errors) > 0 {
		return nil, pkg.Errors[0]
	}
	return pkg, nil
}

// Overlay has the sources that the compiler reads in place of the files, by absolute path.
type Overlay map[string][]byte

// Write stores the sources in dir, and returns the path for the flag -overlay.
func (files Overlay) Write(dir string) (string, error) {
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

// Editor surrounds nodes of a file with text. It adds no line, so failures keep their positions.
type Editor struct {
	*token.File
	source []byte
	// before and after have the text that surrounds the byte at an offset.
	before, after map[int]string
}

// NewEditor reads a file.
func NewEditor(file *token.File) (*Editor, error) {
	source, err := os.ReadFile(file.Name())
	return &Editor{file, source, map[int]string{}, map[int]string{}}, err
}

// Text returns the source of a node on one line.
func (e *Editor) Text(node ast.Node) string {
	source := e.source[e.Offset(node.Pos()):e.Offset(node.End())]
	return strings.Join(strings.Fields(string(source)), " ")
}

// Wrap surrounds a node. The text of a later call goes inside, so wrap a node before its children.
func (e *Editor) Wrap(node ast.Node, opening, closing string) {
	last := e.Offset(node.End()) - 1
	e.before[e.Offset(node.Pos())] += " " + opening
	e.after[last] = closing + e.after[last]
}

// Result returns the edited source.
func (e *Editor) Result() []byte {
	var edited []byte
	for offset, b := range e.source {
		edited = append(edited, e.before[offset]...)
		edited = append(edited, b)
		edited = append(edited, e.after[offset]...)
	}
	return edited
}

// IsLogical reports whether an expression is an && or an ||.
func IsLogical(e ast.Expr) bool {
	binary, ok := ast.Unparen(e).(*ast.BinaryExpr)
	return ok && (binary.Op == token.LAND || binary.Op == token.LOR)
}
