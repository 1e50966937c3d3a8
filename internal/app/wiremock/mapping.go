package wiremock

import (
	"cmp"
	"errors"
	"maps"
	"slices"
)

// mapping is a stub as WireMock's files have it.
type mapping struct {
	Request  requestPattern     `json:"request"`
	Response responseDefinition `json:"response"`
	Priority *integer           `json:"priority"`
	// Metadata may have any keys. holdfast reads only "read" and "idempotencyKey".
	Metadata      map[string]any `json:"metadata"`
	Scenario      string         `json:"scenarioName"`
	RequiredState string         `json:"requiredScenarioState"`
	NewState      string         `json:"newScenarioState"`

	// These fields are not supported.

	Actions   any `json:"postServeActions"`
	Listeners any `json:"serveEventListeners"`

	// These fields change no answer.

	Schema     string `json:"$schema"`
	ID         string `json:"id"`
	UUID       string `json:"uuid"`
	Name       string `json:"name"`
	Persistent bool   `json:"persistent"`
	Index      int    `json:"insertionIndex"`
}

func (m *mapping) compile(bodies string) (*Stub, error) {
	const defaultPriority = 5 // as in WireMock
	s := &Stub{priority: defaultPriority}
	if m.Priority != nil {
		s.priority = int(*m.Priority)
	}
	if m.Scenario != "" {
		s.scenario, s.requiredState, s.newState = m.Scenario, m.RequiredState, m.NewState
	}
	if read, isSet := m.Metadata["read"]; isSet {
		if s.IsRead, isSet = read.(bool); !isSet {
			return nil, errors.New("metadata.read must be true or false")
		}
	}
	s.noteUnsupported(map[string]any{"postServeActions": m.Actions, "serveEventListeners": m.Listeners})
	key := m.Metadata["idempotencyKey"]
	return s, errors.Join(s.compileKey(key), m.Request.compile(s), m.Response.compile(s, bodies))
}

// noteUnsupported notes the first of some fields that has content.
func (s *Stub) noteUnsupported(fields map[string]any) {
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		if isEmpty := slices.Contains([]string{"null", "[]", "{}"}, textOf(fields[name])); !isEmpty {
			s.Unsupported = cmp.Or[error](s.Unsupported, unsupported(name))
		}
	}
}

// compileKey sets [Stub.Key]. A value that is neither false nor a map is a note of the user's.
func (s *Stub) compileKey(declaration any) error {
	if declaration == false {
		s.Key = func(*Request) string { return "" }
	}
	places, isMap := declaration.(map[string]any)
	if !isMap {
		return nil
	}
	invalid := errors.New("metadata.idempotencyKey must have one of header, query, form and jsonPath, " +
		"as in {jsonPath: $.idempotency_key}")
	if len(places) != 1 {
		return invalid
	}
	place := slices.Collect(maps.Keys(places))[0]
	name, _ := places[place].(string)
	var key part
	switch {
	case name == "":
		return invalid
	case place == "header":
		key = header(name)
	case place == "query":
		key = func(r *Request) []string { return r.URL.Query()[name] }
	case place == "form":
		key = func(r *Request) []string { return r.form()[name] }
	case place == "jsonPath":
		path, err := compileJSONPath(name)
		if err != nil {
			return err
		}
		key = func(r *Request) []string {
			document, _ := ParseJSON(r.Text) // any other body has no fields
			return textsOf(path.find(document))
		}
	default:
		return invalid
	}
	s.Key = func(r *Request) (text string) {
		_ = refusalOf(func() { text = key.first(r) }) // such a request has no key
		return text
	}
	return nil
}
