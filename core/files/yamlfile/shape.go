package yamlfile

import (
	"cmp"
	"strings"

	"github.com/goccy/go-yaml/parser"
	"github.com/goccy/go-yaml/token"
)

// checkTokens enforces the limits on a document's structure before a tree is built.
func checkTokens(all token.Tokens, opts Options) *Error {
	var tokens token.Tokens
	markers := 0
	for _, t := range all {
		switch t.Type {
		case token.CommentType:
			continue
		case token.AnchorType, token.AliasType, token.TagType:
			if !opts.Aliases {
				return errorAt(t, "anchors, aliases and tags are not supported in this file: "+
					"write out the value, in quotes if it begins with *, & or !")
			}
		case token.DocumentHeaderType, token.DocumentEndType:
			markers++
			if markers > maxMarkers {
				return errorAt(t, "more than %d document markers; a file may contain only one document", maxMarkers)
			}
		case token.MappingValueType: // a chain of these takes quadratic time to reject
			if n := len(tokens); n > 0 && tokens[n-1].Type == t.Type {
				return errorAt(t, "invalid YAML: a colon without a key")
			}
		}
		if strings.ContainsRune(t.Value, '\ufffd') {
			return errorAt(t, "invalid UTF-8: the file was saved in a legacy encoding; save it as UTF-8")
		}
		tokens = append(tokens, t)
	}
	limit := cmp.Or(opts.MaxTokens, maxTokens)
	// On an error the parser stops in the same place, before it builds anything.
	documents, _ := parser.CreateGroupedTokens(tokens[:min(len(tokens), limit)])
	for _, doc := range documents {
		var s shape
		for _, t := range doc.Group.Tokens {
			s.add(t)
			if problem := s.check(t.RawToken()); problem != nil {
				return problem
			}
		}
	}
	if len(tokens) > limit {
		return errorAt(tokens[limit], "more than %d YAML tokens: is this the right file?", limit)
	}
	return nil
}

// shape tracks the collections that the parser has open at each token. It follows the parser
// rather than the YAML specification, because the parser nests some input that YAML does not
// allow, such as "[ - - -". In doubt it takes the deeper reading.
type shape struct {
	open []level // outermost first
	next expectation
}

// expectation is what the previous token says about the next one.
type expectation int

const (
	sibling   expectation = iota // a value is complete
	flowEntry                    // after an opening bracket or a comma
	value                        // after a dash or a colon; the value may be empty
	decorated                    // after an anchor or a tag
)

type level struct {
	kind   token.Type // of its opening bracket, or of the dash or colon of its entries
	column int        // of its entries; 0 for a flow collection
	keys   int
	key    int // length of the current key
}

func (s *shape) top() *level {
	if len(s.open) == 0 {
		return &level{}
	}
	return &s.open[len(s.open)-1]
}

func (s *shape) pathLength() (n int) {
	for _, l := range s.open {
		n += l.key
	}
	return n
}

func (s *shape) check(at *token.Token) *Error {
	switch {
	case len(s.open) > maxDepth:
		return errorAt(at, "nested more than %d levels deep: is this the right file?", maxDepth)
	case s.top().keys > maxKeys:
		return errorAt(at, "a map has more than %d keys: is this the right file?", maxKeys)
	case s.pathLength() > maxPath:
		return errorAt(at, "the keys that lead here are longer than %d bytes in total: is this the right file?", maxPath)
	}
	return nil
}

func (s *shape) add(t *parser.Token) {
	next := sibling
	switch group, kind := t.GroupType(), t.Type(); {
	case group == parser.TokenGroupMapKeyValue:
		s.key(t.Group.First())
	case group == parser.TokenGroupMapKey:
		s.key(t)
		next = value
	case group == parser.TokenGroupAnchorName, t.Group == nil && kind == token.TagType:
		next = decorated
	case t.Group != nil:
	case kind == token.SequenceEntryType:
		s.entry(kind, t.Column())
		next = value
	case kind == token.SequenceStartType, kind == token.MappingStartType:
		s.open, next = append(s.open, level{kind: kind}), flowEntry
	case kind == token.CollectEntryType:
		s.closeBlocks(level{})
		next = flowEntry
	case kind == token.MappingEndType && s.closeBlocks(level{kind: token.MappingValueType, column: t.Column()}):
		// The parser lets a block map consume a brace in the column of its keys.
	case kind == token.SequenceEndType, kind == token.MappingEndType:
		s.closeBlocks(level{})
		s.open = s.open[:max(len(s.open)-1, 0)]
	}
	s.next = next
}

// key records the next key of a map.
func (s *shape) key(t *parser.Token) {
	if s.next != flowEntry || s.top().kind != token.MappingStartType {
		s.entry(token.MappingValueType, t.Column())
	}
	s.top().keys++
	s.top().key = length(t)
}

func length(t *parser.Token) (n int) {
	if t.Group == nil {
		return len(t.Token.Value)
	}
	for _, part := range t.Group.Tokens {
		n += length(part)
	}
	return n
}

// entry records the next entry of a block collection. It either starts a collection, as the
// value of the entry before it, or continues the innermost one of its kind in its column:
//
//	a:        map at 1
//	- b: 1    map at 1, list at 1, map at 3
//	  c: 2    the same
//	d: 3      map at 1
func (s *shape) entry(kind token.Type, column int) {
	l, top := level{kind: kind, column: max(column, 1)}, s.top()
	nests := s.next == decorated || s.next == value && (l.column > top.column || l.column == top.column && kind != top.kind)
	if nests || !s.closeBlocks(l) {
		s.open = append(s.open, l)
	}
}

// closeBlocks closes block collections until one has the kind and column of upTo, and reports
// whether it found one. It does not close flow collections.
func (s *shape) closeBlocks(upTo level) bool {
	for ; s.top().column > 0; s.open = s.open[:len(s.open)-1] {
		if s.top().kind == upTo.kind && s.top().column == upTo.column {
			return true
		}
	}
	return false
}
