package outbound

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/http"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/goccy/go-yaml"

	"github.com/holdfast-io/holdfast/internal/files/infile"
	"github.com/holdfast-io/holdfast/internal/files/yamlfile"
)

// Stubs are the responses to HTTP requests, in the order in which they are tried.
type Stubs []*stub

type stub struct {
	priority   int
	conditions []func(*Call) bool
	response
	delay time.Duration
	// isRead is true if the call changes nothing, whatever its method is.
	isRead bool
	// mock is the address of the server that answers, or "".
	mock string
}

// defaultStub answers the requests that no stub matches.
var defaultStub = &stub{response: jsonResponse(http.StatusOK, "{}")}

func (s Stubs) find(call *Call) *stub {
	for _, candidate := range s {
		fails := func(holds func(*Call) bool) bool { return !holds(call) }
		if !call.isMail() && !slices.ContainsFunc(candidate.conditions, fails) {
			return candidate
		}
	}
	return defaultStub
}

// Mocks returns the addresses of the servers to which stubs forward their requests.
func (s Stubs) Mocks() (addresses []string) {
	for _, each := range s {
		if each.mock != "" {
			addresses = append(addresses, each.mock)
		}
	}
	return addresses
}

// ExampleStub returns the text of a file with a stub for a request, given its [Call.Summary].
func ExampleStub(summary string) string {
	method, target, _ := strings.Cut(summary, " ")
	host, path, _ := strings.Cut(target, "/")
	host, _, _ = strings.Cut(host, ":")
	match := fmt.Sprintf(`"urlPath": %q`, "/"+path)
	if before, _, isHidden := strings.Cut(path, "***"); isHidden {
		match = fmt.Sprintf(`"urlPathPattern": %q`, "/"+regexp.QuoteMeta(before)+".*")
	}
	const format = `{"mappings": [{"request": {"method": %q, "host": %q, %s}, "response": {"jsonBody": {"id": "7"}}}]}`
	return fmt.Sprintf(format, method, host, match)
}

// mapping is a stub as WireMock's files have it. Fields that only name a stub are accepted and ignored.
type mapping struct {
	Request  requestPattern     `yaml:"request"`
	Response responseDefinition `yaml:"response"`
	Priority int                `yaml:"priority"`
	// Metadata may have any keys. holdfast reads only "read".
	Metadata   map[string]any `yaml:"metadata"`
	ID         string         `yaml:"id"`
	UUID       string         `yaml:"uuid"`
	Name       string         `yaml:"name"`
	Persistent bool           `yaml:"persistent"`
	Index      int            `yaml:"insertionIndex"`
}

type requestPattern struct {
	Method         string `yaml:"method"`
	URL            string `yaml:"url"`
	URLPath        string `yaml:"urlPath"`
	URLPattern     string `yaml:"urlPattern"`
	URLPathPattern string `yaml:"urlPathPattern"`
	// Host and each of BodyPatterns are a text, or a map from an operator to a text.
	Host         any   `yaml:"host"`
	BodyPatterns []any `yaml:"bodyPatterns"`
}

type responseDefinition struct {
	Status int `yaml:"status"`
	// Headers has a value, or a list of values, for each name.
	Headers      map[string]any `yaml:"headers"`
	BodyFile     string         `yaml:"bodyFileName"`
	Body         string         `yaml:"body"`
	JSONBody     any            `yaml:"jsonBody"`
	Delay        int            `yaml:"fixedDelayMilliseconds"`
	ProxyBaseURL string         `yaml:"proxyBaseUrl"`
}

// ReadStubs reads a file of stubs. With an empty path there are none.
func ReadStubs(path string) (Stubs, error) {
	if path == "" {
		return nil, nil
	}
	data, err := infile.ReadBytes(os.OpenFile, path, yamlfile.MaxSize)
	if err != nil {
		return nil, err
	}
	stubs, err := ParseStubs(data)
	if err != nil {
		return nil, fmt.Errorf("%s: %w; see docs/how-to/outbound.md#stubs", path, err)
	}
	return stubs, nil
}

// ParseStubs parses a list of WireMock's mappings or a single mapping, in JSON or YAML.
func ParseStubs(data []byte) (stubs Stubs, _ error) {
	var file struct {
		Mappings []*mapping `yaml:"mappings"`
		Meta     any        `yaml:"meta"`
		Only     mapping    `yaml:",inline"`
	}
	root, problem := yamlfile.Parse(data, yamlfile.Options{})
	if problem != nil {
		return nil, problem
	}
	if root == nil {
		return nil, nil
	}
	if err := yaml.NodeToValue(root, &file, yaml.Strict()); err != nil {
		return nil, yamlfile.ErrorOf(err)
	}
	if file.Mappings == nil {
		file.Mappings = []*mapping{&file.Only}
	}
	for i, m := range file.Mappings {
		if m == nil {
			return nil, fmt.Errorf("mapping %d is empty", i+1)
		}
		s, err := m.compile()
		if err != nil {
			return nil, fmt.Errorf("mapping %d: %w", i+1, err)
		}
		stubs = append(stubs, s)
	}
	slices.SortStableFunc(stubs, func(a, b *stub) int { return cmp.Compare(a.priority, b.priority) })
	return stubs, nil
}

