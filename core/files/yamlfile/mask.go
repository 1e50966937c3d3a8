package yamlfile

import (
	"encoding/json"
	"regexp"
	"strings"

	"go.yaml.in/yaml/v3"
)

// The parser follows YAML 1.1, which misreads some text that commands, URLs and JSON often have. While it runs, Unicode
// noncharacters stand in for the characters at fault.
const (
	maskedQuestionMark = "\ufdd0" // It would end the URL in [curl, /buy?id=1].
	maskedColon        = "\ufdd1" // It would start a map in [serve, :8080].
	maskedBang         = "\ufdd2" // It would be dropped from ! grep x, as an empty tag.
	maskedBackslash    = "\ufdd3" // JSON's escapes of a slash and of a surrogate pair would be refused.
	// These would end a line, even in a comment.
	maskedNextLine, maskedLineSeparator, maskedParagraphSeparator = "\ufdd4", "\ufdd5", "\ufdd6"
)

var (
	version      = regexp.MustCompile(`(?m)^%YAML 1\.2`)
	leadingColon = regexp.MustCompile(`([\[,]\s*|:\s+):(\S)`)
	loneBang     = regexp.MustCompile(`!(\s|$)`)
	// jsonEscape also matches an escaped backslash, which could otherwise seem to begin an escape.
	jsonEscape = regexp.MustCompile(`\\[\\/]|(\\u[dD][89a-fA-F][[:xdigit:]]{2}){2}`)

	// explicitKey matches a question mark that does begin a key.
	explicitKey = regexp.MustCompile(`(?m)(^[ -]*|[{,] *)` + maskedQuestionMark + ` `)

	masker = strings.NewReplacer("?", maskedQuestionMark,
		"\u0085", maskedNextLine, "\u2028", maskedLineSeparator, "\u2029", maskedParagraphSeparator)
	unmasker = strings.NewReplacer(maskedQuestionMark, "?", maskedColon, ":", maskedBang, "!", maskedBackslash, `\`,
		maskedNextLine, "\u0085", maskedLineSeparator, "\u2028", maskedParagraphSeparator, "\u2029")
)

// mask prepares a file for the parser. It also replaces invalid UTF-8, so that a comment may be in any encoding.
func mask(text string) string {
	text = strings.ToValidUTF8(text, "\ufffd")
	text = version.ReplaceAllString(text, "%YAML 1.1")
	text = explicitKey.ReplaceAllString(masker.Replace(text), "${1}? ")
	text = leadingColon.ReplaceAllString(text, "${1}"+maskedColon+"${2}")
	text = loneBang.ReplaceAllString(text, maskedBang+"${1}")
	return jsonEscape.ReplaceAllStringFunc(text, func(escape string) string {
		return strings.ReplaceAll(escape, `\`, maskedBackslash)
	})
}

func hasEmptyTag(n *yaml.Node) bool { return n.Style == 0 && strings.HasPrefix(n.Value, maskedBang) }

var (
	maskedEscape = regexp.MustCompile(maskedBackslash + `u....` + maskedBackslash + `u....|` + maskedBackslash + `.`)
	capitalBase  = regexp.MustCompile(`^[-+]?0[XOB]`)
)

// unmask restores the value of a node. It also turns dates into text, and identifiers such as 08540, 12e45 and 0B11.
func unmask(n *yaml.Node) {
	if n.Style&yaml.DoubleQuotedStyle != 0 {
		n.Value = maskedEscape.ReplaceAllStringFunc(n.Value, func(escape string) string {
			_ = json.Unmarshal([]byte(`"`+unmasker.Replace(escape)+`"`), &escape) // mask chose only valid ones
			return escape
		})
	}
	n.Value = unmasker.Replace(n.Value)
	isIdentifier := n.Tag == "!!float" && !strings.Contains(n.Value, ".") || capitalBase.MatchString(n.Value)
	if n.Style == 0 && (n.Tag == "!!timestamp" || isIdentifier) {
		n.Tag = "!!str"
	}
}
