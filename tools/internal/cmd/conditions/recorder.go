package main

// markersVariable names the directory in which an operand creates a file when it first decides. Files need no flush
// at the end of a test, and no coordination between the tests of several packages.
const markersVariable = "CONDITION_MARKERS"

// recorderSource is added to each package. It takes the package's name, its number of operands, the name of the
// environment variable, and the prefix of the markers.
const recorderSource = `package %s

import (
	"cmp"
	"fmt"
	"iter"
	"maps"
	"os"
	"reflect"
	"slices"
	"strconv"
	"sync/atomic"
)

var _hasDecided [%d]atomic.Bool

func _operand(id int, deciding, value bool) bool {
	if value == deciding && !_hasDecided[id].Load() {
		if err := os.WriteFile(os.Getenv(%q)+"/"+%q+strconv.Itoa(id), nil, 0o600); err != nil {
			panic(err)
		}
		_hasDecided[id].Store(true)
	}
	return value
}

func _sorted[K comparable, V any](m map[K]V) iter.Seq2[K, V] {
	compare := func(a, b K) int {
		switch x, y := reflect.ValueOf(a), reflect.ValueOf(b); {
		case x.Kind() == reflect.String && y.Kind() == reflect.String:
			return cmp.Compare(x.String(), y.String())
		case x.CanUint() && y.CanUint():
			return cmp.Compare(x.Uint(), y.Uint())
		case x.CanInt() && y.CanInt():
			return cmp.Compare(x.Int(), y.Int())
		}
		return cmp.Compare(fmt.Sprint(a), fmt.Sprint(b))
	}
	return func(yield func(K, V) bool) {
		for _, key := range slices.SortedFunc(maps.Keys(m), compare) {
			if value, ok := m[key]; ok && !yield(key, value) {
				return
			}
		}
	}
}
`
