package app

func (a *App) redact(text string) string {
	if a.Redact == nil {
		return text
	}
	return a.Redact(text)
}

// redactTrace removes secrets from a finished trace.
func (a *App) redactTrace(t *Trace) {
	for i := range t.Events {
		e := &t.Events[i]
		e.Text, e.Reply = a.redact(e.Text), a.redact(e.Reply)
	}
	t.Broken, t.Match = a.redact(t.Broken), a.redact(t.Match)
}
