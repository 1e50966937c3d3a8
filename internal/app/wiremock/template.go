package wiremock

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// callNumber stands for the number of the call in any body, also without a transformer.
const callNumber = "{{call}}"

// expression returns the text that replaces a tag such as {{request.query.id}}.
type expression func(*Request, *rand.Rand) string

var (
	templateTag = regexp.MustCompile(`(?s)\{\{\{.*?\}\}\}|\{\{.*?\}\}`)
	// templateWord has a group for the name of an option, and one for each of the three forms of a value.
	templateWord = regexp.MustCompile(`(?:(\w+)=)?(?:'([^']*)'|"([^"]*)"|(\S+))`)
	// requestField has a group for a part of the request, and one for a name or an index in that part.
	requestField = regexp.MustCompile(`^request\.(?:requestLine\.)?(\w+)(?:\.\[?([\w-]+)\]?(?:\.first|\.\[?0\]?)?)?$`)
)

// Respond returns the response to a request, which is the nth call of a run. Random values depend only on n.
func (s *Stub) Respond(request *Request, n int) Response {
	r := s.Response
	r.Body = strings.ReplaceAll(r.Body, callNumber, strconv.Itoa(n))
	if len(s.expressions) == 0 {
		return r
	}
	random := rand.New(rand.NewPCG(uint64(n), 0))
	return r.replaceTags(func(tag string) string {
		if evaluate := s.expressions[tag]; evaluate != nil {
			return evaluate(request, random)
		}
		return tag
	})
}

// replaceTags returns a copy in which the tags of the body and the headers are replaced, always in the same order.
func (r Response) replaceTags(replace func(tag string) string) Response {
	r.Body, r.Header = templateTag.ReplaceAllStringFunc(r.Body, replace), r.Header.Clone()
	for _, name := range slices.Sorted(maps.Keys(r.Header)) {
		for i, text := range r.Header[name] {
			r.Header[name][i] = templateTag.ReplaceAllStringFunc(text, replace)
		}
	}
	return r
}

func (s *Stub) compileTemplate() (err error) {
	s.expressions = map[string]expression{}
	s.replaceTags(func(tag string) string {
		if tag != callNumber && err == nil {
			s.expressions[tag], err = s.compileExpression(strings.Trim(tag, "{}"))
		}
		return tag
	})
	return err
}

func (s *Stub) compileExpression(text string) (expression, error) {
	var words []string
	options := map[string]string{}
	for _, groups := range templateWord.FindAllStringSubmatch(text, -1) {
		if name, word := groups[1], cmp.Or(groups[2:]...); name != "" {
			options[name] = word
		} else {
			words = append(words, word)
		}
	}
	if len(words) == 0 {
		return nil, unsupported("an empty tag in a template")
	}
	// isCall reports whether the tag calls a helper with a number of arguments, and with no other options.
	isCall := func(helper string, arguments int, known ...string) bool {
		isUnknown := func(name string) bool { return !slices.Contains(known, name) }
		hasUnknown := slices.ContainsFunc(slices.Collect(maps.Keys(options)), isUnknown)
		return words[0] == helper && len(words) == 1+arguments && !hasUnknown
	}
	var compiled expression
	switch {
	case isCall("jsonPath", 2, "default") && words[1] == "request.body":
		if path, err := compileJSONPath(words[2]); err == nil && isDefinite(words[2]) {
			compiled = quoteField(path, options["default"])
		}
	case isCall("randomValue", 0, "type", "length", "uppercase"):
		compiled = randomValue(options)
	case isCall("now", 0, "format"):
		compiled = now(options["format"])
	case isCall(words[0], 0):
		compiled = quote(s.partNamed(words[0]))
	}
	if compiled == nil {
		return nil, unsupported(fmt.Sprintf("this use of %.40s in a template", words[0]))
	}
	return compiled, nil
}

// isDefinite reports whether a JSONPath leads to one value at most.
func isDefinite(path string) bool {
	return !strings.ContainsAny(path, "*?") && !strings.Contains(path, "..")
}

