package wiremock

import (
	"cmp"
	"net/url"
	"regexp"
	"strings"
)

// part returns the values of a part of a request, as WireMock reads them. A part that is absent has none.
type part func(*Request) []string

// first returns the first value, or "".
func (p part) first(r *Request) string {
	if values := p(r); len(values) > 0 {
		return values[0]
	}
	return ""
}

func method(r *Request) []string      { return []string{r.Method} }
func urlPath(r *Request) []string     { return []string{r.URL.EscapedPath()} }
func decodedPath(r *Request) []string { return []string{r.URL.Path} }
func host(r *Request) []string        { return []string{(&url.URL{Host: r.Host}).Hostname()} }
func hostAndPort(r *Request) []string { return []string{host(r)[0] + ":" + port(r)[0]} }

func uri(r *Request) []string {
	if r.URL.RawQuery == "" {
		return []string{strings.TrimSuffix(r.URL.RequestURI(), "?")}
	}
	return []string{r.URL.RequestURI()}
}

func body(r *Request) []string {
	if r.Header.Get("Content-Encoding") == "gzip" {
		refuse("reading a compressed body")
	}
	if r.Text == "" {
		return nil
	}
	return []string{r.Text}
}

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
	switch strings.ToLower(name) {
	case "host": // package http removes it from the headers, and the next one too
		return func(r *Request) []string { return []string{r.Host} }
	case "transfer-encoding":
		return func(r *Request) []string { return r.TransferEncoding }
	case "content-type":
		return contentTypes
	}
	return func(r *Request) []string { return r.Header.Values(name) }
}

// commonType matches the values that WireMock's HTTP server replaces with its own spelling.
var commonType = regexp.MustCompile(`(?i)^(text/(?:plain|html|xml|json)|application/(?:json|x-www-form-urlencoded))` +
	`(?:(; ?charset=)(utf-8|iso-8859-1))?$`)

func contentTypes(r *Request) (values []string) {
	for _, value := range r.Header.Values("Content-Type") {
		if groups := commonType.FindStringSubmatch(value); groups != nil {
			value = strings.ToLower(groups[1]+groups[2]) + strings.ToUpper(groups[3])
		}
		values = append(values, value)
	}
	return values
}

// timeWithOffset matches a value whose plus sign WireMock does not take for a space.
var timeWithOffset = regexp.MustCompile(`^\d{4}-\d\d-\d\dT\d\d:\d\d(:\d\d(\.\d{0,9})?)?\+\d\d(:\d\d){0,2}$`)

func queryParameter(name string) part {
	return func(r *Request) []string { return parameters(r.URL.RawQuery, name, timeWithOffset.MatchString) }
}

func formParameter(name string) part {
	return func(r *Request) []string {
		if !strings.Contains(part(contentTypes).first(r), "application/x-www-form-urlencoded") {
			return nil
		}
		return parameters(part(body).first(r), name, func(string) bool { return false })
	}
}

// parameters returns the values of a name in a query or a form. Unlike [url.ParseQuery], it accepts semicolons.
func parameters(text, name string, isVerbatim func(string) bool) (values []string) {
	decode := func(encoded string) string {
		decoded, err := url.QueryUnescape(encoded)
		if err != nil {
			refuse("reading parameters with a malformed escape")
		}
		return decoded
	}
	for pair := range strings.SplitSeq(text, "&") {
		key, value, _ := strings.Cut(pair, "=")
		if !isVerbatim(value) {
			value = decode(value)
		}
		if decode(key) == name {
			values = append(values, value)
		}
	}
	return values
}

func cookie(name string) part {
	return func(r *Request) (values []string) {
		for _, c := range r.CookiesNamed(name) {
			values = append(values, c.Value)
		}
		return values
	}
}
