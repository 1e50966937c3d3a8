package app

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/wire"
)

// Match is a match of --once.
type Match struct {
	Worker int
	// Text must not be reported. Shown is the text without secrets, once the run is over.
	Text, Shown string
}

const (
	maxMatches = 200
	// nudge changes a precise timestamp, but hardly the second or the slot of a schedule.
	nudge       = 3 * time.Millisecond
	matchAdvice = "let --once match only the words that name the work, without a time, a random ID or the worker's name"
)

func (r *run) noteMatch(c *Client, text string) {
	if r.Plan.Fault == NoFault && len(r.Matches) < maxMatches {
		r.Matches = append(r.Matches, Match{Worker: c.Worker, Text: c.normalize(text)})
	}
}

// weighMatches finds out whether --once would see work that is done twice. It does not if the
// matches include something that differs each time. The first run has one worker.
func (s *search) weighMatches(calm []*Trace) error {
	if len(s.findings) > 0 || s.unproven != "" {
		return nil
	}
	alone := calm[0]
	again, err := s.repeatWork(alone)
	if err != nil {
		return err
	}
	if again != nil && !shareAMatch(alone, again) {
		pair := quotePair(alone.Matches[0], again.Matches[0])
		if s.exchangeTheSame(alone, again) {
			s.doubt = cmp.Or(s.doubt, "--once cannot see a duplicate, because the same work is printed differently each time: "+pair+". To fix that, "+matchAdvice)
		} else {
			s.omitLookalikes(pair)
		}
		return nil
	}
	for _, t := range calm {
		if pair := lookalikes(t); pair != "" {
			s.omitLookalikes(pair)
			break
		}
	}
	return nil
}

func (s *search) omitLookalikes(pair string) {
	s.omit("duplicates that are printed differently: --once takes " + pair + " for different work. If it is the same, " + matchAdvice)
}

func quotePair(a, b Match) string {
	const maxLength = 200
	return fmt.Sprintf("%.*q and %.*q", maxLength, a.Shown, maxLength, b.Shown)
}

var alphanumeric = regexp.MustCompile(`[[:alnum:]]+`)

// repeatWork runs one worker again on the same data, a moment later and with other random numbers.
// It returns nil if the matches give no reason for that, or if the run cannot be compared.
func (s *search) repeatWork(alone *Trace) (*Trace, error) {
	if len(alone.Matches) == 0 {
		return nil, nil
	}
	given := alphanumeric.FindAllString(alone.given(), -1)
	isOwn := func(word string) bool { return variable.MatchString(word) && !slices.Contains(given, word) }
	if !slices.ContainsFunc(alphanumeric.FindAllString(alone.Matches[0].Text, -1), isOwn) {
		return nil, nil
	}
	t := s.freshTask(Plan{Starts: []time.Duration{nudge}, Stop: alone.Plan.Stop + nudge})
	t.Setting.Reseeded = true
	_, again, err := s.execute(t)
	if err != nil || len(again.Matches) == 0 {
		return nil, err
	}
	return again, nil
}

// given returns the keys and replies of a run, in which the names of its work are likely to be.
func (t *Trace) given() string {
	var parts []string
	for _, a := range t.Accesses {
		parts = append(parts, a.Key)
	}
	for _, e := range t.Events {
		parts = append(parts, e.Reply)
	}
	return strings.Join(parts, "\n")
}

func shareAMatch(a, b *Trace) bool {
	return slices.ContainsFunc(a.Matches, func(m Match) bool {
		return slices.ContainsFunc(b.Matches, func(o Match) bool { return o.Text == m.Text })
	})
}

// exchangeTheSame reports whether two runs are known to have the same requests and replies. What
// differs between them has then stayed in the worker, so no other can print it.
func (s *search) exchangeTheSame(a, b *Trace) bool {
	return slices.EqualFunc(s.exchanges(a), s.exchanges(b), func(x, y Event) bool {
		return x.Text == y.Text && x.Reply == y.Reply && !hidesData(x)
	})
}

// exchanges returns the requests of a run, without the loading of scripts, and with only the key
// of a lock that is released: its token is random, and no data.
func (s *search) exchanges(t *Trace) (all []Event) {
	l := findLocks(t, &s.profile)
	for i, e := range t.Events {
		switch key := l.requests[i]; {
		case e.Request == 0, isNoScript(&e), e.site() == "SCRIPT LOAD":
		case key != "" && s.profile.Locks[keyPattern(key)].Released && onlyLocks(t, l, i):
			all = append(all, Event{Kind: e.Kind, Text: key})
		default:
			all = append(all, e)
		}
	}
	return all
}

// onlyLocks reports whether a request touches nothing but a lock.
func onlyLocks(t *Trace, l *locks, event int) bool {
	return !slices.ContainsFunc(t.Accesses, func(a Access) bool { return a.Event == event && a.Key != l.requests[event] })
}

// hidesData reports whether a request may carry data that the trace lacks.
func hidesData(e Event) bool {
	const nearlyCut = 380 // package wire cuts texts at 400 bytes
	return e.Kind != wire.Redis || len(e.Text) > nearlyCut || len(e.Reply) > nearlyCut
}

// accidental matches what seldom names work: a time of day with seconds, a Unix time, a random ID,
// a process ID, and the name of a worker.
var accidental = regexp.MustCompile(`(?i)\d\d:\d\d:\d\d([.,]\d+)?|\d{10,}\.\d+|\b[0-9a-f]{8,}(-[0-9a-f]{4,})*\b|<pid [\d.]+>|` +
	`\b(w|worker|instance|replica|pod)[-_ =#:]?\d+\b`)

// lookalikes returns the matches of two workers that differ only in such parts, or "".
func lookalikes(t *Trace) string {
	if len(t.Matches) < 2 {
		return ""
	}
	given, first := t.given(), map[string]Match{}
	for _, m := range t.Matches {
		work := accidental.ReplaceAllStringFunc(m.Text, func(part string) string {
			if strings.Contains(given, part) {
				return part
			}
			return "#"
		})
		other, ok := first[work]
		if !ok {
			first[work] = m
		} else if other.Worker != m.Worker && other.Text != m.Text { // a response may repeat a server's line
			return quotePair(other, m)
		}
	}
	return ""
}
