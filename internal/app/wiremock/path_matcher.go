package wiremock

import (
	"encoding/json"
	"errors"
	"math"
	"strconv"
	"strings"
)

// compilePathMatcher takes a path, which must lead to a value, or a pattern for the values at its "expression".
func compilePathMatcher(operand any) (matcher, error) {
	fields, hasPattern := operand.(map[string]any)
	if hasPattern {
		operand = fields["expression"]
	}
	expression, _ := operand.(string)
	if expression == "" {
		return nil, errors.New("matchesJsonPath needs an expression, such as $.amount")
	}
	path, err := compileJSONPath(expression)
	isSingle := isDefinite(expression)
	matches := func(found []any) bool { return len(found) > 0 && !(isSingle && isEmpty(found[0])) }
	if hasPattern {
		inner, problem := compileMatcher(fields)
		if problem != nil {
			return nil, problem
		}
		matches = func(found []any) bool { return matchesFound(inner, fields, found, isSingle) }
	}
	return singly(func(values []string) bool {
		if len(values) == 0 {
			return matches(nil)
		}
		isXML := strings.HasPrefix(strings.TrimSpace(values[0]), "<")
		return !isXML && matches(path.find(documentOf(values[0])))
	}), err
}

// documentOf returns a text that is not JSON as a string, as WireMock does.
func documentOf(text string) any {
	if document, isJSON := parseStrictly(text); isJSON {
		return document
	}
	return text
}

// parseStrictly is [ParseJSON] for a text that WireMock parses. Its parsers also accept some invalid JSON.
func parseStrictly(text string) (document any, isJSON bool) {
	document, isJSON = ParseJSON(text)
	if !isJSON && strings.IndexAny(strings.TrimSpace(text), `{["'`) == 0 {
		refuse("a pattern for JSON on a text that is not valid JSON")
	}
	return document, isJSON
}

func isEmpty(v any) bool { return v == nil || (isContainer(v) && len(children(v)) == 0) }

// matchesFound applies a pattern with some fields to what a path has found. A path that is not single gives a list.
func matchesFound(inner matcher, fields map[string]any, found []any, isSingle bool) bool {
	var result any = found
	if isSingle && len(found) == 0 {
		result = nil
	} else if isSingle {
		result = found[0]
	}
	_, wantsAbsence := fields["absent"]
	_, wantsDocument := fields["equalToJson"]
	_, wantsPath := fields["matchesJsonPath"]
	list, isList := result.([]any)
	switch {
	case result == nil:
		return wantsAbsence
	case wantsDocument && !isSingle && len(found) == 0 && inner([]string{"[]"}):
		refuse("equalToJson for a path that finds nothing")
	case wantsDocument && isList:
		return inner([]string{encodeJSON(append([]any{}, list...))})
	case hasType[map[string]any](result) && (wantsDocument || wantsPath || wantsAbsence):
		return inner([]string{textOf(result)})
	}
	var texts []string
	for _, element := range elementsOf(result) {
		if isScalar := element != nil && !isContainer(element); !isScalar && (element == nil || !wantsAbsence) {
			refuse("a pattern for text on an object, or on a list with objects, lists or null,")
		}
		texts = append(texts, javaText(element))
	}
	return (len(texts) > 0 || wantsAbsence) && inner(texts)
}

func isContainer(v any) bool { return hasType[[]any](v) || hasType[map[string]any](v) }

// javaText is like [textOf], but writes a number with a fraction or an exponent as WireMock does.
func javaText(v any) string {
	const longestDouble = 18 // a longer number keeps its digits
	text := textOf(v)
	if !hasType[json.Number](v) || !strings.ContainsAny(text, ".eE") {
		return text
	}
	n, err := strconv.ParseFloat(text, 64)
	isPlain := n == 0 || (math.Abs(n) >= 1e-3 && math.Abs(n) < 1e7)
	switch {
	case err != nil, len(text) > longestDouble && (!isPlain || strings.ContainsAny(text, "eE")):
		refuse("the text of such a long number")
	case len(text) > longestDouble:
		return text
	case isPlain:
		return withFraction(strconv.FormatFloat(n, 'f', -1, 64))
	}
	digits, exponent, _ := strings.Cut(strconv.FormatFloat(n, 'E', -1, 64), "E")
	power, _ := strconv.Atoi(exponent) // it has just been printed
	return withFraction(digits) + "E" + strconv.Itoa(power)
}

func withFraction(number string) string {
	if strings.Contains(number, ".") {
		return number
	}
	return number + ".0"
}
