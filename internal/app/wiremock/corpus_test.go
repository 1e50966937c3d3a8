package wiremock

import (
	"bufio"
	"cmp"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/golden"
)

// corpusCase is the content of a file of mappings, and the requests that it gets.
type corpusCase struct {
	line, file string
	requests   []corpusRequest
}

// corpusRequest has a request as the corpus writes it, and as it is sent.
type corpusRequest struct{ line, head, body string }

func readCorpus(t *testing.T) (cases []corpusCase) {
	data, err := os.ReadFile("testdata/corpus.txt")
	if err != nil {
		t.Fatal(err)
	}
	var requests []corpusRequest
	var format string
	for line := range strings.SplitSeq(string(data), "\n") {
		switch {
		case line == "":
			requests = nil
		case strings.HasPrefix(line, "> "):
			requests = append(requests, parseCorpusRequest(line[2:]))
		case strings.HasPrefix(line, "= "):
			format = line[2:]
		case line[0] != '#':
			line = fmt.Sprintf(format, line)
			list := line
			if line[0] != '[' {
				list = "[" + line + "]"
			}
			cases = append(cases, corpusCase{line, `{"mappings": ` + list + "}", requests})
		}
	}
	if len(cases) == 0 {
		t.Fatal("the corpus is empty")
	}
	return cases
}

func parseCorpusRequest(line string) corpusRequest {
	parts := strings.Split(line+"|", "|")
	r := corpusRequest{line: line, head: strings.TrimSpace(parts[0]) + " HTTP/1.1\r\nHost: pay.test\r\n"}
	r.body = strings.NewReplacer(`\n`, "\n", `\v`, "\v").Replace(strings.TrimSpace(parts[1]))
	for _, header := range parts[2:] {
		if header = strings.TrimSpace(header); header != "" {
			r.head += header + "\r\n"
		}
	}
	if !strings.Contains(r.head, "chunked") {
		r.head += fmt.Sprintf("Content-Length: %d\r\n", len(r.body))
	}
	r.head += "\r\n"
	return r
}

// describeAnswer returns "-" if no stub has matched, and "+" for 200 without a body.
func describeAnswer(method string, status int, body string) string {
	if document, isJSON := ParseJSON(body); isJSON && strings.HasPrefix(body, "{") {
		body = textOf(document) // the spaces and the order of the fields may differ
	}
	switch {
	case status == http.StatusNotFound:
		return "-"
	case status >= http.StatusBadRequest:
		return fmt.Sprint(status)
	case status == http.StatusOK && (body == "" || method == http.MethodHead):
		return "+"
	}
	return strings.TrimPrefix(fmt.Sprintf("%d%q", status, body), "200")
}

// TestAnswersAreThoseOfWireMock uses the answers that [TestRealWireMock] has recorded. A call gets the same answer,
// or is refused.
func TestAnswersAreThoseOfWireMock(t *testing.T) {
	recorded, err := os.ReadFile("testdata/answers.txt")
	cases, lines := readCorpus(t), strings.Split(strings.TrimSpace(string(recorded)), "\n")
	if err != nil || len(lines) != len(cases) {
		t.Fatalf("%d stubs have %d lines of answers: %v", len(cases), len(lines), err)
	}
	var refusals strings.Builder
	dir := t.TempDir()
	for i, c := range cases {
		if err := os.WriteFile(filepath.Join(dir, "stubs.json"), []byte(c.file), 0o600); err != nil {
			t.Fatal(err)
		}
		stubs, err := Read(dir)
		if err != nil {
			t.Errorf("%s: %v", c.line, err)
			continue
		}
		var refused int
		var reason error
		for k, want := range strings.Split(lines[i], "\t") {
			got, refusal := answerOf(t, stubs, c.requests[k])
			if refusal != nil {
				refused, reason = refused+1, cmp.Or(reason, refusal)
			} else if got != want {
				t.Errorf("%s, %s: got %s, want %s", c.line, c.requests[k].line, got, want)
			}
		}
		if refused > 0 {
			fmt.Fprintf(&refusals, "%s\n\t%d of %d: %v\n", c.line, refused, len(c.requests), reason)
		}
	}
	golden.Check(t, "refusals.txt", refusals.String())
}

func answerOf(t *testing.T, stubs Stubs, sent corpusRequest) (answer string, refusal error) {
	head, err := http.ReadRequest(bufio.NewReader(strings.NewReader(sent.head)))
	if err != nil {
		t.Fatal(err)
	}
	request := &Request{Request: head, Text: sent.body}
	s := stubs.Find(request, nil)
	if s == nil {
		return "-", nil
	}
	if s.Unsupported != nil {
		return "", s.Unsupported
	}
	r := s.Respond(request, 1)
	return describeAnswer(head.Method, r.Status, r.Body), nil
}
