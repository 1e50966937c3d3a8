package program

import (
	"cmp"
	"fmt"
	"strings"
	"time"
)

// The values of the dimension "log". No line of a log is work, so it may be printed any number of times.
const (
	queryLog   = "queries"
	requestLog = "requests"
	banner     = "banner"
	allLogs    = "all"
)

var logs = []string{None, queryLog, requestLog, banner, allLogs}

func (t *thread) logs(kind string) bool { return t.Print != nil && (t.Log == kind || t.Log == allLogs) }

func (t *thread) logStartup() {
	if t.logs(banner) {
		t.Print("orders 2.4.1 (production)")
		t.Print(fmt.Sprintf("worker %d started at %s", t.Worker, t.Now().UTC().Format(time.RFC3339)))
		t.Print("ready to accept work")
	}
}

// logQuery prints a request as an ORM does, with placeholders for its values.
func (t *thread) logQuery(r Request) {
	if !t.logs(queryLog) {
		return
	}
	withKeys := func(word string) string {
		if strings.HasPrefix(word, "$key") {
			return r.Vars.Value(word)
		}
		return word
	}
	for _, words := range Expand(cmp.Or(r.Statement, r.Commands, "EVAL"), withKeys) {
		t.Print("query: " + strings.Join(words, " "))
	}
}

// logRequest prints the line for the start of a round, and returns the function that prints the line for its end.
func (t *thread) logRequest() (logEnd func(error)) {
	if !t.logs(requestLog) {
		return func(error) {}
	}
	name, began := "OrdersJob", t.Now()
	if t.Life == Service {
		name = "POST /orders"
	}
	t.Print("Started " + name)
	return func(err error) {
		outcome := "Completed"
		if err != nil {
			outcome = "Failed"
		}
		t.Print(fmt.Sprintf("%s %s in %dms", outcome, name, t.Now().Sub(began).Milliseconds()))
	}
}
