package repo

import (
	"go/ast"
	"go/token"
	"path"
	"slices"
	"strings"
	"testing"
)

// A request may use a lock and data at once. A rule that takes "touches no lock" for "is data", or that sorts the
// accesses by itself, misses that data. It must ask Facts.UsesData or Facts.WritesData, or read Facts.Uses.

const classifier = "facts/classes.go"

var judgingStages = []string{"facts", "causes", "serial", "search", "schedule"}

// asksOnlyAboutLocks has the functions that need to know that a request has no lock, whatever else it has.
var asksOnlyAboutLocks = []string{
	"facts.addClaimRequests", "facts.isHandedOutByQueue", "search.isWaiting", "serial.reportsWork",
}

// followsKeyStates has the functions outside package facts that read the accesses. They ask when a key exists or
// expires, and not what it is to the program. Both lists are sorted.
var followsKeyStates = []string{
	"causes.leaseShortened", "schedule.overtaken", "search.remains", "search.takesLockForData",
	"serial.expiredMarkers", "serial.keysLeftToNextWorker", "serial.loses",
}

func TestOnlyTheClassifierDecidesWhatIsData(t *testing.T) {
	var negating, reading []string
	for _, s := range sources(t) {
		stage, _ := stageOf(path.Dir(s.path))
		isRule := slices.Contains(judgingStages, stage) && !strings.HasSuffix(s.path, "_test.go")
		if !isRule || strings.HasSuffix(s.path, classifier) {
			continue
		}
		for _, declaration := range s.file.Decls {
			function, isFunction := declaration.(*ast.FuncDecl)
			if !isFunction {
				continue
			}
			name, found := stage+"."+function.Name.Name, selectorsOf(function)
			if found["!TouchesLock"] {
				negating = append(negating, name)
			}
			if found["Accesses"] && stage != "facts" {
				reading = append(reading, name)
			}
			if found["Accesses"] && (found["TouchesLock"] || found["IsBrokerTraffic"] || found["IsBrokersOwn"]) {
				t.Errorf("%s sorts the accesses by itself: read Facts.Uses", name)
			}
			if found["Class="] {
				t.Errorf("%s assigns a class, which only %s may do", name, classifier)
			}
		}
	}
	wantNames(t, "negate TouchesLock; ask Facts.UsesData or Facts.WritesData", negating, asksOnlyAboutLocks)
	wantNames(t, "read the accesses; read Facts.Uses", reading, followsKeyStates)
}

func wantNames(t *testing.T, what string, got, want []string) {
	t.Helper()
	slices.Sort(got)
	if !slices.Equal(got, want) {
		t.Errorf("other functions than the listed ones %s\n got: %q\nwant: %q", what, got, want)
	}
}

// selectorsOf returns the names that a function selects. It has "!NAME" for a negated call, and "NAME=" for a field that
// is assigned.
func selectorsOf(function *ast.FuncDecl) map[string]bool {
	found := map[string]bool{}
	add := func(prefix string, e ast.Expr, suffix string) {
		if selector, ok := e.(*ast.SelectorExpr); ok {
			found[prefix+selector.Sel.Name+suffix] = true
		}
	}
	for node := range ast.Preorder(function) {
		switch n := node.(type) {
		case *ast.SelectorExpr:
			add("", n, "")
		case *ast.UnaryExpr:
			if call, ok := n.X.(*ast.CallExpr); ok && n.Op == token.NOT {
				add("!", call.Fun, "")
			}
		case *ast.AssignStmt:
			for _, target := range n.Lhs {
				add("", target, "=")
			}
		}
	}
	return found
}
