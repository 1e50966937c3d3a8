// Package twins generates the copies of the locks from which mutants are built. A mutant has its twin's
// source, except for the functions defined in the mutant's directory.
//
// Sharing the code would need a test-only hook in the lock for each replaced step, and a third package,
// because the locks import their mutants for deprecated names.
package twins

import (
	"bytes"
	"flag"
	"fmt"
	"go/ast"
	"go/format"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "write the copies of the twins anew")

// TestTwins checks that the copies are up to date. To regenerate them, run
//
//	go test ./impl/mutants/internal/twins -update
func TestTwins(t *testing.T) {
	t.Chdir("../../..")
	mutantDirs, err := filepath.Glob("mutants/*/*.go")
	if err != nil {
		t.Fatal(err)
	}
	for i := range mutantDirs {
		mutantDirs[i] = filepath.Dir(mutantDirs[i])
	}
	mutantDirs = slices.Compact(mutantDirs)
	if len(mutantDirs) < 10 {
		t.Fatalf("only %v: the test looks in the wrong place", mutantDirs)
	}
	for _, mutantDir := range mutantDirs {
		lock := filepath.Base(mutantDir)
		t.Run(lock, func(t *testing.T) {
			copies, err := graft(lock, mutantDir)
			if err != nil {
				t.Fatal(err)
			}
			there, _ := filepath.Glob(mutantDir + "/twin_*.go")
			for _, path := range there {
				if _, ok := copies[path]; !ok {
					copies[path] = nil // its original is gone
				}
			}
			for path, want := range copies {
				if *update {
					keep(t, path, want)
				}
				if got, _ := os.ReadFile(path); !bytes.Equal(got, want) {
					t.Errorf("impl/%s is no copy of impl/%s as it stands: go test ./impl/mutants/internal/twins -update", path, lock)
				}
			}
		})
	}
}

