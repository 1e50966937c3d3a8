package wiremock

import (
	"bytes"
	"encoding/json"
	"errors"
	"math"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/holdfast-io/holdfast/core/files/yamlfile"
)

// value is any value in a file. Its numbers are of the type [json.Number], so that 100.0 does not become 100.
type value struct{ content any }

// UnmarshalJSON implements [json.Unmarshaler].
func (v *value) UnmarshalJSON(text []byte) error {
	v.content, _ = ParseJSON(string(text)) // the caller has validated it
	return nil
}

// UnmarshalYAML implements [yaml.Unmarshaler].
func (v *value) UnmarshalYAML(node *yaml.Node) (err error) {
	switch node.Kind {
	case yaml.MappingNode:
		var fields map[string]value
		err = yamlfile.Decode(node, &fields)
		object := map[string]any{}
		for name, field := range fields {
			object[name] = field.content
		}
		v.content = object
	case yaml.SequenceNode:
		var elements []value
		err = yamlfile.Decode(node, &elements)
		list := []any{}
		for _, element := range elements {
			list = append(list, element.content)
		}
		v.content = list
	default:
		err = node.Decode(&v.content)
		if node.Tag != "!!int" && node.Tag != "!!float" {
			break
		}
		if json.Valid([]byte(node.Value)) {
			v.content = json.Number(node.Value)
		} else if text := textOf(v.content); text != "" { // such as 0x10
			v.content = json.Number(text)
		}
	}
	return err
}

// integer is a number that may be in quotes, as WireMock allows.
type integer int

// UnmarshalJSON implements [json.Unmarshaler].
func (n *integer) UnmarshalJSON(text []byte) error {
	return json.Unmarshal(bytes.Trim(text, `"`), (*int)(n))
}

// UnmarshalYAML implements [yaml.Unmarshaler]. It drops a fraction, as WireMock does.
func (n *integer) UnmarshalYAML(node *yaml.Node) error {
	var number float64
	if yamlfile.Decode(node, &number) != nil || !(math.Abs(number) < math.MaxInt64) {
		return errors.New("expected a number")
	}
	*n = integer(number)
	return nil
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