func (m mapping) compile() (*stub, error) {
	const defaultPriority = 5 // as in WireMock
	s := &stub{priority: cmp.Or(m.Priority, defaultPriority)}
	if read, isSet := m.Metadata["read"]; isSet {
		if s.isRead, isSet = read.(bool); !isSet {
			return nil, errors.New("metadata.read must be true or false")
		}
	}
	return s, errors.Join(m.Request.compile(s), m.Response.compile(s))
}

func (p requestPattern) compile(s *stub) (err error) {
	require := func(part func(*Call) string, pattern any) {
		matches, problem := compileMatcher(pattern)
		err = errors.Join(err, problem)
		s.conditions = append(s.conditions, func(c *Call) bool { return matches(part(c)) })
	}
	uri := func(c *Call) string { return c.request.URL.RequestURI() }
	path := func(c *Call) string { return c.request.URL.EscapedPath() }
	for _, field := range []struct {
		operator, text string
		part           func(*Call) string
	}{
		{"equalTo", p.URL, uri}, {"matches", p.URLPattern, uri},
		{"equalTo", p.URLPath, path}, {"matches", p.URLPathPattern, path},
	} {
		if field.operator == "equalTo" && field.text != "" && field.text[0] != '/' {
			return errors.New("a url or urlPath must begin with a slash; give the server's name as host")
		}
		if field.text != "" {
			require(field.part, map[string]any{field.operator: field.text})
		}
	}
	if method := strings.ToUpper(p.Method); method != "" && method != "ANY" {
		require(func(c *Call) string { return c.Method }, method)
	}
	if p.Host != nil {
		require(func(c *Call) string { return (&url.URL{Host: c.request.Host}).Hostname() }, p.Host)
	}
	for _, pattern := range p.BodyPatterns {
		require(func(c *Call) string { return string(c.body) }, pattern)
	}
	return err
}

// compileMatcher returns the test for a text, which must be equal, or for a map with one of WireMock's operators.
func compileMatcher(pattern any) (func(string) bool, error) {
	operator := "equalTo"
	if m, ok := pattern.(map[string]any); ok && len(m) == 1 {
		operator = slices.Collect(maps.Keys(m))[0]
		pattern = m[operator]
	}
	switch operand, isText := pattern.(string); {
	case !isText:
	case operator == "equalTo":
		return func(text string) bool { return text == operand }, nil
	case operator == "contains":
		return func(text string) bool { return strings.Contains(text, operand) }, nil
	case operator == "matches":
		if _, err := regexp.Compile(operand); err != nil { // the other error would quote the anchors too
			return nil, err
		}
		whole, err := regexp.Compile(`^(?s:` + operand + `)$`)
		return func(text string) bool { return whole.MatchString(text) }, err
	}
	return nil, errors.New("a host or a body pattern must be a text, or have one of equalTo, contains and matches")
}

func (d responseDefinition) compile(s *stub) error {
	const maxDelay = time.Hour
	s.response = response{status: cmp.Or(d.Status, http.StatusOK), header: http.Header{}, body: d.Body}
	s.delay = time.Duration(d.Delay) * time.Millisecond
	switch {
	case s.status < 200 || s.status > 599:
		return errors.New("the status must be from 200 to 599")
	case d.Delay < 0 || int64(d.Delay) > maxDelay.Milliseconds():
		return fmt.Errorf("fixedDelayMilliseconds must be from 0 to %d", maxDelay.Milliseconds())
	case d.BodyFile != "":
		return errors.New("bodyFileName is not supported: put the text of that file in body or jsonBody")
	case d.JSONBody != nil && d.Body != "":
		return errors.New("the response has both body and jsonBody: remove one")
	case d.JSONBody != nil:
		body, err := json.Marshal(d.JSONBody)
		if err != nil {
			return fmt.Errorf("jsonBody: %w", err)
		}
		s.response = jsonResponse(s.status, string(body))
	}
	for _, name := range slices.Sorted(maps.Keys(d.Headers)) {
		values, isList := d.Headers[name].([]any)
		if !isList {
			values = []any{d.Headers[name]}
		}
		s.header.Del(name)
		for _, value := range values {
			s.header.Add(name, fmt.Sprint(value))
		}
	}
	if d.ProxyBaseURL == "" {
		return nil
	}
	u, err := url.Parse(d.ProxyBaseURL)
	ports := map[string]string{"http": "80", "https": "443"}
	if err != nil || ports[u.Scheme] == "" || u.Hostname() == "" || strings.Trim(u.Path, "/") != "" {
		return errors.New("proxyBaseUrl must be like http://127.0.0.1:8089, without a path")
	}
	s.mock = net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), ports[u.Scheme]))
	return nil
}

// respond returns the stub's response to the nth call of a run.
func (s *stub) respond(n int) response {
	r := s.response
	r.body = strings.ReplaceAll(r.body, "{{call}}", strconv.Itoa(n))
	return r
}
