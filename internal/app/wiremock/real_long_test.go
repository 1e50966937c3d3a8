//go:build long

package wiremock

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/holdfast-io/holdfast/internal/system/child"
	"github.com/holdfast-io/holdfast/internal/testkit/golden"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

// startWireMock returns the address of a real WireMock.
func startWireMock(t *testing.T) string {
	const version = "3.13.2"
	needs.Programs(t, "mvn", "java")
	dir := t.TempDir()
	download := exec.Command("mvn", "-q", "dependency:copy", "-DoutputDirectory="+dir,
		"-Dartifact=org.wiremock:wiremock-standalone:"+version)
	download.Dir = dir
	if output, err := download.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, output)
	}
	server := exec.Command("java", "-jar", filepath.Join(dir, "wiremock-standalone-"+version+".jar"),
		"--bind-address=127.0.0.1", "--port=0", "--root-dir="+dir, "--no-request-journal")
	output, err := server.StdoutPipe()
	needs.Met(t, err)
	exited, err := child.Start(server, syscall.SIGKILL)
	needs.Met(t, err)
	t.Cleanup(func() {
		server.Process.Kill()
		<-exited
	})
	portLine := regexp.MustCompile(`^port:\s+(\d+)`)
	for lines := bufio.NewScanner(output); lines.Scan(); {
		if groups := portLine.FindStringSubmatch(lines.Text()); groups != nil {
			go io.Copy(io.Discard, output) // ends with the server
			return "127.0.0.1:" + groups[1]
		}
	}
	t.Fatal("WireMock has not started")
	return ""
}

func exchange(t *testing.T, address string, sent corpusRequest) string {
	conn, err := net.Dial("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if strings.Contains(sent.head, "chunked") {
		sent.body = fmt.Sprintf("%x\r\n%s\r\n0\r\n\r\n", len(sent.body), sent.body)
	}
	_, _ = io.WriteString(conn, sent.head+sent.body) // the read reports any error
	method, _, _ := strings.Cut(sent.head, " ")
	response, err := http.ReadResponse(bufio.NewReader(conn), &http.Request{Method: method})
	if err != nil {
		t.Fatal(err)
	}
	body, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatal(err)
	}
	return describeAnswer(method, response.StatusCode, string(body))
}

// TestRealWireMock verifies the recorded answers. With -update it records them.
func TestRealWireMock(t *testing.T) {
	address := startWireMock(t)
	var recorded strings.Builder
	for _, c := range readCorpus(t) {
		exchange(t, address, parseCorpusRequest("POST /__admin/reset"))
		const format = "POST /__admin/mappings/import HTTP/1.1\r\nHost: a\r\nContent-Length: %d\r\n\r\n"
		load := fmt.Sprintf(format, len(c.file))
		if answer := exchange(t, address, corpusRequest{head: load, body: c.file}); answer != "+" {
			t.Errorf("%s is refused with %s", c.line, answer)
		}
		var answers []string
		for _, request := range c.requests {
			answers = append(answers, exchange(t, address, request))
		}
		recorded.WriteString(strings.Join(answers, "\t") + "\n")
	}
	golden.Check(t, "answers.txt", recorded.String())
}