// quote returns the expression for a part of the request, or nil if the part is nil.
func quote(p part) expression {
	if p == nil {
		return nil
	}
	return func(r *Request, _ *rand.Rand) string { return p.first(r) }
}

// quoteField returns the expression for a field of the body. An empty body does not get the fallback.
func quoteField(path jsonPath, fallback string) expression {
	return func(r *Request, _ *rand.Rand) string {
		if body(r) == nil {
			return ""
		}
		if found := path.find(documentOf(r.Text)); len(found) > 0 && found[0] != nil {
			return javaText(found[0])
		}
		return fallback
	}
}

// partNamed returns the part with a name such as request.path.[1], or nil.
func (s *Stub) partNamed(text string) part {
	groups := requestField.FindStringSubmatch(text)
	if groups == nil {
		return nil
	}
	field, name := groups[1], groups[2]
	isInLine := !slices.Contains([]string{"body", "headers", "cookies"}, field)
	if strings.HasPrefix(text, "request.requestLine.") && !isInLine {
		return nil
	}
	path := part(decodedPath)
	if len(s.path.names()) > 0 { // then WireMock does not decode it
		path = urlPath
	}
	whole := map[string]part{
		"url": uri, "path": path, "method": method, "scheme": scheme, "host": host, "port": port, "body": body,
	}
	named := map[string]func(string) part{
		"query": queryParameter, "headers": header, "cookies": cookie, "path": s.path.parameter,
	}
	index, err := strconv.Atoi(name)
	isSegment := err == nil && index >= 0 && (field == "path" || field == "pathSegments")
	switch {
	case name == "":
		return whole[field]
	case isSegment:
		return func(r *Request) []string {
			segments := strings.FieldsFunc(path.first(r), func(c rune) bool { return c == '/' })
			return segments[min(index, len(segments)):]
		}
	case named[field] != nil:
		return named[field](name)
	}
	return nil
}

// randomValue returns nil for options that are not supported.
func randomValue(options map[string]string) expression {
	const digits, letters, maxLength = "0123456789", "abcdefghijklmnopqrstuvwxyz", 4096
	alphabet := map[string]string{
		"": digits + letters, "ALPHANUMERIC": digits + letters, "ALPHABETIC": letters, "NUMERIC": digits,
		"HEXADECIMAL": digits + "abcdef", "UUID": digits + "abcdef",
	}[options["type"]]
	length, err := strconv.Atoi(cmp.Or(options["length"], "36"))
	if alphabet == "" || err != nil || length < 0 || length > maxLength {
		return nil
	}
	if options["uppercase"] == "true" {
		alphabet = strings.ToUpper(alphabet)
	}
	layout := strings.Repeat("x", length)
	if options["type"] == "UUID" {
		layout = "xxxxxxxx-xxxx-4xxx-8xxx-xxxxxxxxxxxx"
	}
	return func(_ *Request, random *rand.Rand) string {
		text := []byte(layout)
		for i := range text {
			if text[i] == 'x' {
				text[i] = alphabet[random.IntN(len(alphabet))]
			}
		}
		return string(text)
	}
}

var (
	// javaLayout matches the date formats that goLayout can translate.
	javaLayout = regexp.MustCompile(`^(?:yyyy|MM|dd|HH|mm|ss|\.SSS|XXX|Z|'[TZ]'|[-:/ .])*$`)
	goLayout   = strings.NewReplacer("yyyy", "2006", "MM", "01", "dd", "02", "HH", "15", "mm", "04", "ss", "05",
		".SSS", ".000", "XXX", "Z07:00", "'T'", "T", "'Z'", "Z", "Z", "-0700")
)

// now returns nil for a format that is not supported.
func now(format string) expression {
	switch {
	case format == "epoch":
		return func(*Request, *rand.Rand) string { return fmt.Sprint(time.Now().UnixMilli()) }
	case format == "unix":
		return func(*Request, *rand.Rand) string { return fmt.Sprint(time.Now().Unix()) }
	case !javaLayout.MatchString(format):
		return nil
	}
	layout := cmp.Or(goLayout.Replace(format), time.RFC3339)
	return func(*Request, *rand.Rand) string { return time.Now().UTC().Format(layout) }
}
