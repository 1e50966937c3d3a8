package wiremock

import (
	"cmp"
	"errors"
	"maps"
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
	switch name := strings.ToUpper(strings.TrimSpace(p.Method)); name {
	case "ANY":
	case "GET_OR_HEAD":
		requireText(method, "matches", "GET|HEAD")
	default:
		requireText(method, "equalTo", name)
	}
	requireText(scheme, "equalTo", p.Scheme)
	switch { // WireMock ignores all but the first of these
	case p.URL != "":
		requireText(uri, "equalTo", p.URL)
	case p.URLPattern != "":
		requireText(uri, "matches", p.URLPattern)
	case p.URLPath != "":
		requireText(urlPath, "equalTo", p.URLPath)
	case p.URLPathPattern != "":
		requireText(urlPath, "matches", p.URLPathPattern)
	case p.URLPathTemplate != "":
		s.path = p.URLPathTemplate
		requireText(urlPath, "matches", s.path.pattern())
		requireEach(s.path.parameter, p.PathParameters)
	}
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
	requireEach(queryParameter, p.QueryParameters)
	requireEach(header, p.Headers)
	requireEach(cookie, p.Cookies)
	for _, name := range slices.Sorted(maps.Keys(p.Cookies)) {
		if fields, _ := p.Cookies[name].content.(map[string]any); fields["absent"] == nil {
			requireText(cookie(name), "matches", ".*") // no other pattern accepts a missing cookie
		}
	}
	requireEach(formParameter, p.FormParameters)
	for _, pattern := range p.BodyPatterns {
		require(body, pattern.content)
	}
	s.noteUnsupported(map[string]any{
		"multipartPatterns": p.Multipart, "customMatcher": p.CustomMatcher, "clientIp": p.ClientIP,
	})
	return err
}

// pathTemplate is a path with variables and wildcards, as in /orders/{id}/**.
type pathTemplate string

var pathVariable = regexp.MustCompile(`\{[^}]+\}|\*\*`)

const wildcard = "**"

// pattern returns a regular expression with a group for each variable and wildcard.
func (t pathTemplate) pattern() (pattern string) {
	variables := pathVariable.FindAllString(string(t), -1)
	for i, literal := range pathVariable.Split(string(t), -1) {
		pattern += regexp.QuoteMeta(strings.ToValidUTF8(literal, ""))
		if i < len(variables) && variables[i] == wildcard {
			pattern += "(.*?)"
		} else if i < len(variables) {
			pattern += "([^/]+)"
		}
	}
	return pattern
}

// names returns the name of each group. That of a wildcard is its number.
func (t pathTemplate) names() (names []string) {
	withoutFormat, wildcards := strings.NewReplacer("{", "", "}", "", ".", "", ";", "", "*", ""), 0
	for _, variable := range pathVariable.FindAllString(string(t), -1) {
		if variable == wildcard {
			variable = strconv.Itoa(wildcards)
			wildcards++
		}
		names = append(names, withoutFormat.Replace(variable))
	}
	return names
}

func (t pathTemplate) parameter(name string) part {
	index := slices.Index(t.names(), name)
	whole := regexp.MustCompile("^" + t.pattern() + "$")
	return func(r *Request) []string {
		if groups := whole.FindStringSubmatch(r.URL.EscapedPath()); groups != nil && index >= 0 {
			return []string{groups[1+index]}
		}
		return nil
	}
}
