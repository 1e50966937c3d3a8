package serve

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"net/http"
	"strings"
)

// setPageHeaders sets the headers of an HTML page that has the given Content Security Policy.
func setPageHeaders(w http.ResponseWriter, policy string) {
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.Header().Set("Content-Security-Policy", policy+"; frame-ancestors 'none'")
}

// copyWithLinks copies a page, and adds the links to the server's other pages at the top of its body. A stored page
// lacks them, because it is also opened as a file.
func (s *server) copyWithLinks(w io.Writer, page io.Reader) error {
	lines := bufio.NewReader(page)
	for {
		line, err := lines.ReadString('\n')
		if _, failed := io.WriteString(w, line); failed != nil || errors.Is(err, io.EOF) {
			return failed
		}
		if err != nil {
			return err
		}
		if strings.HasPrefix(line, "<body") {
			break
		}
	}
	if err := pages.ExecuteTemplate(w, "links", s.playground); err != nil {
		return err
	}
	_, err := io.Copy(w, lines)
	return err
}

// writeWithLinks is like [server.copyWithLinks], for a page that is yet to be drawn.
func (s *server) writeWithLinks(w io.Writer, draw func(io.Writer) error) error {
	var page bytes.Buffer
	if err := draw(&page); err != nil {
		return err
	}
	return s.copyWithLinks(w, &page)
}
