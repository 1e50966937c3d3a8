package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

// event is a line of go test -json.
type event struct {
	Action, Package, Test string
	Output, Key, Value    string
	Elapsed               float64
}

// A pass reads the output of one go test -json, prints what go test would print without
// -json, and collects the results.
type pass struct {
	print   func(string)
	note    string // appended to each package's closing line
	results results

	partial []byte
	// output is held back until it is known whether the test failed. The key is the
	// package and then the test, or "" for output outside of tests.
	output map[string]map[string]*strings.Builder
}

func newPass(print func(string)) *pass {
	return &pass{print: print, results: results{Tests: map[string]map[string]*result{}}, output: map[string]map[string]*strings.Builder{}}
}

func (p *pass) Write(b []byte) (int, error) {
	p.partial = append(p.partial, b...)
	for {
		line, rest, ok := bytes.Cut(p.partial, []byte("\n"))
		if !ok {
			return len(b), nil
		}
		p.partial = rest
		var e event
		if json.Unmarshal(line, &e) != nil || e.Action == "" {
			p.print(string(line) + "\n") // from the go command itself
		} else {
			p.handle(e)
		}
	}
}

func (p *pass) handle(e event) {
	switch e.Action {
	case "build-output":
		p.print(e.Output)
	case "output":
		if !strings.HasPrefix(e.Output, "=== ") {
			p.held(e).WriteString(e.Output)
		}
	case "run":
		p.results.of(e.Package, e.Test).Status = failed // until it reports otherwise: it may crash
	case "attr":
		if e.Key == needs.AttrReport {
			p.print(e.Value + "\n")
			return
		}
		p.results.of(e.Package, e.Test).Attrs[e.Key] = e.Value
	case passed, failed, skipped:
		if e.Test == "" {
			p.endPackage(e)
		} else {
			p.endTest(e)
		}
	}
}

func (p *pass) held(e event) *strings.Builder {
	if p.output[e.Package] == nil {
		p.output[e.Package] = map[string]*strings.Builder{}
	}
	if p.output[e.Package][e.Test] == nil {
		p.output[e.Package][e.Test] = new(strings.Builder)
	}
	return p.output[e.Package][e.Test]
}

func (p *pass) endTest(e event) {
	r := p.results.of(e.Package, e.Test)
	r.Status, r.Seconds = e.Action, e.Elapsed
	text := p.held(e).String()
	delete(p.output[e.Package], e.Test)
	switch e.Action {
	case failed:
		p.print(text)
	case skipped:
		before, _, _ := strings.Cut(text, "--- SKIP")
		r.Message = lastLine(before)
	}
}

func (p *pass) endPackage(e event) {
	own := p.held(e).String()
	held := p.output[e.Package]
	delete(p.output, e.Package)
	switch e.Action {
	case passed:
		p.print(lastLine(own) + p.note + "\n")
	case failed:
		// What is still held belongs to tests that never ended, and has the panic or timeout.
		var text strings.Builder
		for _, test := range slices.Sorted(maps.Keys(held)) {
			if test != "" {
				text.WriteString(held[test].String())
			}
		}
		p.print(text.String() + strings.TrimSuffix(own, "\n") + p.note + "\n")
		if !p.results.hasFailure(e.Package) {
			p.results.Errors = append(p.results.Errors, short(e.Package)+": failed outside of its tests"+p.note)
		}
	}
}

// finish takes the result of the go command, which can fail without any event.
func (p *pass) finish(err error) {
	p.print(string(p.partial))
	explained := len(p.results.Errors) > 0 || slices.ContainsFunc(slices.Collect(maps.Keys(p.results.Tests)), p.results.hasFailure)
	if err != nil && !explained {
		p.results.Errors = append(p.results.Errors, fmt.Sprintf("go test%s: %v", p.note, err))
	}
}

func lastLine(text string) string {
	text = strings.TrimSpace(text)
	return strings.TrimSpace(text[strings.LastIndex(text, "\n")+1:])
}
