package wiremock

import (
	"bytes"
	"encoding/json"
	"strings"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
)

// value is any value in a file. Its numbers are of the type [json.Number], so that 100.0 does not become 100.
type value struct{ content any }

// UnmarshalJSON implements [json.Unmarshaler].
func (v *value) UnmarshalJSON(text []byte) error {
	v.content, _ = ParseJSON(string(text)) // the caller has validated it
	return nil
}

// UnmarshalYAML implements [yaml.NodeUnmarshaler].
func (v *value) UnmarshalYAML(node ast.Node) (err error) {
	switch node := node.(type) {
	case ast.MapNode:
		var fields map[string]value
		err = yaml.NodeToValue(node.(ast.Node), &fields)
		object := map[string]any{}
		for name, field := range fields {
			object[name] = field.content
		}
		v.content = object
	case *ast.SequenceNode:
		var elements []value
		err = yaml.NodeToValue(node, &elements)
		list := []any{}
		for _, element := range elements {
			list = append(list, element.content)
		}
		v.content = list
	case *ast.IntegerNode, *ast.FloatNode:
		text := node.GetToken().Value
		if !json.Valid([]byte(text)) { // such as 0x10
			text = textOf(node.(ast.ScalarNode).GetValue())
		}
		v.content = json.Number(text)
	default:
		err = yaml.NodeToValue(node, &v.content)
	}
	return err
}

// integer is a number that may be in quotes, as WireMock allows.
type integer int

// UnmarshalJSON implements [json.Unmarshaler].
func (n *integer) UnmarshalJSON(text []byte) error {
	return json.Unmarshal(bytes.Trim(text, `"`), (*int)(n))
}

// ParseJSON returns the value of a text, with numbers of the type [json.Number], and whether the text is JSON.
func ParseJSON(text string) (document any, ok bool) {
	decoder := json.NewDecoder(strings.NewReader(text))
	decoder.UseNumber()
	if decoder.Decode(&document) != nil || strings.TrimSpace(text[decoder.InputOffset():]) != "" {
		return nil, false
	}
	return document, true
}

// textOf returns a string as it is, and any other value in JSON.
func textOf(v any) string {
	if text, ok := v.(string); ok {
		return text
	}
	return encodeJSON(v)
}

func encodeJSON(v any) string {
	var b strings.Builder
	encoder := json.NewEncoder(&b)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(v) // only YAML's infinity and NaN fail, and have no text
	return strings.TrimSpace(b.String())
}

// textsOf returns the texts of the values that are not null.
func textsOf(values []any) (texts []string) {
	for _, v := range values {
		if v != nil {
			texts = append(texts, textOf(v))
		}
	}
	return texts
}

// elementsOf returns the elements of a list, or else the value alone.
func elementsOf(v any) []any {
	if list, ok := v.([]any); ok {
		return list
	}
	return []any{v}
}
