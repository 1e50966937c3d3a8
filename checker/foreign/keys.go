package foreign

// keys detects duplicate keys in a map that is being read. Duplicates are rejected, since one of
// the values would be ignored.
type keys struct {
	seen map[scalar]bool
}

// scalar is the comparable form of a key.
type scalar struct {
	kind kind
	n    int64
	text string
}

// few is the number of keys up to which a linear search is used. Real entries have no more.
const few = 16

// isDuplicate reports whether the last of a map's items, a key, occurred before. Lists and maps
// are not compared, since they are never looked up. With byName, a keyword, a symbol and a string
// with the same text are equal.
func (k *keys) isDuplicate(items []value, byName bool) bool {
	last := len(items) - 1
	key := items[last].scalar(byName)
	if key.kind == list || key.kind == dict {
		return false
	}
	if last < 2*few {
		for i := 0; i < last; i += 2 {
			if items[i].scalar(byName) == key {
				return true
			}
		}
		return false
	}
	if k.seen == nil {
		k.seen = map[scalar]bool{}
		for i := 0; i < last; i += 2 {
			k.seen[items[i].scalar(byName)] = true
		}
	}
	twice := k.seen[key]
	k.seen[key] = true
	return twice
}

func (v *value) scalar(byName bool) scalar {
	s := scalar{kind: v.kind, n: v.n, text: v.text}
	if byName && (v.kind == keyword || v.kind == symbol) {
		s.kind = text
	}
	return s
}
