package wiremock

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"
	"testing/synctest"
	"time"
)

// newRequest takes a URL, a body and headers, with | between them.
func newRequest(text string) *Request {
	parts := strings.Split(text+"|", "|")
	target, _ := url.Parse(strings.TrimSpace(parts[0]))
	r := &http.Request{Method: http.MethodPost, Host: "pay.test", URL: target, Header: http.Header{}}
	for _, line := range parts[2:] {
		if name, value, ok := strings.Cut(strings.TrimSpace(line), ": "); ok {
			r.Header.Add(name, value)
		}
	}
	return &Request{Request: r, Text: strings.TrimSpace(parts[1])}
}

func parseOne(t *testing.T, text string) *Stub {
	t.Helper()
	stubs, err := parse([]byte(text), "stubs", t.TempDir())
	if err != nil {
		t.Fatalf("%.200s: %v", text, err)
	}
	return stubs[0]
}

func TestMatches(t *testing.T) {
	data, err := os.ReadFile("testdata/matches.txt")
	if err != nil || len(data) == 0 {
		t.Fatal("no cases: ", err)
	}
	for _, format := range []string{`{"request": %s}`, "request: %s"} {
		var s *Stub
		for i, line := range strings.Split(strings.TrimSpace(string(data)), "\n") {
			switch line[0] {
			case '{':
				s = parseOne(t, fmt.Sprintf(format, line))
			case '+', '-':
				m := s.match(newRequest(line[1:]), nil)
				if (m != nil) != (line[0] == '+') || cmp.Or(m, s).Unsupported != nil {
					t.Errorf("line %d, as %s: got %+v", i+1, format, m)
				}
			}
		}
	}
}

func TestHostWithPort(t *testing.T) {
	for port, want := range map[int]bool{80: true, 8443: false} {
		s := parseOne(t, fmt.Sprintf(`request: {method: " post ", host: "pay.test:%d"}`, port))
		if got := s.match(newRequest("/"), nil) != nil; got != want {
			t.Errorf("port %d: matches = %v", port, got)
		}
	}
}

func TestBodies(t *testing.T) {
	large := strings.Repeat("x", 100_000)
	for text, want := range map[string]string{
		`{"response": {"status": "201", "jsonBody": [1E-8, 100.0]}}`:    `[1E-8,100.0]`,
		`response: {jsonBody: {b: [100.0, 0x10, null], a: {}, 7: "1"}}`: `{"7":"1","a":{},"b":[100.0,16,null]}`,
		`{"response": {"body": 7}}`:                                     "7",
		`{response: {body: "http://a"}}`:                                "http://a",
		"// a\n" + `{"response": /* b */ {"body": "http://a"}}`:         "http://a",
		`{"response": {"base64Body": "AP8="}}`:                          "\x00\xff",
		`{"response": {"body": "{{call}} {{request.url}}"}}`:            "3 {{request.url}}",
		`{"response": {"body": "` + large + `"}}`:                       large,
	} {
		if got := parseOne(t, text).Respond(newRequest("/"), 3).Body; got != want {
			t.Errorf("%.80s: got %.80q", text, got)
		}
	}
}

func TestDelays(t *testing.T) {
	for _, fields := range []string{
		"fixedDelayMilliseconds: 10, delayDistribution: {type: uniform, lower: 10, upper: 30}",
		"delayDistribution: {type: lognormal, median: 30, sigma: 0.4}",
		"chunkedDribbleDelay: {numberOfChunks: 5, totalDuration: 30}",
	} {
		if got := parseOne(t, "response: {"+fields+"}").Delay; got != 30*time.Millisecond {
			t.Errorf("%s: got %v", fields, got)
		}
	}
}

func withTemplate(text string) string {
	const format = `{"request": {"urlPathTemplate": "/a/{id}"},
		"response": {"body": %[1]q, "headers": {"Location": %[1]q}, "transformers": ["response-template"]}}`
	return fmt.Sprintf(format, text)
}

func TestTemplates(t *testing.T) {
	request := newRequest(`/a/7?q=x | {"amount": 1.50, "note": "{{now}}"} | X-Id: h`)
	synctest.Test(t, func(t *testing.T) {
		for text, want := range map[string]string{
			"{{request.path.[1]}} {{request.pathSegments.0}} {{request.path.id}}": "7 a 7",
			"{{request.query.q}} {{{request.headers.X-Id}}} {{ request.url }}":    `x h /a/7\?q=x`,
			`{"a":{{jsonPath request.body '$.amount'}}}`:                          `{"a":1.5}`,
			"{{jsonPath request.body '$.note'}}":                                  "{{now}}",
			"{{jsonPath request.body '$.no' default='0'}}{{request.path.[9]}}":    "0",
			"{{now}} {{now format='unix'}}":                                       "2000-01-01T00:00:00Z 946684800",
			`{{now format="dd/MM/yyyy'T'HH:mm"}}`:                                 "01/01/2000T00:00",
			"{{randomValue length=5 type='ALPHABETIC' uppercase=true}}":           "[A-Z]{5}",
			"{{randomValue type='UUID'}}":                                         "[-0-9a-f]{36}",
		} {
			r, pattern := parseOne(t, withTemplate(text)).Respond(request, 1), regexp.MustCompile("^"+want+"$")
			if !pattern.MatchString(r.Body) || !pattern.MatchString(r.Header.Get("Location")) {
				t.Errorf("%s: got %v", text, r)
			}
		}
	})
	s := parseOne(t, withTemplate("{{randomValue}}"))
	first, second, again := s.Respond(request, 1).Body, s.Respond(request, 2).Body, s.Respond(request, 1).Body
	if first == second || first != again {
		t.Errorf("the calls 1, 2 and 1 got %s, %s and %s", first, second, again)
	}
}

