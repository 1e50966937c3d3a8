package outbound

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

const providerStubs = `
mappings:
  - {priority: 9}
  - {request: {bodyPatterns: [stolen]}, response: {status: 402}}
  - {request: {bodyPatterns: [invalid]}, response: {status: 400}}
  - {request: {url: /slow}, response: {fixedDelayMilliseconds: 2000}}
  - {request: {urlPattern: /orders/.*}, metadata: {idempotencyKey: {jsonPath: $.order}}}
  - {request: {url: /deaf}, metadata: {idempotencyKey: false}}
  - {request: {url: /orders/7}, response: {status: 404}}
  - {request: {url: /reset}, response: {fault: EMPTY_RESPONSE}}
  - {request: {url: /flaky}, scenarioName: s, requiredScenarioState: up}
  - request: {url: /flaky}
    response: {status: 500}
    scenarioName: s
    requiredScenarioState: Started
    newScenarioState: up
  - {request: {url: /tags}, response: {body: "{{request.url}}"}}
`

// client makes each call on a connection of its own.
type client struct {
	transcript
	provider *Provider
	worker   int
	// fault strikes the next call.
	fault Fault
}

// start sends a request. The returned function waits for the status, as a trace shows it.
func (c *client) start(request string) (await func() string) {
	conn := c.provider.Dial(web, c)
	conn.Worker = c.worker
	conn.Request([]byte(request))
	conn.Inject(c.fault)
	c.fault = 0
	_, _ = conn.Write([]byte(request))
	return func() string {
		defer conn.Close()
		b := make([]byte, 4096)
		n, err := conn.Read(b)
		if err != nil {
			return err.Error()
		}
		return conn.Replies(b[:n])[0].Text
	}
}

func withClient(t *testing.T, test func(*testing.T, *client)) {
	stubs := readStubs(t, providerStubs)
	synctest.Test(t, func(t *testing.T) { test(t, &client{provider: NewProvider(stubs, nil)}) })
}

func keyed(path, body string) string { return post(path, body, "Idempotency-Key: k") }

func TestOnlyAStoredAnswerIsMarkedAsReplayed(t *testing.T) {
	withClient(t, func(t *testing.T, c *client) {
		for i, request := range []string{keyed("/a", "7"), keyed("/a", "7"), post("/a", "7")} {
			conn := c.provider.Dial(web, c)
			conn.Request([]byte(request))
			_, _ = conn.Write([]byte(request))
			reply := make([]byte, 4096)
			n, err := conn.Read(reply)
			conn.Close()
			isMarked := strings.Contains(string(reply[:n]), "\r\nIdempotent-Replayed: true\r\n")
			if isMarked != (i == 1) {
				t.Errorf("call %d got %q, %v", i+1, reply[:n], err)
			}
		}
	})
}

func TestSecondCall(t *testing.T) {
	const stored, reused, order = "200 (stored)", "400 (key reused)", `{"order": 7}`
	upload := func(boundary string) string {
		return post("/a", "--"+boundary, "Idempotency-Key: k", "Content-Type: multipart/form-data; boundary="+boundary)
	}
	long := func(n int) string { return post("/a", "", "Idempotency-Key: "+strings.Repeat("k", n)) }
	undeclared := post("/a", `{"idempotency_key": 7}`)
	for name, c := range map[string]struct {
		first, second, status string
		effects               int
		untested              string
	}{
		"tags that stay":    {post("/tags", ""), post("/tags", ""), "200", 2, "response-template"},
		"the same key":      {keyed("/a", "7"), keyed("/a", "7"), stored, 1, "honors"},
		"another body":      {keyed("/a", "7"), keyed("/a", "8"), reused, 1, "honors"},
		"another path":      {keyed("/a", "7"), keyed("/b", "7"), reused, 1, "honors"},
		"a reordered form":  {keyed("/a?p&q", "x=1&y=+"), keyed("/a?q&p", "y=%20&x=1"), stored, 1, "honors"},
		"a reordered list":  {keyed("/a", "x=1&x=2"), keyed("/a", "x=2&x=1"), reused, 1, "honors"},
		"reordered JSON":    {keyed("/a", `{"x":1,"y":2}`), keyed("/a", `{"y": 2, "x": 1}`), stored, 1, "honors"},
		"another boundary":  {upload("xx"), upload("yy"), stored, 1, "honors"},
		"after a decline":   {keyed("/a", "stolen"), keyed("/a", "7"), reused, 0, "honors"},
		"after a mistake":   {keyed("/a", "invalid"), keyed("/a", "7"), "200", 1, ""},
		"a scenario":        {keyed("/flaky", ""), keyed("/flaky", ""), "200", 1, ""},
		"a long key":        {long(255), long(256), "400 (key too long)", 1, "255"},
		"a declared key":    {post("/orders/pay", order), post("/orders/pay", order), stored, 1, "honors"},
		"another endpoint":  {post("/orders/pay", order), post("/orders/refund", order), "200", 2, ""},
		"an undeclared key": {undeclared, undeclared, "200", 2, "metadata.idempotencyKey"},
		"an ignored key":    {keyed("/deaf", ""), keyed("/deaf", ""), "200", 2, ""},
		"two stubs":         {post("/a", ""), post("/orders/7", ""), "404", 1, ""},
	} {
		withClient(t, func(t *testing.T, caller *client) {
			caller.start(c.first)()
			status := caller.start(c.second)()
			untested := strings.Join(caller.untested, "; ")
			hasRemark := strings.Contains(untested, c.untested) && (untested == "") == (c.untested == "")
			if status != c.status || len(caller.effects) != c.effects || !hasRemark {
				t.Errorf("%s: got %s with %+v", name, status, caller.transcript)
			}
		})
	}
}

