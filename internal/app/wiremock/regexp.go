package wiremock

import (
	"errors"
	"fmt"
	"regexp"
	"regexp/syntax"
	"slices"
	"strings"
)

// javaSyntax has the errors that Go gives for what Java accepts, such as look-arounds and possessive quantifiers.
var javaSyntax = []syntax.ErrorCode{
	syntax.ErrInvalidPerlOp, syntax.ErrInvalidNamedCapture, syntax.ErrInvalidEscape, syntax.ErrInvalidRepeatOp,
	syntax.ErrInvalidRepeatSize,
}

// compileRegexp returns the test of whether a whole text matches a pattern of Java.
func compileRegexp(pattern string) (func(string) bool, error) {
	pattern, err := translateRegexp(pattern)
	if err != nil {
		return nil, err
	}
	if _, err := regexp.Compile(pattern); err != nil { // the other error would quote the anchors too
		if e, ok := errors.AsType[*syntax.Error](err); ok && slices.Contains(javaSyntax, e.Code) {
			return nil, errRegexp(e.Expr)
		}
		return nil, err
	}
	whole, err := regexp.Compile(`^(?s:` + pattern + `)$`)
	return whole.MatchString, err
}

// errRegexp quotes only the start of a construct, because the rest may be a secret.
func errRegexp(construct string) error {
	return unsupported(fmt.Sprintf("%.4s in a regular expression", construct))
}

var (
	// regexpToken matches a quotation, a named class, an escape, the start of a class or a group with flags, the
	// intersection of classes, or else one character.
	regexpToken = regexp.MustCompile(`(?s)\\Q.*?(?:\\E|$)|\\[pP]\{\w*\}|\\.|\[\^?\]?|\(\?[a-zA-Z-]+[:)]|&&|.`)
	// posixClass matches the names of Java that Go has in lower case. A category such as Lu has its name in both.
	posixClass = regexp.MustCompile(
		`^(Lower|Upper|ASCII|Alpha|Digit|Alnum|Punct|Graph|Print|Blank|Cntrl|XDigit|Space)$`)
	category = regexp.MustCompile(`^[CLMNPSZ][a-z]?$`)
)

// translateRegexp rewrites or refuses what has another meaning in Go than in Java.
func translateRegexp(pattern string) (string, error) {
	var translated strings.Builder
	inClass := false
	for _, token := range regexpToken.FindAllString(pattern, -1) {
		isNested := inClass && (token[0] == '[' || token == "&&")
		hasUnicodeFlag := !inClass && strings.HasPrefix(token, "(?") && strings.Contains(token, "U")
		name, isNamed := strings.CutSuffix(token[min(len(`\p{`), len(token)):], "}")
		isNamed = isNamed && token[1] != 'Q'
		switch {
		case isNested, hasUnicodeFlag, token == `\v`:
			return "", errRegexp(token)
		case token[0] == '[':
			inClass = true
		case token == "]":
			inClass = false
		case strings.HasPrefix(token, `\Q`):
			token = strings.TrimSuffix(token[len(`\Q`):], `\E`)
			token = strings.ReplaceAll(regexp.QuoteMeta(token), "-", `\-`)
		case token == `\s`, token == `\S`: // Java counts the vertical tab
			token = classOf("space", token == `\S`, inClass)
		case isNamed && posixClass.MatchString(name):
			token = classOf(strings.ToLower(name), token[1] == 'P', inClass)
		case isNamed && !category.MatchString(name):
			return "", unsupported(fmt.Sprintf("%.40s in a regular expression", token))
		}
		translated.WriteString(token)
	}
	return translated.String(), nil
}

func classOf(name string, isNegated, inClass bool) string {
	if isNegated {
		name = "^" + name
	}
	if inClass {
		return "[:" + name + ":]"
	}
	return "[[:" + name + ":]]"
}
