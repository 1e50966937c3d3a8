// Package view has what the HTML reports of locks and applications share: the frame of the page,
// its first screen, and the diagram of a schedule.
package view

import (
	_ "embed" // the template and its styles
	"html/template"
	"strings"

	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/reports/ladder"
)

var (
	//go:embed view.html
	frameHTML string
	//go:embed view.css
	frameCSS string
)

// Policy is the Content Security Policy of a page without a script. It forbids all requests.
const Policy = "default-src 'none'; base-uri 'none'; form-action 'none'; img-src data:; style-src 'unsafe-inline'"

// CSS returns the styles that all pages have.
func CSS() string { return ladder.Palette + frameCSS }

// Summary is the first screen of a page.
type Summary struct {
	// Label is a severity or a verdict, and Class its style.
	Label, Class string
	Title        string
	// Subject names what was tested.
	Subject string
	// Facts are the paragraphs on what happened, and Invariant is the message of an application's check.
	Facts     []string
	Invariant string
	// Calls are the source line and its callers.
	Calls []string
	// Fix is advice, and Help the URL of the manual's page on the cause.
	Fix, Help string
	Diagram   *Diagram
	// Code has the source lines of the marked steps.
	Code []Excerpt
}

// Template returns the template of a page. Its data needs the fields Policy and Summary. The text
// defines "details", which follows the first screen, and may define "head", "tools", "end" and
// "picture", which stands in for a missing diagram.
func Template(text string) *template.Template {
	frame := template.New("page").Funcs(template.FuncMap{
		"css":        func() template.CSS { return template.CSS(CSS()) },
		"splitAfter": strings.SplitAfter,
		"show":       reports.Printable,
	})
	return template.Must(template.Must(frame.Parse(frameHTML)).Parse(text))
}
