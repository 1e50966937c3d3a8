package wiremock

import (
	"cmp"
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// jsonPath is the steps of an expression such as $.items[0].id. Each step leads from one value to any number of values.
type jsonPath []func(any) []any

func (p jsonPath) find(document any) []any {
	found := []any{document}
	for _, step := range p {
		var next []any
		for _, v := range found {
			next = append(next, step(v)...)
		}
		found = next
	}
	return found
}

var (
	// pathStep has a group for a name in each of its three forms, one for an index, and one for a filter.
	pathStep = regexp.MustCompile(
		`^(?:\.([^\s.\[\]()*]+)|\.\*|\.?\[(?:'([^']+)'|"([^"]+)"|(-?\d{1,9})|\?\((.+?)\)|\*)\])`)
	// comparison has a group for a path, one for an operator, and one for a literal.
	comparison = regexp.MustCompile(`^\s*@([^\s=!<>]*)\s*(?:(==|!=|<=|>=|<|>|=~)\s*(\S.*?))?\s*$`)
	// regexpLiteral has a group for a pattern, and one for its flags.
	regexpLiteral = regexp.MustCompile(`^/(.*)/(i?)$`)
	quotedLiteral = regexp.MustCompile(`^'[^'\\]*'$`)
)

// errJSONPath does not quote the expression, which may compare a field with a secret.
const errJSONPath = unsupported("this form of JSONPath")

func compileJSONPath(expression string) (path jsonPath, _ error) {
	rest, hasRoot := strings.CutPrefix(strings.TrimSpace(expression), "$")
	if !hasRoot {
		rest = "." + rest
	}
	for rest != "" {
		if strings.HasPrefix(rest, "..") {
			path, rest = append(path, descendants), rest[1:]
		}
		groups := pathStep.FindStringSubmatch(rest)
		if groups == nil {
			return nil, errJSONPath
		}
		rest = rest[len(groups[0]):]
		switch name, index, filter := cmp.Or(groups[1:4]...), groups[4], groups[5]; {
		case name != "":
			path = append(path, fieldStep(name))
		case index != "":
			n, _ := strconv.Atoi(index) // it has at most nine digits
			path = append(path, indexStep(n))
		case filter != "":
			test, err := compileFilter(filter)
			if err != nil {
				return nil, err
			}
			path = append(path, filterStep(test))
		default:
			path = append(path, children)
		}
	}
	return path, nil
}

func fieldStep(name string) func(any) []any {
	return func(v any) []any {
		object, _ := v.(map[string]any)
		if field, ok := object[name]; ok {
			return []any{field}
		}
		return nil
	}
}

// indexStep counts a negative index from the end.
func indexStep(index int) func(any) []any {
	return func(v any) []any {
		list, _ := v.([]any)
		if index < -len(list) || index >= len(list) {
			return nil
		}
		return []any{list[(index+len(list))%len(list)]}
	}
}

// filterStep tests the elements of a list. As in WireMock, it tests an object itself, and not its fields.
func filterStep(test jsonTest) func(any) []any {
	return func(v any) []any {
		if !isContainer(v) {
			return nil
		}
		return slices.DeleteFunc(slices.Clone(elementsOf(v)), func(element any) bool { return !test(element) })
	}
}

func children(v any) []any {
	all, _ := v.([]any)
	object, _ := v.(map[string]any)
	for _, name := range slices.Sorted(maps.Keys(object)) {
		all = append(all, object[name])
	}
	return all
}

// descendants returns a value and all values in it.
func descendants(v any) []any {
	all := []any{v}
	for _, child := range children(v) {
		all = append(all, descendants(child)...)
	}
	return all
}

// compileFilter takes comparisons with || and && between them.
func compileFilter(text string) (jsonTest, error) {
	left, right, isEither := strings.Cut(text, "||")
	if !isEither {
		var isBoth bool
		if left, right, isBoth = strings.Cut(text, "&&"); !isBoth {
			return compileComparison(text)
		}
	}
	first, errFirst := compileFilter(left)
	second, errSecond := compileFilter(right)
	if isEither {
		return func(v any) bool { return first(v) || second(v) }, cmp.Or(errFirst, errSecond)
	}
	return func(v any) bool { return first(v) && second(v) }, cmp.Or(errFirst, errSecond)
}

func compileComparison(text string) (jsonTest, error) {
	groups := comparison.FindStringSubmatch(text)
	if groups == nil || !isDefinite(groups[1]) {
		return nil, errJSONPath
	}
	operator, isNegated := groups[2], groups[2] == "!="
	if isNegated { // a missing field differs too
		operator = "=="
	}
	path, errPath := compileJSONPath("$" + groups[1])
	test, errTest := compileOperator(operator, groups[3])
	return func(v any) bool { return slices.ContainsFunc(path.find(v), test) != isNegated }, cmp.Or(errPath, errTest)
}

// acceptedOrders has the results of [cmp.Compare] with which each operator holds.
var acceptedOrders = map[string][]int{"==": {0}, "<": {-1}, "<=": {-1, 0}, ">": {1}, ">=": {0, 1}}

// compileOperator returns the comparison of a value with a literal. Without an operator, any value passes.
func compileOperator(operator, literal string) (jsonTest, error) {
	if operator == "" {
		return func(any) bool { return true }, nil
	}
	if groups := regexpLiteral.FindStringSubmatch(literal); groups != nil && operator == "=~" {
		matches, err := compileRegexp("(?" + groups[2] + "-s)" + groups[1])
		isMatch := func(v any) bool {
			if v == nil || isContainer(v) {
				return matches("")
			}
			text := javaText(v)
			if hasType[json.Number](v) && strings.Contains(text, "E") {
				refuse("a regular expression for a very large or small number")
			}
			return matches(text)
		}
		return func(v any) bool { return slices.ContainsFunc(elementsOf(v), isMatch) }, err
	}
	operand, isValid := ParseJSON(literal)
	if quotedLiteral.MatchString(literal) {
		operand, isValid = strings.Trim(literal, "'"), true
	}
	if !isValid || operator == "=~" {
		return nil, errJSONPath
	}
	return func(v any) bool {
		a, b := textOf(v), textOf(operand)
		switch {
		case hasType[json.Number](v) && hasType[json.Number](operand):
			return slices.Contains(acceptedOrders[operator], compareNumbers(json.Number(a), json.Number(b)))
		case hasType[string](v) && hasType[string](operand):
			return slices.Contains(acceptedOrders[operator], cmp.Compare(a, b))
		case hasType[json.Number](v) && hasType[string](operand):
			number, _ := ParseJSON(b)
			isEqual := hasType[json.Number](number) && compareNumbers(json.Number(a), json.Number(b)) == 0
			return operator == "==" && isEqual
		case hasType[string](v) && hasType[json.Number](operand):
			return operator == "==" && a == b
		}
		return operator == "==" && encodeJSON(v) == encodeJSON(operand)
	}, nil
}
