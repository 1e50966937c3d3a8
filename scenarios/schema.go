package scenarios

import (
	"bytes"
	"cmp"
	_ "embed" // the schema
	"errors"
	"fmt"
	"math/big"
	"slices"
	"strings"
	"sync"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"github.com/santhosh-tekuri/jsonschema/v6/kind"
	"go.yaml.in/yaml/v3"
	"golang.org/x/text/language"
	"golang.org/x/text/message"
)

//go:embed scenario.schema.json
var schema []byte

// Schema returns the published JSON Schema (draft 2020-12) of scenario files, for editors and
// external validators.
func Schema() []byte { return slices.Clone(schema) }

const schemaURL = "https://github.com/holdfast-io/holdfast/scenarios/scenario.schema.json"

var compiled = CompiledSchema(schemaURL, schema)

// CompiledSchema compiles an embedded schema when it is first needed.
func CompiledSchema(url string, text []byte) func() *jsonschema.Schema {
	return sync.OnceValue(func() *jsonschema.Schema {
		doc, err := jsonschema.UnmarshalJSON(bytes.NewReader(text))
		if err != nil {
			panic(fmt.Sprintf("%s: the embedded schema is not JSON: %v", url, err))
		}
		c := jsonschema.NewCompiler()
		if err := c.AddResource(url, doc); err != nil {
			panic(fmt.Sprintf("%s: %v", url, err))
		}
		return c.MustCompile(url)
	})
}

// checkSchema validates the tree against the published scenario schema.
func (d *decoder) checkSchema(root *yaml.Node) { d.validateSchema(compiled(), root) }

// validateSchema records an error if the tree violates a schema.
func (d *decoder) validateSchema(schema *jsonschema.Schema, root *yaml.Node) {
	var document any
	if err := root.Decode(&document); err != nil {
		d.fail("", "%v", err)
		return
	}
	err := schema.Validate(document)
	var refused *jsonschema.ValidationError
	if !errors.As(err, &refused) {
		return
	}
	// The innermost cause is the most specific. Among alternatives the last is the general
	// one, such as a duration other than a bare 0.
	for len(refused.Causes) > 0 {
		refused = refused.Causes[len(refused.Causes)-1]
	}
	path := ""
	if len(refused.InstanceLocation) > 0 {
		path = "/" + strings.Join(refused.InstanceLocation, "/")
	}
	d.fail(path, "%s: %s", cmp.Or(strings.Join(refused.InstanceLocation, "."), "schema validation failed"), describeRefusal(refused.ErrorKind))
}

// describeRefusal rewords the library's range errors, which read "minimum: got 0, want 1".
func describeRefusal(refusal jsonschema.ErrorKind) string {
	outOfRange := func(relation string, bound, got *big.Rat) string {
		return fmt.Sprintf("must be %s %s, not %s", relation, decimal(bound), decimal(got))
	}
	switch k := refusal.(type) {
	case *kind.Minimum:
		return outOfRange("at least", k.Want, k.Got)
	case *kind.Maximum:
		return outOfRange("at most", k.Want, k.Got)
	case *kind.ExclusiveMinimum:
		return outOfRange("greater than", k.Want, k.Got)
	case *kind.MinProperties:
		return fmt.Sprintf("the map needs %d or more entries", k.Want)
	case *kind.MinItems:
		return fmt.Sprintf("the list needs %d or more items", k.Want)
	}
	return refusal.LocalizedString(message.NewPrinter(language.English))
}

func decimal(r *big.Rat) string {
	digits, _ := r.FloatPrec()
	return r.FloatString(digits)
}
