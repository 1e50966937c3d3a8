package wiremock

import (
	"cmp"
	"encoding/json"
	"errors"
	"maps"
	"math/big"
	"slices"
	"strings"
)

// jsonOptions are the modifiers of equalToJson.
type jsonOptions struct{ ignoresOrder, ignoresExtras bool }

// jsonTest tests a value of a document.
type jsonTest func(actual any) bool

// compileMatcher takes the expected document, or its text.
func (o jsonOptions) compileMatcher(expected any) (matcher, error) {
	if text, ok := expected.(string); ok {
		if expected, ok = ParseJSON(text); !ok {
			return nil, errors.New("the text of equalToJson is not valid JSON")
		}
	}
	test, err := o.compile(expected)
	return anyValue(func(text string) bool {
		actual, isJSON := parseStrictly(text)
		return isJSON && test(actual)
	}), err
}

func (o jsonOptions) compile(expected any) (jsonTest, error) {
	switch expected := expected.(type) {
	case map[string]any:
		return o.compileObject(expected)
	case []any:
		return o.compileArray(expected)
	case string:
		if name, argument, ok := cutPlaceholder(expected); ok {
			return compilePlaceholder(name, argument)
		}
	case json.Number:
		return func(actual any) bool {
			number, ok := actual.(json.Number)
			return ok && compareNumbers(number, expected) == 0
		}, nil
	}
	return func(actual any) bool { return actual == expected }, nil
}

// compareNumbers is exact for numbers without an exponent, which may be IDs.
func compareNumbers(a, b json.Number) int {
	const maxLength = 1000
	if both := string(a + b); len(both) < maxLength && !strings.ContainsAny(both, "eE") {
		x, isX := new(big.Rat).SetString(string(a))
		y, isY := new(big.Rat).SetString(string(b))
		if isX && isY {
			return x.Cmp(y)
		}
	}
	x, _ := a.Float64() // a number that is out of range becomes infinite
	y, _ := b.Float64()
	return cmp.Compare(x, y)
}

func hasType[T any](v any) bool {
	_, ok := v.(T)
	return ok
}

// cutPlaceholder takes a text such as ${json-unit.regex}a.* apart. All but one may also begin with #.
func cutPlaceholder(text string) (name, argument string, ok bool) {
	if text == "" || (text[0] != '$' && text[0] != '#') || text == "#{json-unit.ignore-element}" {
		return "", "", false
	}
	if rest, ok := strings.CutPrefix(text[1:], "{json-unit."); ok {
		return strings.Cut(rest, "}")
	}
	return "", "", false
}

func compilePlaceholder(name, argument string) (jsonTest, error) {
	switch name {
	case "ignore", "ignore-element":
		return func(any) bool { return true }, nil
	case "any-string":
		return hasType[string], nil
	case "any-number":
		return hasType[json.Number], nil
	case "any-boolean":
		return hasType[bool], nil
	case "regex":
		matches, err := compileRegexp("(?-s)" + argument)
		return func(actual any) bool { return hasType[string](actual) && matches(textOf(actual)) }, err
	}
	return nil, unsupported("json-unit." + name)
}

func (o jsonOptions) compileObject(expected map[string]any) (_ jsonTest, err error) {
	tests := map[string]jsonTest{}
	for _, name := range slices.Sorted(maps.Keys(expected)) {
		if tests[name], err = o.compile(expected[name]); err != nil {
			return nil, err
		}
	}
	return func(actual any) bool {
		object, isObject := actual.(map[string]any)
		extras := len(object)
		for name, test := range tests {
			field, isPresent := object[name]
			isOptional := expected[name] == "${json-unit.ignore-element}"
			if isPresent && test(field) {
				extras--
			} else if !isOptional {
				return false
			}
		}
		return isObject && (extras == 0 || o.ignoresExtras)
	}, nil
}

func (o jsonOptions) compileArray(expected []any) (_ jsonTest, err error) {
	tests := make([]jsonTest, len(expected))
	for i, element := range expected {
		if tests[i], err = o.compile(element); err != nil {
			return nil, err
		}
	}
	return func(actual any) bool {
		list, isList := actual.([]any)
		hasLength := len(list) == len(tests) || (len(list) > len(tests) && o.ignoresExtras)
		switch {
		case !isList || !hasLength:
			return false
		case o.ignoresOrder:
			return passInAnyOrder(tests, list)
		}
		return slices.EqualFunc(tests, list[:len(tests)], func(test jsonTest, v any) bool { return test(v) })
	}, nil
}

// passInAnyOrder reports whether each test has an element of its own that passes it. An element may pass several
// tests, so this is a bipartite matching, which it finds by augmenting paths.
func passInAnyOrder(tests []jsonTest, elements []any) bool {
	assigned, visited := make([]jsonTest, len(elements)), make([]bool, len(elements))
	var assign func(jsonTest) bool
	assign = func(test jsonTest) bool {
		for i, element := range elements {
			if visited[i] || !test(element) {
				continue
			}
			visited[i] = true
			if assigned[i] == nil || assign(assigned[i]) {
				assigned[i] = test
				return true
			}
		}
		return false
	}
	for _, test := range tests {
		clear(visited)
		if !assign(test) {
			return false
		}
	}
	return true
}
