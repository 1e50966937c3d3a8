package app

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
)

// weighRequests finds the commands that make the server neither lock nor write, as when they are
// redirected to a login. Its startup and its background work must not pass for evidence.
func (s *search) weighRequests(calm []*Trace) error {
	if s.Requests == 0 || s.unproven != "" || len(s.findings) > 0 {
		return nil
	}
	const offBeat = 137 * time.Millisecond // timers have round periods
	arrival := calm[0].lastRequest().Truncate(time.Second) + time.Second + offBeat
	_, late, err := s.execute(s.task(Plan{Starts: []time.Duration{arrival}, Stop: arrival + s.profile.Duration + time.Second}))
	if err != nil {
		return err
	}
	background, effective := late.backgroundSites(), map[int]bool{}
	for _, t := range calm {
		for _, e := range t.Events {
			if e.At >= 0 && (e.Write || e.MayWrite || e.Locks) && !background[e.site()] && !t.Plan.Shared {
				effective[t.Plan.command(e.Worker-1)%s.Requests] = true
			}
		}
	}
	if len(effective) == 0 {
		s.unproven = cmp.Or(s.doubt, "no request made the server take a lock or change data: "+calm[0].responses(1)+". Check that it reaches the handler")
		return nil
	}
	for command := range s.Requests {
		if !effective[command] {
			s.omit(fmt.Sprintf("the handler of request %d: it neither took a lock nor changed data (%s)", command+1, calm[1].responses(command+1)))
		}
	}
	return nil
}

// backgroundSites returns the sites of what a replica sends before its first request, but not while
// it handles one.
func (t *Trace) backgroundSites() map[string]bool {
	sites := map[string]bool{}
	var latest Kind
	for _, e := range t.Events {
		switch {
		case e.Kind == Received, e.Kind == Response:
			latest = e.Kind
		case e.Request > 0 && e.At >= 0 && e.At < t.Plan.Starts[0]:
			sites[e.site()] = true
		case e.Request > 0 && latest == Received:
			delete(sites, e.site())
		}
	}
	return sites
}

// requestsFail returns what is wrong if the server fails on a single request, or always rejects one
// of the commands. Otherwise it returns "". The first run has one worker.
func (s *search) requestsFail(calm []*Trace) string {
	for command := range s.Requests {
		failure, succeeded := "", false
		for _, t := range calm {
			for i := range t.Plan.Starts {
				if t.Plan.command(i)%s.Requests != command {
					continue
				}
				succeeded = succeeded || t.succeeds(i+1)
				if failure == "" {
					failure = failureOf(t, i+1)
				}
			}
		}
		if !succeeded {
			return failure
		}
	}
	return ""
}

// succeeds reports whether a request command got a response without an error, and none with a
// server error. One that does not speak HTTP only has to exit with 0.
func (t *Trace) succeeds(worker int) bool {
	has := func(kind Kind, from, to string) bool {
		return slices.ContainsFunc(t.Events, func(e Event) bool {
			return e.Worker == worker && e.Kind == kind && e.Reply >= from && e.Reply <= to
		})
	}
	return t.Exits[worker-1].Status == 0 && (!has(Received, "", "") || has(Response, "100", "399") && !has(Response, "500", "599"))
}

// responses describes a worker's last exchanges with its replica.
func (t *Trace) responses(worker int) string {
	const maxParts = 6
	var parts []string
	for _, e := range t.Events {
		if e.Worker == worker && (e.Kind == Received || e.Kind == Response) {
			parts = append(parts, shorten(e.Text, maxRequest))
		}
	}
	if len(parts) == 0 {
		return "the server receives no HTTP request"
	}
	return "the server " + strings.Join(parts[max(0, len(parts)-maxParts):], ", ")
}