// keep writes a copy, or removes one that has no original.
func keep(t *testing.T, path string, text []byte) {
	t.Helper()
	err := os.Remove(path)
	if text != nil {
		err = os.WriteFile(path, text, 0o644)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// graft copies a lock's source into the directory of its mutants. If that directory defines a function
// of the same name, the copy's gets the prefix "twin", so callers reach the mutant's. The copied Lock
// embeds the type mutant. Deprecated names, comments and unused code are left out.
func graft(twin, mutantDir string) (map[string][]byte, error) {
	fset := token.NewFileSet()
	parse := func(dir string, ours func(name string) bool) (map[string]*ast.File, error) {
		paths, err := filepath.Glob(dir + "/*.go")
		files := map[string]*ast.File{}
		for _, path := range paths {
			name := filepath.Base(path)
			if strings.HasSuffix(name, "_test.go") || !ours(name) {
				continue
			}
			if files[name], err = parser.ParseFile(fset, path, nil, parser.SkipObjectResolution); err != nil {
				return nil, err
			}
		}
		return files, err
	}
	steps, err := parse(mutantDir, func(name string) bool { return !strings.HasPrefix(name, "twin_") })
	if err != nil {
		return nil, err
	}
	files, err := parse(twin, func(name string) bool { return name != "deprecated.go" })
	if err != nil {
		return nil, err
	}
	used, replaced := map[string]bool{}, map[string]bool{}
	for _, f := range steps {
		note(f, used)
		for _, d := range f.Decls {
			if f, ok := d.(*ast.FuncDecl); ok {
				replaced[receiver(f)+"."+f.Name.Name] = true
			}
		}
	}
	for _, f := range files {
		for _, d := range f.Decls {
			if err := change(d, twin, replaced); err != nil {
				return nil, err
			}
		}
	}
	prune(files, used)
	copies := map[string][]byte{}
	for name, f := range files {
		var b bytes.Buffer
		fmt.Fprintf(&b, "// Code generated from impl/%s/%s by TestTwins; DO NOT EDIT.\n\n", twin, name)
		if err := format.Node(&b, fset, f); err != nil {
			return nil, err
		}
		copies[filepath.Join(mutantDir, "twin_"+name)] = b.Bytes()
	}
	return copies, nil
}

// receiver is the type that a method belongs to, empty for a function.
func receiver(f *ast.FuncDecl) string {
	if f.Recv == nil {
		return ""
	}
	of := f.Recv.List[0].Type
	if star, ok := of.(*ast.StarExpr); ok {
		of = star.X
	}
	return of.(*ast.Ident).Name
}

// note adds every name in a piece of source to those that are used.
func note(n ast.Node, used map[string]bool) {
	ast.Inspect(n, func(n ast.Node) bool {
		if name, ok := n.(*ast.Ident); ok {
			used[name.Name] = true
		}
		return true
	})
}

var embedded = regexp.MustCompile(`(?m)^//go:embed (\S+)\nvar (\w+) string$`)

// change renames a replaced function, adds the mutant field to Lock, and inlines embedded scripts.
func change(d ast.Decl, twin string, replaced map[string]bool) error {
	if f, ok := d.(*ast.FuncDecl); ok {
		if name := f.Name.Name; replaced[receiver(f)+"."+name] {
			f.Name.Name = "twin" + strings.ToUpper(name[:1]) + name[1:]
		}
		return nil
	}
	for _, spec := range d.(*ast.GenDecl).Specs {
		switch s := spec.(type) {
		case *ast.TypeSpec:
			if lock, ok := s.Type.(*ast.StructType); ok && s.Name.Name == "Lock" {
				lock.Fields.List = append(lock.Fields.List, &ast.Field{Type: ast.NewIdent("mutant")})
			}
		case *ast.ValueSpec:
			script, err := source(twin, s.Names[0].Name)
			if err != nil {
				return err
			}
			if script != "" {
				s.Type, s.Values = nil, []ast.Expr{&ast.BasicLit{Kind: token.STRING, Value: "`" + script + "`"}}
			}
		}
	}
	return nil
}

// source is the script that a lock embeds under that name, empty if it embeds none.
func source(twin, name string) (string, error) {
	paths, err := filepath.Glob(twin + "/*.go")
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err != nil {
			return "", err
		}
		for _, m := range embedded.FindAllStringSubmatch(string(text), -1) {
			if m[2] == name {
				script, err := os.ReadFile(filepath.Join(twin, m[1]))
				return string(script), err
			}
		}
	}
	return "", err
}

// prune leaves out what neither the directory nor the rest of the copy uses.
func prune(files map[string]*ast.File, used map[string]bool) {
	kept := map[ast.Node]bool{}
	for grown := true; grown; {
		grown = false
		for _, f := range files {
			for _, d := range f.Decls {
				for _, part := range parts(d) {
					if !kept[part] && wanted(part, used) {
						kept[part], grown = true, true
						note(part, used)
					}
				}
			}
		}
	}
	for name, f := range files {
		inFile := map[string]bool{}
		for part := range kept {
			if f.FileStart <= part.Pos() && part.Pos() < f.FileEnd {
				note(part, inFile)
			}
		}
		f.Decls = slices.DeleteFunc(f.Decls, func(d ast.Decl) bool {
			if g, ok := d.(*ast.GenDecl); ok {
				g.Specs = slices.DeleteFunc(g.Specs, func(s ast.Spec) bool {
					if i, ok := s.(*ast.ImportSpec); ok {
						return !inFile[packageName(i)]
					}
					return !kept[s]
				})
				return len(g.Specs) == 0
			}
			return !kept[d]
		})
		if len(f.Decls) == 0 {
			delete(files, name)
		}
	}
}

// parts are the pieces of a declaration that can be left out alone.
func parts(d ast.Decl) []ast.Node {
	g, ok := d.(*ast.GenDecl)
	if !ok {
		return []ast.Node{d}
	}
	var out []ast.Node
	for _, s := range g.Specs {
		out = append(out, s)
	}
	return out
}

func wanted(part ast.Node, used map[string]bool) bool {
	switch p := part.(type) {
	case *ast.FuncDecl:
		of := receiver(p)
		return used[p.Name.Name] && (of == "" || used[of]) || of != "" && used[of] && p.Name.IsExported()
	case *ast.TypeSpec:
		return used[p.Name.Name]
	case *ast.ValueSpec:
		return slices.ContainsFunc(p.Names, func(n *ast.Ident) bool { return used[n.Name] })
	}
	return false
}

var version = regexp.MustCompile(`/v\d+$`)

func packageName(i *ast.ImportSpec) string {
	name := version.ReplaceAllString(strings.Trim(i.Path.Value, `"`), "")
	return strings.TrimPrefix(name[strings.LastIndex(name, "/")+1:], "go-")
}
