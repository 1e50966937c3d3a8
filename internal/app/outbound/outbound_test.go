package outbound

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/wiremock"
)

// transcript is what has happened on the connections of a provider.
type transcript struct {
	// effects has the lines of the calls that took effect, and summaries what a report shows of all calls.
	effects, summaries []string
	untested           []string
	replies            string
	err                error
}

func (tr *transcript) Called(c *Call) func(Result) {
	tr.summaries = append(tr.summaries, c.Summary())
	return func(r Result) {
		tr.untested = append(tr.untested, r.Untested...)
		if r.HasEffect {
			tr.effects = append(tr.effects, c.Line())
		}
	}
}

func (tr *transcript) SentWrongGreeting() { tr.err = errors.New("wrong greeting") }

func (tr *transcript) Failed(err error) { tr.err = err }

var none wiremock.Stubs

func readStubs(t *testing.T, text string) wiremock.Stubs {
	t.Helper()
	path := filepath.Join(t.TempDir(), "stubs")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	stubs, err := wiremock.Read(path)
	if err != nil {
		t.Fatal(err)
	}
	return stubs
}

// converse sends a text to an address in pieces of a size.
func converse(t *testing.T, stubs wiremock.Stubs, address, text string, size int) (tr transcript) {
	synctest.Test(t, func(*testing.T) {
		noMock := func(string) (net.Conn, error) { return nil, errors.New("refused") }
		c := NewProvider(stubs, noMock).Dial(address, &tr)
		done := make(chan struct{})
		go func() {
			defer close(done)
			replies, _ := io.ReadAll(c)
			tr.replies = string(replies)
		}()
		for piece := range slices.Chunk([]byte(text), size) {
			c.Request(piece)
			_, _ = c.Write(piece)
		}
		time.Sleep(2 * time.Hour)
		_ = c.Close()
		<-done
	})
	return tr
}

func post(path, body string, headers ...string) string {
	headers = append(headers, "Host: pay.test", fmt.Sprint("Content-Length: ", len(body)))
	return fmt.Sprintf("POST %s HTTP/1.1\r\n%s\r\n\r\n%s", path, strings.Join(headers, "\r\n"), body)
}

const (
	testStubs = `
mappings:
  - request: {urlPathPattern: /a?}
  - request: {method: POST, urlPath: /charges}
    response: {jsonBody: {id: "ch_{{call}}"}}
  - request: {method: POST, host: pay.test, urlPath: /charges, bodyPatterns: [{contains: stolen}]}
    response: {status: 402}
  - request: {urlPathPattern: /token/.*}
    response: {body: granted, headers: {Set-Cookie: [a, b], Age: 7}}
    insertionIndex: 3
    metadata: {read: true}
`
	testMail = "EHLO shop\r\nAUTH LOGIN\r\nc2hvcA==\r\naHVudGVyMg==\r\nMAIL FROM:<shop@shop.test>\r\n" +
		"RCPT TO:<ann@mail.test>\r\nDATA\r\nSubject: =?utf-8?q?Re=C3=A7u_7?=\r\n\r\n..Thanks\r\n.\r\nQUIT\r\n"
	web, mailServer = "pay.test:443", "smtp.test:587"
)

func TestEveryCallSucceedsWithoutStubs(t *testing.T) {
	tr := converse(t, none, web, post("/hooks?to=7", "paid"), 1)
	if strings.Join(tr.effects, "; ") != "POST pay.test/hooks to=7 paid" || !strings.HasSuffix(tr.replies, "\r\n{}") {
		t.Errorf("got %+v", tr)
	}
}

func TestCalls(t *testing.T) {
	stubs := readStubs(t, testStubs)
	const charged = "POST pay.test/charges 7"
	const chunked = "POST /a HTTP/1.1\r\nHost: pay.test\r\nTransfer-Encoding: chunked\r\n\r\n"
	for name, c := range map[string]struct{ address, sent, effects, replies string }{
		"no stub":      {web, post("/hooks?to=7", "paid"), "", "404 Not Found"},
		"chunks":       {web, chunked + "2\r\nab\r\n1\r\nc\r\n0\r\n\r\n", "POST pay.test/a abc", "200 OK"},
		"a GET":        {web, "GET / HTTP/1.1\r\nHost: pay.test\r\n\r\n", "", "200 OK"},
		"a read":       {web, post("/token/7", ""), "", "Age: 7\r\nSet-Cookie: a\r\nSet-Cookie: b\r\n\r\ngranted"},
		"an error":     {web, post("/charges", "stolen"), "", "402"},
		"a mail":       {mailServer, testMail, "MAIL ann@mail.test Subject: Reçu 7", "250 Queued"},
		"another port": {"pay.test:9000", post("/a", ""), "POST pay.test/a", "200 OK"},
		"no recipient": {mailServer, "HELO a\r\nMAIL FROM:<>\r\nDATA\r\nSubject: 7\r\n.\r\n", "", "554"},
		"a legacy subject, and no empty line": {
			mailServer, "HELO a\r\nRCPT TO:<b>\r\nDATA\r\nSubject: =?Windows-1252?Q?7_=80?=\r\nThanks\r\n.\r\n",
			"MAIL b Subject: 7 €", "250 Queued",
		},
		"a Japanese subject": {
			mailServer, "HELO a\r\nRCPT TO:<b>\r\nDATA\r\nSubject: =?ISO-2022-JP?B?GyRCQ21KOBsoQg==?=\r\n\r\n.\r\n",
			"MAIL b Subject: \u6ce8\u6587", "250 Queued",
		},
		"a repetition": {
			web, post("/charges", "7") + post("/charges", "7"), charged + "; " + charged, "ch_2",
		},
	} {
		for _, size := range []int{1, len(c.sent)} {
			tr := converse(t, stubs, c.address, c.sent, size)
			effects := strings.Join(tr.effects, "; ")
			if effects != c.effects || !strings.Contains(tr.replies, c.replies) || tr.err != nil {
				t.Errorf("%s, in pieces of %d: %+v; want %q and %q", name, size, tr, c.effects, c.replies)
			}
		}
	}
}