func TestUnsupportedFeaturesAreNamed(t *testing.T) {
	for text, want := range map[string]string{
		`request: {bodyPatterns: [{not: {matchesXPath: /a}}]}`:     "matchesXPath",
		`request: {bodyPatterns: [{matchesJsonPath: $.a.size()}]}`: "JSONPath",
		`request: {urlPattern: "/(?!b).*"}`:                        "(?!",
		`request: {multipartPatterns: [{}]}`:                       "multipartPatterns",
		`request: {host: {contains: a, matches: b}}`:               "contains and matches",
		`response: {fault: EMPTY_RESPONSE}`:                        "fault",
		`response: {transformers: [sign]}`:                         "sign",
		`response: {bodyFileName: missing.json}`:                   "missing.json",
		`serveEventListeners: [{name: webhook}]`:                   "serveEventListeners",
		withTemplate("{{#if a}}b{{/if}}"):                          "#if",
		withTemplate("{{now timezone='Asia/Tokyo'}}"):              "now",
	} {
		s := parseOne(t, text)
		if !strings.Contains(fmt.Sprint(s.Unsupported), want) || s.match(newRequest("/a/7"), nil) == nil {
			t.Errorf("%s: %v, want a stub that matches and names %q", text, s.Unsupported, want)
		}
	}
}

func TestMistakesAreNamed(t *testing.T) {
	for text, want := range map[string]string{
		`{"request": {"uri": "/a"}}`:                                "uri",
		`{"request": {"url": "https://pay.test/a"}}`:                "begin with a slash",
		`{"request": {"urlPattern": "("}}`:                          "missing closing )",
		`{"request": {"bodyPatterns": [{"equalsTo": "{}"}]}}`:       "equalsTo",
		`{"request": {"bodyPatterns": [{"equalToJson": "{"}]}}`:     "not valid JSON",
		`{"mappings": [null]}`:                                      "mapping 1 is empty",
		`{"response": {"status": "x"}}`:                             "expected a number",
		`{"response": {"status": 99}}`:                              "from 200 to 599",
		`{"response": {"proxyBaseUrl": "localhost"}}`:               "proxyBaseUrl must be like",
		`{"mappings": [{}, {"metadata": {"read": "of course"}}]}`:   "mapping 2: metadata.read",
		`{"metadata": {"idempotencyKey": {"body": "key"}}}`:         "header, query, form and jsonPath",
		`{"response": {"body": "a", "jsonBody": {"status": "ok"}}}`: "both body and jsonBody",
	} {
		if _, err := parse([]byte(text), "", ""); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", text, err, want)
		}
	}
}

func TestKeys(t *testing.T) {
	for declaration, request := range map[string]string{
		"{header: x-token}": "/ | | X-Token: 7", "{query: k}": "/?k=7", "{form: k}": "/ | a=1&k=7",
		"{jsonPath: $.a.k}": `/ | {"a": {"k": 7}}`,
	} {
		key := parseOne(t, "metadata: {idempotencyKey: "+declaration+"}").Key
		if got, none := key(newRequest(request)), key(newRequest("/")); got != "7" || none != "" {
			t.Errorf("%s: got %q and %q", declaration, got, none)
		}
	}
}

func TestRead(t *testing.T) {
	root := t.TempDir()
	err := os.CopyFS(root, fstest.MapFS{
		"mappings/pay/a.json": {Data: []byte(`{"mappings": [{"response": {"body": "first"}},
			{"response": {"bodyFileName": "/pay/b.json"}}, {"priority": 6}]}`)},
		"mappings/z.json":    {Data: []byte(`{"request": {"url": "/z"}, "response": {"bodyFileName": "../outside"}}`)},
		"mappings/README.md": {Data: []byte("no mapping")},
		"__files/pay/b.json": {Data: []byte("last")},
		"outside":            {Data: []byte("outside")},
		"empty/README.md":    {},
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range []string{".", "mappings", "mappings/pay", "mappings/pay/a.json"} {
		stubs, err := Read(filepath.Join(root, path))
		if err != nil {
			t.Fatal(err)
		}
		if chosen := stubs.Find(newRequest("/"), nil); chosen.Body != "last" {
			t.Errorf("%s: got %q", path, chosen.Body)
		}
	}
	stubs, _ := Read(root)
	if s := stubs.Find(newRequest("/z"), nil); s.Unsupported == nil || s.Body != "" {
		t.Errorf("a file outside %s was read: %q", bodiesDir, s.Body)
	}
	if _, err := Read(filepath.Join(root, "empty")); err == nil {
		t.Error("a directory without mappings was accepted")
	}
}

// FuzzParse checks that a stub which loads can be used, and gives the same response each time.
func FuzzParse(f *testing.F) {
	f.Add(withTemplate("{{jsonPath request.body '$.a[0]'}} {{randomValue length=3}}"))
	f.Add(`request: {bodyPatterns: [{matchesJsonPath: "$..a[?(@ > 1)]"}, {equalToJson: {a: [7]}}]}`)
	f.Add(`request: {urlPattern: '[^\s\p{Alnum}]\Q.\E.*', urlPathTemplate: "/**/{id}"}`)
	bodies, request := f.TempDir(), newRequest(`/a/7 | {"a": [7]}`)
	f.Fuzz(func(t *testing.T, text string) {
		stubs, _ := parse([]byte(text), "", bodies)
		synctest.Test(t, func(t *testing.T) {
			for _, s := range stubs {
				if m := s.match(request, nil); m == nil || m.Unsupported != nil {
					continue
				}
				if first, second := s.Respond(request, 1), s.Respond(request, 1); first.Body != second.Body {
					t.Errorf("got %q, and then %q", first.Body, second.Body)
				}
			}
		})
	})
}
