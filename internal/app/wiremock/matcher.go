package wiremock

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// matcher tests the values of a [part].
type matcher func(values []string) bool

// anyValue returns the matcher that needs one value to pass a test.
func anyValue(test func(string) bool) matcher {
	return func(values []string) bool { return slices.ContainsFunc(values, test) }
}

// singly returns the matcher that needs one value to pass m alone, or else the absence of values to pass it.
func singly(m matcher) matcher {
	return func(values []string) bool {
		if len(values) == 0 {
			return m(nil)
		}
		return slices.ContainsFunc(values, func(text string) bool { return m([]string{text}) })
	}
}

func not(m matcher) matcher { return singly(func(values []string) bool { return !m(values) }) }

var (
	// modifiers may stand beside an operator.
	modifiers = []string{"caseInsensitive", "ignoreArrayOrder", "ignoreExtraElements", "expression"}
	// otherOperators are valid in WireMock, and not supported.
	otherOperators = []string{
		"after", "before", "binaryEqualTo", "equalToDateTime", "equalToNumber", "equalToXml", "greaterThanEqualNumber",
		"greaterThanNumber", "lessThanEqualNumber", "lessThanNumber", "matchesJsonSchema", "matchesPathTemplate",
		"matchesXPath",
	}
	errPattern = errors.New("a pattern must be a text, or have one operator such as equalTo, contains or matches")
)

// compileMatcher returns the test for a text, which must be equal, or for a map with one of WireMock's operators.
func compileMatcher(pattern any) (matcher, error) {
	fields, isMap := pattern.(map[string]any)
	if !isMap {
		fields = map[string]any{"equalTo": pattern}
	}
	var operators []string
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		if slices.Contains(otherOperators, name) {
			return nil, unsupported(name)
		}
		if !slices.Contains(modifiers, name) {
			operators = append(operators, name)
		}
	}
	switch {
	case len(operators) == 0:
		return nil, errPattern
	case len(operators) > 1: // WireMock ignores all but the first, which the author can hardly have meant
		return nil, unsupported("a pattern with both " + strings.Join(operators, " and "))
	}
	operator, operand := operators[0], fields[operators[0]]
	isSet := func(name string) bool { return textOf(fields[name]) == "true" }
	switch operator {
	case "anything":
		return func([]string) bool { return true }, nil
	case "absent":
		return func(values []string) bool { return len(values) == 0 }, nil
	case "not":
		inner, err := compileMatcher(operand)
		return not(inner), err
	case "and", "or", "includes", "hasExactly":
		return compileList(operator, operand)
	case "equalToJson":
		return jsonOptions{isSet("ignoreArrayOrder"), isSet("ignoreExtraElements")}.compileMatcher(operand)
	case "matchesJsonPath":
		return compilePathMatcher(operand)
	}
	switch operand.(type) {
	case nil, []any, map[string]any:
		return nil, errPattern
	}
	return compileTextMatcher(operator, textOf(operand), isSet("caseInsensitive"))
}

func compileTextMatcher(operator, operand string, ignoresCase bool) (matcher, error) {
	contains := anyValue(func(text string) bool { return strings.Contains(text, operand) })
	switch operator {
	case "equalTo":
		if ignoresCase {
			return anyValue(func(text string) bool { return strings.EqualFold(text, operand) }), nil
		}
		return anyValue(func(text string) bool { return text == operand }), nil
	case "contains":
		return contains, nil
	case "doesNotContain":
		return not(contains), nil
	case "matches":
		matches, err := compileRegexp(operand)
		return anyValue(matches), err
	case "doesNotMatch":
		matches, err := compileRegexp(operand)
		return not(anyValue(matches)), err
	}
	return nil, fmt.Errorf("unknown operator %q: %w", operator, errPattern)
}

// compileList returns the test for an operator that combines patterns.
func compileList(operator string, operand any) (matcher, error) {
	patterns, _ := operand.([]any)
	if len(patterns) == 0 {
		return nil, fmt.Errorf("%s needs a list of patterns", operator)
	}
	var matchers []matcher
	for _, pattern := range patterns {
		m, err := compileMatcher(pattern)
		if err != nil {
			return nil, err
		}
		matchers = append(matchers, m)
	}
	all := func(values []string) bool {
		return !slices.ContainsFunc(matchers, func(m matcher) bool { return !m(values) })
	}
	switch operator {
	case "and":
		return singly(all), nil
	case "includes":
		return func(values []string) bool { return len(values) > 0 && all(values) }, nil
	case "hasExactly":
		return func(values []string) bool { return len(values) == len(matchers) && all(values) }, nil
	}
	return func(values []string) bool {
		return slices.ContainsFunc(matchers, func(m matcher) bool { return m(values) })
	}, nil
}
