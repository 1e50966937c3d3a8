package scenarios

import (
	"reflect"
	"strings"

	"github.com/santhosh-tekuri/jsonschema/v6"
)

// Places records the position of each value in a file, so that errors found after parsing
// still have a line number. A path has the form "/runs/0/locks/1".
type Places struct{ d *decoder }

// Has reports whether the file sets the value at a path.
func (p *Places) Has(path string) bool { return p.d.has(path) }

// Fail records an error at a path, or at its closest enclosing value.
func (p *Places) Fail(path, format string, args ...any) { p.d.fail(path, format, args...) }

// Word checks a value against the valid ones and, if it is invalid, records an error that
// suggests the closest.
func (p *Places) Word(path, word string, among []string) bool { return p.d.word(path, word, among) }

// ReadDocument decodes a YAML document other than a scenario into a struct, as strictly as a
// scenario: unknown keys and invalid values are errors with file, line, column and a
// suggestion. Keys are the fields' yaml tags. It then calls check on the whole document, and
// finally validates it against the published schema, so that the loader never accepts what the
// schema rejects.
func ReadDocument(file string, data []byte, into any, schema *jsonschema.Schema, check func(*Places)) error {
	d := &decoder{file: file, at: map[string]position{}, ifEmpty: firstKeys(reflect.TypeOf(into).Elem())}
	root := d.parse(data)
	if root == nil {
		return d.err()
	}
	d.decode("", root, reflect.ValueOf(into).Elem())
	if len(d.errs) > 0 { // a partly decoded document cannot be validated
		return d.err()
	}
	check(&Places{d})
	if len(d.errs) == 0 {
		d.validateSchema(schema, root)
	}
	return d.err()
}

// firstKeys suggests what to write in an empty document of the given struct type.
func firstKeys(t reflect.Type) string {
	var keys []string
	for i := 0; i < t.NumField() && len(keys) < 2; i++ {
		if key, _, _ := strings.Cut(t.Field(i).Tag.Get("yaml"), ","); key != "" && key != "-" {
			keys = append(keys, key)
		}
	}
	return "write " + strings.Join(keys, ", ") + " and so on"
}
