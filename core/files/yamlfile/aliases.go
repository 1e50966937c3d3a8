package yamlfile

import "github.com/goccy/go-yaml/ast"

// checkAliases refuses a document that exceeds the limits once its aliases are expanded, or in
// which an anchor is ambiguous or contains itself.
func checkAliases(root ast.Node) *Error {
	e := expansion{anchors: map[string]*ast.AnchorNode{}}
	for _, n := range ast.Filter(ast.AnchorType, root) {
		anchor := n.(*ast.AnchorNode)
		name := anchor.Name.GetToken().Value
		if e.anchors[name] != nil {
			return errorAt(anchor.GetToken(), "the anchor %.40q is defined twice", name)
		}
		e.anchors[name] = anchor
	}
	if len(e.anchors) > 0 {
		ast.Walk(expander{&e, 0}, root)
	}
	return e.problem
}

// expansion is the state of a walk that follows aliases. The walk stops at the first limit, so
// it takes bounded time even if the document is infinite.
type expansion struct {
	anchors     map[string]*ast.AnchorNode
	nodes, size int
	problem     *Error
}

type expander struct {
	*expansion
	aliases int // followed on the way to the current node
}

// Visit implements [ast.Visitor].
func (e expander) Visit(n ast.Node) ast.Visitor {
	if n == nil || e.problem != nil {
		return nil
	}
	e.nodes++
	if e.size += len(n.GetToken().Value); e.size > 2*MaxSize || e.nodes > 2*maxTokens || e.aliases > maxDepth {
		e.problem = errorAt(n.GetToken(), "the file is too large or too deeply nested once its aliases are expanded: write out the values")
		return nil
	}
	if alias, ok := n.(*ast.AliasNode); ok {
		if anchor := e.anchors[alias.Value.GetToken().Value]; anchor != nil {
			ast.Walk(expander{e.expansion, e.aliases + 1}, anchor.Value)
		}
		return nil
	}
	return e
}
