package serial

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"
)

// field is a named part of a document. A plain text is one field without a name.
type field struct{ name, text string }

const fieldSeparator = " = "

func (f field) String() string { return f.name + fieldSeparator + f.text }

// record is a document without its arrays, or one element of an array.
type record struct {
	// path is empty, or names the array, as in "order.items[]".
	path   string
	fields []field
}

// form matches a query, or a body in the same encoding.
var form = regexp.MustCompile(`^[\w.%\[\]-]+=[^&\s]*(?:&[\w.%\[\]-]+=[^&\s]*)+$`)

// parse splits a text with a name into records. The first is the document itself.
func parse(name, text string) []record {
	d := document{records: make([]record, 1)}
	d.add(0, name, text, 0)
	return d.records
}

// isDocument reports whether a text is a JSON object or array.
func isDocument(text string) bool {
	return strings.IndexAny(strings.TrimSpace(text), "{[") == 0 && json.Valid([]byte(text))
}

type document struct{ records []record }

// maxDepth bounds the length of the fields' names. A deeper value is one field.
const maxDepth = 16

// add adds a decoded JSON value to a record.
func (d *document) add(index int, name string, value any, depth int) {
	if depth < maxDepth {
		switch value := decode(value).(type) {
		case map[string]any:
			for _, key := range slices.Sorted(maps.Keys(value)) {
				d.add(index, strings.TrimPrefix(name+"."+key, "."), value[key], depth+1)
			}
			return
		case []any:
			for _, element := range value {
				d.records = append(d.records, record{path: name + "[]"})
				d.add(len(d.records)-1, name+"[]", element, depth+1)
			}
			return
		}
	}
	d.records[index].fields = append(d.records[index].fields, field{name, fmt.Sprint(value)})
}

// decode returns the structure of a string that has a document or a form, and any other value as it is.
func decode(value any) (decoded any) {
	text, _ := value.(string)
	if isDocument(text) {
		decoder := json.NewDecoder(strings.NewReader(text))
		decoder.UseNumber()
		_ = decoder.Decode(&decoded) // the text is valid
		return decoded
	}
	if !form.MatchString(text) {
		return value
	}
	parameters, err := url.ParseQuery(text)
	if err != nil {
		return value
	}
	members := map[string]any{}
	for key, texts := range parameters {
		members[key] = strings.Join(texts, ",")
	}
	return members
}
