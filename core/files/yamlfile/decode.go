package yamlfile

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"
)

// Decode stores a node of [Parse] in the value that into points to. A field's key is its yaml tag, or else its json
// tag. Unlike [yaml.Node.Decode], it refuses unknown keys, and its error is an [*Error] without the names of Go types.
func Decode(n *yaml.Node, into any) error { return decode("", n, reflect.ValueOf(into).Elem()) }

// decode begins the message of an error with a prefix, which names the field.
func decode(prefix string, n *yaml.Node, v reflect.Value) error {
	if n.Tag == "!!null" {
		return nil
	}
	var err error
	switch custom, isCustom := v.Addr().Interface().(yaml.Unmarshaler); {
	case isCustom:
		err = custom.UnmarshalYAML(n)
	case v.Kind() == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		err = decode(prefix, n, v.Elem())
	case v.Kind() == reflect.Struct, v.Kind() == reflect.Map:
		err = decodeMap(prefix, n, v)
	case v.Kind() == reflect.Slice:
		err = decodeList(prefix, n, v)
	default:
		err = decodeScalar(n, v)
	}
	if _, isLocated := errors.AsType[*Error](err); err == nil || isLocated {
		return err
	}
	return errorAt(n, "%s%v", prefix, err)
}

func decodeList(prefix string, n *yaml.Node, v reflect.Value) error {
	if n.Kind != yaml.SequenceNode {
		return errors.New("expected a list")
	}
	v.Set(reflect.MakeSlice(v.Type(), len(n.Content), len(n.Content)))
	for i, item := range n.Content {
		if err := decode(prefix, item, v.Index(i)); err != nil {
			return err
		}
	}
	return nil
}

func decodeMap(prefix string, n *yaml.Node, v reflect.Value) error {
	if n.Kind != yaml.MappingNode {
		return errors.New("expected a map")
	}
	if v.Kind() == reflect.Map {
		v.Set(reflect.MakeMap(v.Type()))
	}
	for key, value := range Pairs(merged(n)) {
		var err error
		if key.Kind != yaml.ScalarNode {
			err = errorAt(key, "%sa key must be a text", prefix)
		} else if v.Kind() == reflect.Map {
			element := reflect.New(v.Type().Elem()).Elem()
			err = decode(prefix, value, element)
			v.SetMapIndex(reflect.ValueOf(key.Value), element)
		} else if field, ok := fieldOf(v, key.Value); ok {
			err = decode(key.Value+": ", value, field)
		} else {
			err = errorAt(key, "unknown field %q", key.Value)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// merged returns a map with the entries of its "<<" key first, so that its own entries override them.
func merged(n *yaml.Node) *yaml.Node {
	var inherited, own []*yaml.Node
	isNoMap := func(n *yaml.Node) bool { return n.Kind != yaml.MappingNode }
	for key, value := range Pairs(n) {
		sources := []*yaml.Node{value}
		if value.Kind == yaml.SequenceNode {
			sources = value.Content
		}
		if key.Tag != "!!merge" || slices.ContainsFunc(sources, isNoMap) {
			own = append(own, key, value)
			continue
		}
		for _, source := range slices.Backward(sources) {
			inherited = append(inherited, merged(source).Content...)
		}
	}
	return &yaml.Node{Kind: yaml.MappingNode, Content: append(inherited, own...)}
}

func fieldOf(v reflect.Value, key string) (reflect.Value, bool) {
	for _, f := range reflect.VisibleFields(v.Type()) {
		if name := cmp.Or(f.Tag.Get("yaml"), f.Tag.Get("json"), "-"); name == key && name != "-" {
			return v.FieldByIndex(f.Index), true
		}
	}
	return reflect.Value{}, false
}

// booleans includes the words of YAML 1.1.
var booleans = map[string]bool{"true": true, "yes": true, "on": true, "false": false, "no": false, "off": false}

// decodeScalar reads a value in quotes like one without them. A string is exactly as written, so 1.10 stays 1.10.
func decodeScalar(n *yaml.Node, v reflect.Value) error {
	var expected string
	var ok bool
	switch into := v.Addr().Interface().(type) {
	case *bool:
		expected = "true or false"
		*into, ok = booleans[strings.ToLower(n.Value)]
	case *int:
		number, isNumber := numberOf(n)
		*into = int(number)
		expected, ok = "a whole number", isNumber && number == float64(*into)
	case *float64:
		expected = "a number such as 0.01"
		*into, ok = numberOf(n)
	case *time.Duration:
		var err error
		*into, err = time.ParseDuration(n.Value)
		expected, ok = "a duration such as 5s", err == nil && *into >= 0
	default:
		expected, ok = "a text", n.Decode(into) == nil
	}
	switch {
	case ok:
		return nil
	case n.Kind != yaml.ScalarNode:
		return errors.New("expected " + expected)
	}
	return fmt.Errorf("expected %s, got %q", expected, n.Value)
}

func numberOf(n *yaml.Node) (number float64, ok bool) {
	if n.Tag == "!!str" {
		number, err := strconv.ParseFloat(n.Value, 64)
		return number, err == nil
	}
	err := n.Decode(&number)
	return number, err == nil
}
