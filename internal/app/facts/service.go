package facts

import (
	"net/http"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// HandlingTime returns when a service finishes working on its requests. If the replicas never stop making
// requests, repeated operations are treated as background work and ignored.
func HandlingTime(t *trace.Trace) (end time.Duration) {
	neverSilent := t.LastRequest() > max(t.Stop-trace.DefaultSilence, t.Stop/2)
	seen := map[trace.Hash]bool{}
	for i := range t.Events {
		e := &t.Events[i]
		isBackground := neverSilent && seen[e.Site]
		if e.Kind == trace.Response || (e.IsRequest() && !isBackground) {
			end = max(end, e.End())
			seen[e.Site] = true
		}
	}
	return end
}

// worksAfterResponse reports whether the replicas may work after their last response.
func worksAfterResponse(t *trace.Trace) bool {
	for i := range slices.Backward(t.Events) {
		if e := &t.Events[i]; e.Kind == trace.Response {
			return HandlingTime(t) > e.At
		}
	}
	return true // the service does not speak HTTP, so its responses are not known
}

// Succeeds reports whether a worker exits with 0. A worker that sends HTTP requests must also get
// a response without an error, and none with a server error.
func Succeeds(t *trace.Trace, worker int) bool {
	var speaksHTTP, accepted, serverFailed bool
	for i := range t.Events {
		switch e := &t.Events[i]; {
		case e.Worker != worker:
		case e.Kind == trace.Received:
			speaksHTTP = true
		case e.Kind == trace.Response:
			accepted = accepted || (e.Status >= http.StatusContinue && e.Status < http.StatusBadRequest)
			serverFailed = serverFailed || e.Status/100 == 5
		}
	}
	wasServed := accepted && !serverFailed
	return t.Exit(worker).Status == 0 && (!speaksHTTP || wasServed)
}

// BackgroundSites returns the sites of the requests that a replica makes before it receives its
// first request at the given time, but not while it handles one.
func BackgroundSites(t *trace.Trace, arrival time.Duration) map[trace.Hash]bool {
	sites := map[trace.Hash]bool{}
	isHandling := false
	for i := range t.Events {
		switch e := &t.Events[i]; {
		case e.Kind == trace.Received, e.Kind == trace.Response:
			isHandling = e.Kind == trace.Received
		case !e.IsRequest():
		case !e.IsStartup() && e.At < arrival:
			sites[e.Site] = true
		case isHandling:
			delete(sites, e.Site)
		}
	}
	return sites
}
