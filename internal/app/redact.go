package app

import (
	"cmp"
	"strings"

	"github.com/holdfast-io/holdfast/internal/files/secret"
)

// redact removes secrets from a text of the application.
func (a *App) redact(text string) string {
	if a.Redact == nil {
		return secret.Redact(text)
	}
	return a.Redact(text)
}

// redactTrace makes a finished trace fit for reports. It leaves alone what the analysis compares
// (the Text and Reply of requests, and keys), and the notes, which are holdfast's own words.
func (a *App) redactTrace(t *Trace) {
	for i := range t.Events {
		switch e := &t.Events[i]; e.Kind {
		case Output:
			e.Text = a.redact(e.Text)
		case File:
			access, name, _ := strings.Cut(e.Text, " ")
			e.Shown = access + " " + a.redact(name)
		}
	}
	shown := map[string]string{}
	for i, access := range t.Accesses {
		if _, ok := shown[access.Key]; !ok {
			shown[access.Key] = a.redact(access.Key)
		}
		t.Accesses[i].Shown = shown[access.Key]
	}
	for i, remark := range t.Remarks {
		t.Remarks[i] = a.redact(remark)
	}
	for i, m := range t.Matches {
		t.Matches[i].Shown = a.redact(m.Text)
	}
	t.Verbatim = cmp.Or(t.Verbatim, t.Broken)
	t.Broken, t.Match = a.redact(t.Broken), a.redact(t.Match)
}

// shown returns a key of the trace's accesses without its secrets.
func (t *Trace) shown(key string) string {
	for _, a := range t.Accesses {
		if a.Key == key {
			return a.Shown
		}
	}
	name, _, _ := strings.Cut(key, "\x00") // of a lock in a database
	return cmp.Or(name, "the lock")
}