func TestKeyIsInUseUntilItsReply(t *testing.T) {
	for path, wait := range map[string]time.Duration{"/a": 0, "/slow": 1900 * time.Millisecond} {
		withClient(t, func(t *testing.T, c *client) {
			first := c.start(keyed(path, ""))
			time.Sleep(wait)
			got := fmt.Sprint(c.start(keyed(path, ""))(), ", ", first(), ", ", c.start(keyed(path, ""))())
			if got != "409 (key in use), 200, 200 (stored)" || len(c.effects) != 1 {
				t.Errorf("%s: got %s with the effects %q", path, got, c.effects)
			}
		})
	}
}

func TestUnsupportedStubDoesNotAnswer(t *testing.T) {
	withClient(t, func(t *testing.T, c *client) {
		status := c.start(post("/reset", ""))()
		if status != "EOF" || !strings.Contains(fmt.Sprint(c.err), "mapping 8 of stubs: fault") || len(c.effects) > 0 {
			t.Errorf("got %s with %+v", status, c.transcript)
		}
	})
}

func TestRepetitionAfterFault(t *testing.T) {
	as := func(method, path string) string { return method + strings.TrimPrefix(post(path, ""), "POST") }
	for name, c := range map[string]struct {
		fault Fault
		call  string
		// lookup is what the worker asker sends between the two calls of worker 0.
		lookup string
		asker  int
		want   string
	}{
		"before":                {BeforeEffect, post("/a", ""), "", 0, "503, 200: 1"},
		"before, with a key":    {BeforeEffect, keyed("/a", ""), "", 0, "503, 200: 1"},
		"after":                 {AfterEffect, post("/a", ""), "", 0, "504, 200: 2"},
		"after, with a key":     {AfterEffect, keyed("/a", ""), "", 0, "504, 200 (stored): 1"},
		"after a PUT":           {AfterEffect, as("PUT", "/a"), "", 0, "504, 200: 1"},
		"before, with a lookup": {BeforeEffect, post("/a", ""), as("GET", "/a"), 0, "503, 200: 1"},
		"after, with a lookup":  {AfterEffect, post("/a", ""), as("GET", "/a"), 0, "504, 200: 1"},
		"another's lookup":      {AfterEffect, post("/a", ""), as("GET", "/a"), 1, "504, 200: 2"},
		"a scenario's answer":   {AfterEffect, post("/a", ""), as("GET", "/flaky"), 0, "504, 200: 2"},
	} {
		withClient(t, func(t *testing.T, caller *client) {
			caller.fault = c.fault
			first := caller.start(c.call)()
			if c.lookup != "" {
				(&client{provider: caller.provider, worker: c.asker}).start(c.lookup)()
			}
			second := caller.start(c.call)()
			if got := fmt.Sprintf("%s, %s: %d", first, second, len(caller.effects)); got != c.want {
				t.Errorf("%s: got the statuses and effects %q, want %q", name, got, c.want)
			}
		})
	}
}