func TestWhatCannotBeAnswered(t *testing.T) {
	for sent, want := range map[string]error{
		"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n":                        errHTTP2,
		"CONNECT pay.test:443 HTTP/1.1\r\n\r\n":                   errTunnel,
		"GET / HTTP/1.1\r\nHost: a\r\nUpgrade: websocket\r\n\r\n": errUpgrade,
		"AMQP\x00\x00\x09\x01":                                    ErrOtherProtocol,
		post("/", strings.Repeat("x", MaxCallSize)):               errTooLarge,
	} {
		if tr := converse(t, none, web, sent, 1<<20); !errors.Is(tr.err, want) || len(tr.effects) > 0 {
			t.Errorf("%.30q: %v with %d effects, want %v", sent, tr.err, len(tr.effects), want)
		}
	}
}

func TestLargeBodyIsCopiedOnce(t *testing.T) {
	const size = 8 << 20
	sent := keyed("/", strings.Repeat("x", size))
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	tr := converse(t, none, web, sent, 1<<16) // it makes one more copy
	runtime.ReadMemStats(&after)
	if copies := (after.TotalAlloc - before.TotalAlloc) / size; copies > 2 || len(tr.effects) != 1 {
		t.Errorf("got %d copies and %d effects", copies, len(tr.effects))
	}
}

func TestSummariesHaveNoSecrets(t *testing.T) {
	sent := post("/hooks/Xy3hunter2Xy3hunter2Xy3hunter2?key=hunter2", "hunter2", "Authorization: hunter2")
	got := converse(t, none, web, sent, len(sent)).summaries
	if !slices.Equal(got, []string{"POST pay.test/hooks/***"}) {
		t.Errorf("got %q", got)
	}
}

func TestGeneratedPartsOfPathsAreHidden(t *testing.T) {
	for word, isHidden := range map[string]bool{
		"k3v9x2m7q5w8r1t6y4p0": true, "K3V9X2M7Q5W8R1T6Y4P0Z7C2": true, "qwhzkvbnxmrtplsdfgjcyuae": true,
		"3f2b8c1e-77aa-4c0d-9b1e-5a6c7d8e9f01": true, "hook_k3v9x2m7-q5w8r1t6y4p0": true,
		"v2_payment_method_configurations": false, "invoice-2026-01-000017": false, "createPaymentSession": false,
	} {
		got := converse(t, none, web, post("/"+word, ""), 100).summaries[0]
		if strings.Contains(got, word) == isHidden {
			t.Errorf("%s is shown as %s", word, got)
		}
	}
}

func TestExampleStubMatchesItsCall(t *testing.T) {
	for _, path := range []string{"/v1/charges", "/hooks/Xy3hunter2Xy3hunter2Xy3hunter2"} {
		summary := converse(t, none, web, post(path, ""), 100).summaries[0]
		stubs := readStubs(t, ExampleStub(summary))
		if got := converse(t, stubs, web, post(path, ""), 100).replies; !strings.Contains(got, `"id"`) {
			t.Errorf("%s: %q", path, got)
		}
	}
}

// FuzzConn checks that the effects do not depend on how a client's bytes are divided.
func FuzzConn(f *testing.F) {
	f.Add(post("/charges", "7", "Expect: 100-continue"), false, uint8(0))
	f.Add(testMail, true, uint8(6))
	f.Fuzz(func(t *testing.T, sent string, isMail bool, size uint8) {
		address := web
		if isMail {
			address = mailServer
		}
		whole, pieces := converse(t, none, address, sent, len(sent)+1), converse(t, none, address, sent, int(size)+1)
		if !slices.Equal(whole.effects, pieces.effects) {
			t.Errorf("whole: %q; in pieces: %q", whole.effects, pieces.effects)
		}
	})
}
