package wiremock

import (
	"cmp"
	"errors"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// requestPattern has the conditions of a stub. Each value in it is a pattern for [compileMatcher].
type requestPattern struct {
	Method          string           `json:"method"`
	Scheme          string           `json:"scheme"`
	Host            value            `json:"host"`
	Port            integer          `json:"port"`
	URL             string           `json:"url"`
	URLPath         string           `json:"urlPath"`
	URLPattern      string           `json:"urlPattern"`
	URLPathPattern  string           `json:"urlPathPattern"`
	URLPathTemplate pathTemplate     `json:"urlPathTemplate"`
	PathParameters  map[string]value `json:"pathParameters"`
	QueryParameters map[string]value `json:"queryParameters"`
	FormParameters  map[string]value `json:"formParameters"`
	Headers         map[string]value `json:"headers"`
	Cookies         map[string]value `json:"cookies"`
	BodyPatterns    []value          `json:"bodyPatterns"`
	// WireMock accepts two names for a login.
	BasicAuth   *login `json:"basicAuth"`
	Credentials *login `json:"basicAuthCredentials"`

	// These fields are not supported.

	Multipart     any `json:"multipartPatterns"`
	CustomMatcher any `json:"customMatcher"`
	ClientIP      any `json:"clientIp"`
}

type login struct {
	Username string `json:"username"`
	Password string `json:"password"`
}

// compile adds the conditions to a stub, the cheapest first.
func (p *requestPattern) compile(s *Stub) (err error) {
	for _, text := range []string{p.URL, p.URLPath} {
		if text != "" && text[0] != '/' {
			return errors.New("a url or urlPath must begin with a slash; give the server's name as host")
		}
	}
	require := func(of part, pattern any) {
		matches, problem := compileMatcher(pattern)
		if problem == nil {
			s.conditions = append(s.conditions, func(r *Request) bool { return matches(of(r)) })
		}
		err = errors.Join(err, s.tolerate(problem))
	}
	requireText := func(of part, operator, text string) {
		if text != "" {
			require(of, map[string]any{operator: text})
		}
	}
	requireEach := func(named func(string) part, patterns map[string]value) {
		for _, name := range slices.Sorted(maps.Keys(patterns)) {
			require(named(name), patterns[name].content)
		}
	}
	if name := strings.ToUpper(strings.TrimSpace(p.Method)); name != "ANY" {
		requireText(method, "equalTo", name)
	}
	requireText(scheme, "equalTo", p.Scheme)
	requireText(uri, "equalTo", p.URL)
	requireText(uri, "matches", p.URLPattern)
	requireText(urlPath, "equalTo", p.URLPath)
	requireText(urlPath, "matches", p.URLPathPattern)
	requireText(urlPath, "matches", p.URLPathTemplate.pattern())
	if name, _ := p.Host.content.(string); strings.Count(name, ":") == 1 {
		require(hostAndPort, name)
	} else if p.Host.content != nil {
		require(host, p.Host.content)
	}
	if p.Port != 0 {
		require(port, strconv.Itoa(int(p.Port)))
	}
	if l := cmp.Or(p.BasicAuth, p.Credentials); l != nil {
		require(basicAuth, l.Username+":"+l.Password)
	}
	requireEach(p.URLPathTemplate.parameter, p.PathParameters)
	requireEach(queryParameter, p.QueryParameters)
	requireEach(header, p.Headers)
	requireEach(cookie, p.Cookies)
	requireEach(formParameter, p.FormParameters)
	for _, pattern := range p.BodyPatterns {
		require(body, pattern.content)
	}
	s.path = p.URLPathTemplate
	s.noteUnsupported(map[string]any{
		"multipartPatterns": p.Multipart, "customMatcher": p.CustomMatcher, "clientIp": p.ClientIP,
	})
	return err
}

// part returns the values of a part of a request. A part that is absent has none.
type part func(*Request) []string

// first returns the first value, or "".
func (p part) first(r *Request) string {
	if values := p(r); len(values) > 0 {
		return values[0]
	}
	return ""
}

func method(r *Request) []string      { return []string{r.Method} }
func uri(r *Request) []string         { return []string{r.URL.RequestURI()} }
func urlPath(r *Request) []string     { return []string{r.URL.EscapedPath()} }
func body(r *Request) []string        { return []string{r.Text} }
func host(r *Request) []string        { return []string{(&url.URL{Host: r.Host}).Hostname()} }
func hostAndPort(r *Request) []string { return []string{host(r)[0] + ":" + port(r)[0]} }

var defaultPorts = map[string]string{"http": "80", "https": "443"}

func port(r *Request) []string {
	return []string{cmp.Or((&url.URL{Host: r.Host}).Port(), defaultPorts[scheme(r)[0]])}
}

func scheme(r *Request) []string {
	if r.UsesTLS {
		return []string{"https"}
	}
	return []string{"http"}
}

func basicAuth(r *Request) []string {
	if user, password, ok := r.BasicAuth(); ok {
		return []string{user + ":" + password}
	}
	return nil
}

func header(name string) part {
	if strings.EqualFold(name, "Host") { // package http removes it from the headers
		return func(r *Request) []string { return []string{r.Host} }
	}
	return func(r *Request) []string { return r.Header.Values(name) }
}

func queryParameter(name string) part {
	return func(r *Request) []string { return r.URL.Query()[name] }
}

func formParameter(name string) part {
	return func(r *Request) []string { return r.form()[name] }
}

func cookie(name string) part {
	return func(r *Request) (values []string) {
		for _, c := range r.CookiesNamed(name) {
			values = append(values, c.Value)
		}
		return values
	}
}

func bodyField(path jsonPath) part {
	return func(r *Request) []string {
		document, _ := ParseJSON(r.Text) // any other body has no fields
		return textsOf(path.find(document))
	}
}

// pathTemplate is a path with variables, as in /orders/{id}.
type pathTemplate string

var pathVariable = regexp.MustCompile(`\{[^{}]+\}`)

// pattern returns a regular expression with a group for each variable.
func (t pathTemplate) pattern() string {
	literals := pathVariable.Split(string(t), -1)
	for i, literal := range literals {
		literals[i] = regexp.QuoteMeta(strings.ToValidUTF8(literal, ""))
	}
	return strings.Join(literals, "([^/]+)")
}

func (t pathTemplate) parameter(name string) part {
	index := slices.Index(pathVariable.FindAllString(string(t), -1), "{"+name+"}")
	whole := regexp.MustCompile("^" + t.pattern() + "$")
	return func(r *Request) []string {
		if groups := whole.FindStringSubmatch(r.URL.EscapedPath()); groups != nil && index >= 0 {
			return []string{groups[1+index]}
		}
		return nil
	}
}
